/** Which bootstrap addresses a controller on port 9093 of the machine 10.0.0.1 takes for its own. */
import { expect, test } from 'vitest'
import { findTargets } from '../../src/broker/quorum/own-address.ts'

const advertised = { host: 'forwarded', port: 19093 }

// biome-ignore format: one row per line
test.each([
  ['loopback, with a listener on all interfaces', '', '127.0.0.1:9093', ['127.0.0.1'], ['self']],
  ['both addresses of localhost', '127.0.0.1', 'localhost:9093', ['::1', '127.0.0.1'], ['self']],
  ["the container's name", '0.0.0.0', 'kafka:9093', ['10.0.0.1'], ['self']],
  ['the address that it advertises', '', 'forwarded:19093', ['10.9.9.9'], ['self']],
  ['another port of its machine', '', '127.0.0.1:9094', ['127.0.0.1'], ['other']],
  ['a loopback address that it is not bound to', '127.0.0.2', '127.0.0.3:9093', ['127.0.0.3'], ['other']],
  ["its machine's name, with a listener on loopback", '127.0.0.1', 'kafka:9093', ['10.0.0.1'], ['other']],
  ['a name that it shares', '', 'kafka:9093', ['10.0.0.2', '10.0.0.1'], ['self', 'other']],
  ['a shared name that it advertises', '', 'forwarded:19093', ['10.0.0.1', '10.0.0.2'], ['self', 'other']],
  ["a name that doesn't resolve yet", '', 'kafka:9093', [], ['unknown']],
])('%s', (_, bound, server, addresses, owners) => {
  const [host, port] = server.split(':') as [string, string]
  const listeners = [{ bound: [bound], port: 9093, advertised }]
  const targets = findTargets({ host, port: Number(port), addresses }, listeners, ['10.0.0.1'])
  expect(targets.map(({ owner }) => owner)).toEqual(owners)
})
