/** `jackdaw why` names a client whose first request is too old, and ignores garbage. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { framePrefix } from '../../../src/wire/frames.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let port: number

beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw start --no-registry && jackdaw topics create logs')
  port = Number((await session.status()).brokers[0]!.address.split(':')[1])
})
afterAll(() => session.end())

/** Sends a header without a body as a connection's only request. */
async function send(apiKey: number, version: number, clientId: string): Promise<void> {
  const header = Buffer.alloc(10)
  header.writeInt16BE(apiKey, 0)
  header.writeInt16BE(version, 2)
  header.writeInt16BE(clientId.length, 8)
  const request = Buffer.concat([header, Buffer.from(clientId)])
  const socket = connect(port, '127.0.0.1').resume()
  socket.end(Buffer.concat([framePrefix(request.length), request]))
  await once(socket, 'close')
}

async function listCauses(asked: string): Promise<string[]> {
  const { causes } = JSON.parse((await session.sh(`jackdaw why ${asked} --json`)).stdout)
  return causes.map(({ text, candidates }: { text: string; candidates: { text: string }[] }) =>
    [text, ...candidates.map((candidate) => candidate.text)].join(' '),
  )
}

test('garbage and the negotiation of ApiVersions are no cause', async () => {
  const before = await listCauses('')
  await send(18, 99, 'newer')
  await send(0, 0, '')
  await send(0, -5, 'noise')
  await send(3, 7777, 'noise')
  await send(3, 9, 'noise')
  await send(9999, 0, 'noise')
  expect(await listCauses('')).toEqual(before)
})

test('a client that is too old is offered for the role of its request', async () => {
  await send(0, 0, 'web-1')
  expect(await listCauses('logs')).toEqual([
    expect.stringMatching(/web-1: it sends Produce version 0.*Upgrade.*is the producer/),
    'No consumer group is consuming logs.',
  ])
  await send(1, 2, 'reader-1')
  expect(await listCauses('logs')).toEqual([
    expect.stringMatching(/web-1.*is the producer/),
    expect.stringMatching(/reader-1: it sends Fetch version 2.*is the consumer/),
  ])
  expect(await listCauses('')).toEqual([
    expect.stringContaining('reader-1'),
    expect.stringContaining('web-1'),
  ])
})
