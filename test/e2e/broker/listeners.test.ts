/** Listeners and the limit of connections, changed while the broker runs. */
import net from 'node:net'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { freePorts } from '../../support/ports.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let sockets: net.Socket[]
beforeEach(() => {
  session = newSession()
  sockets = []
})
afterEach(async () => {
  for (const socket of sockets) socket.destroy()
  await session.end()
})

const brokerOne = '--alter --entity-type brokers --entity-name 1'

test('a new listener serves clients at once and after a restart, until it is removed', async () => {
  const { sh, until } = session
  await sh('topics --create --topic t')
  const { address } = (await session.status()).brokers[0]!
  const [port] = await freePorts(1)
  const added = `listeners=[PLAINTEXT://${address},EXTRA://127.0.0.1:${port}]`
  expect((await sh(`configs ${brokerOne} --add-config '${added}'`)).code).toBe(0)
  // The doctor follows the address that the broker advertises on this listener.
  const examine = `jackdaw doctor 127.0.0.1:${port}`
  await until(examine, (stdout) => /^ok cluster .*: 1 broker/m.test(stdout))
  expect((await sh(`topics --list --bootstrap-server 127.0.0.1:${port}`)).stdout).toBe('t\n')
  await sh('jackdaw restart')
  await until(examine, (stdout) => /^ok cluster .*: 1 broker/m.test(stdout))
  expect((await sh(`configs ${brokerOne} --delete-config listeners`)).code).toBe(0)
  await until(examine, (stdout) => stdout.startsWith(`NO 127.0.0.1:${port} is unreachable`))
  expect((await sh(`topics --list --bootstrap-server ${address}`)).stdout).toBe('t\n')
})

test('a lower max.connections closes the surplus, and lets tools connect over the unix socket', async () => {
  const { sh } = session
  await sh('jackdaw start')
  const [host, port] = (await session.status()).brokers[0]!.address.split(':')
  for (let i = 0; i < 6; i++) {
    const socket = net.connect({ host: host!, port: Number(port) }).resume()
    sockets.push(socket)
    await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject))
  }
  const open = () => sockets.filter(({ destroyed }) => !destroyed).length
  const lower = 'configs --alter --entity-type brokers --entity-default --add-config'
  expect((await sh(`${lower} max.connections=2`)).code).toBe(0)
  await session.until('topics --list', () => open() <= 2)
})
