// @module-tag slow-file
/** The address of a local cluster: chosen once, kept, and never given to another cluster. */
import { appendFileSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { freePorts } from '../../support/ports.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
const homes = ['a', 'b', 'c']
beforeEach(() => {
  session = newSession()
})
afterEach(async () => {
  await Promise.all(homes.map((home) => session.sh(`jackdaw stop --home ${home}`)))
  await session.end()
})

async function addressOf(home: string): Promise<string> {
  const { stdout } = await session.sh(`jackdaw status --json --home ${home}`)
  return JSON.parse(stdout).brokers[0].address
}

test('a cluster keeps its port over a restart, even if another cluster was started in between', async () => {
  const { sh, folder } = session
  const { stderr } = await sh('topics --create --topic t --home a')
  const address = await addressOf('a')
  const registry = /http:\S+/.exec(stderr)![0]
  expect(stderr).toBe(
    `jackdaw: starting a local broker on ${address} and a schema registry on ${registry} in ${join(folder, 'a')}\n`,
  )
  await sh('jackdaw stop --home a')
  expect(await addressOf('a')).toBe(address)
  expect((await sh('jackdaw start --home b')).code).toBe(0)
  expect(await addressOf('b')).not.toBe(address)
  expect((await sh('jackdaw start --home a')).stdout).toContain(`runs on ${address} and`)
})

test('clusters that are first started at the same moment get different ports', async () => {
  const started = await Promise.all(homes.map((home) => session.sh(`jackdaw start --home ${home}`)))
  expect(started.map(({ code, stderr }) => ({ code, stderr }))).toEqual(
    homes.map(() => ({ code: 0, stderr: '' })),
  )
  expect(new Set(await Promise.all(homes.map(addressOf))).size).toBe(homes.length)
})

test('a start on a port in use names its owner and a solution', async () => {
  const { sh, folder } = session
  await sh('jackdaw start --home a')
  const used = Number((await addressOf('a')).split(':')[1])
  const a = join(folder, 'a')
  const refused = await sh(`jackdaw start --home b --port ${used}`)
  expect(refused).toMatchObject({ code: 1, stdout: '' })
  expect(refused.stderr).toMatch(
    new RegExp(
      `^jackdaw start: port ${used} is in use by the Jackdaw cluster in ${a} \\(process \\d+\\): ` +
        `run "jackdaw stop --home ${a}", or move this cluster to another port with "jackdaw start --port NUMBER --home ${join(folder, 'b')}"\n$`,
    ),
  )
  const [free] = await freePorts(1)
  expect((await sh(`jackdaw start --home b --port ${free}`)).code).toBe(0)
  expect(await sh(`jackdaw start --home b --port ${used}`)).toMatchObject({ code: 1 })
  await sh('jackdaw restart --home b')
  expect(await addressOf('b')).toBe(`127.0.0.1:${free}`)
})

test('a program that has the port is named with its process id', async () => {
  const { sh } = session
  await sh('jackdaw start --home a')
  await sh('jackdaw stop --home a')
  const kept = Number((await addressOf('a')).split(':')[1])
  const server = createServer()
  await new Promise<void>((resolve) => server.listen(kept, '127.0.0.1', resolve))
  try {
    const { code, stderr } = await sh('topics --list --home a')
    expect(code).toBe(1)
    expect(stderr).toMatch(
      new RegExp(
        `port ${kept} is in use by process ${process.pid} \\(.+\\): stop that process, or`,
      ),
    )
  } finally {
    await new Promise((resolve) => server.close(resolve))
  }
  expect((await sh('topics --list --home a')).code).toBe(0)
  expect(await addressOf('a')).toBe(`127.0.0.1:${kept}`)
})

test('each of three brokers keeps its port', async () => {
  const { sh } = session
  const ports = async () =>
    (
      JSON.parse((await sh('jackdaw status --json --home a')).stdout).brokers as {
        address: string
      }[]
    ).map(({ address }) => address)
  await sh('jackdaw start --home a --brokers 3')
  const before = await ports()
  expect(new Set(before).size).toBe(3)
  await sh('jackdaw stop --home a')
  await sh('jackdaw start --home a 3 2')
  await sh('jackdaw start --home a')
  expect(await ports()).toEqual(before)
})

test('a start keeps the properties of a running broker, also those of an earlier release', async () => {
  const { sh, folder } = session
  await sh('jackdaw start --home a')
  const address = await addressOf('a')
  const file = join(folder, 'a', 'broker-1.properties')
  appendFileSync(file, 'jackdaw.port.fallback=true\n')
  const before = readFileSync(file, 'utf8')
  const { stdout, stderr } = await sh('jackdaw start --home a')
  expect(stdout).toContain(`broker 1 runs already on ${address} and`)
  expect(stderr).toBe('')
  expect(readFileSync(file, 'utf8')).toBe(before)
})
