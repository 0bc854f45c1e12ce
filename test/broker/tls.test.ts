/** Listeners with TLS, as the configurations of a broker describe them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import tls from 'node:tls'
import v8 from 'node:v8'
import vm from 'node:vm'
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest'
import { tlsNet } from '../../src/host/tls.ts'
import { heartbeat } from '../../src/protocol/apis/heartbeat.ts'
import { plain } from '../../src/security/sasl/plain.ts'
import type { Connection } from '../../src/wire/connection.ts'
import { type Issued, issue, pkcs12 } from '../support/certificates.ts'
import {
  beat,
  logIn,
  type SecuredOptions,
  type SecuredServer,
  securedServer,
} from './support/secured-server.ts'

/** With TLS 1.3, the client sees either the broker's alert or only the closed connection. */
const rejectedCertificate = /^SSL handshake failed|^the connection to \S+ was lost|ECONNRESET|EPIPE/

const root = issue('root', null, { isAuthority: true })
const broker = issue('broker', root)
const alice = issue('alice', root)
const stranger = issue('stranger', null)
const expired = issue('alice', root, { hasExpired: true })

const folder = mkdtempSync(join(tmpdir(), 'jackdaw-tls-listener-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const servers: SecuredServer[] = []
const connections: Connection[] = []
afterEach(async () => {
  for (const each of connections.splice(0)) each.close()
  await Promise.all(servers.splice(0).map(({ server }) => server.close(0)))
})

const inline = ({ certificate, key }: Issued) => ({
  'ssl.keystore.certificate.chain': certificate,
  'ssl.keystore.key': key,
  'ssl.truststore.certificates': root.certificate,
})

async function serve(options: SecuredOptions = {}): Promise<SecuredServer> {
  const served = await securedServer({ protocol: 'SSL', ...options })
  servers.push(served)
  return served
}

async function connect(
  at: SecuredServer,
  { as, trusts = root, mechanism = null }: Parts = {},
): Promise<Connection> {
  const identity = as === undefined ? null : { chain: as.certificate, key: as.key }
  const options = { authorities: [trusts.certificate], identity, checksHost: true }
  const connection = await logIn(at, mechanism, { net: tlsNet(options) })
  connections.push(connection)
  return connection
}

interface Parts {
  as?: Issued
  trusts?: Issued
  mechanism?: ReturnType<typeof plain> | null
}

v8.setFlagsFromString('--expose-gc')
const collectGarbage = vm.runInNewContext('gc') as () => void

/** The used memory after a garbage collection. */
function heapBytes(): number {
  collectGarbage()
  return process.memoryUsage().heapUsed
}

const logged = (at: SecuredServer, text: RegExp) =>
  vi.waitFor(() => expect(at.lines.map(({ message }) => message).join('\n')).toMatch(text))

const file = (name: string, content: string | Uint8Array) => {
  const path = join(folder, name)
  writeFileSync(path, content)
  return path
}

test.each([
  { what: 'PEM in the configuration', properties: inline(broker) },
  {
    what: 'a PEM file',
    properties: {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': file('broker.pem', broker.key + broker.certificate),
    },
  },
  {
    what: 'a PKCS#12 file for this listener only',
    properties: {
      'ssl.keystore.location': '/does/not/exist',
      'listener.name.secure.ssl.keystore.type': 'PKCS12',
      'listener.name.secure.ssl.keystore.location': file(
        'broker.p12',
        pkcs12(broker.key, [broker.certificate], 'in the store'),
      ),
      'listener.name.secure.ssl.keystore.password': 'in the store',
    },
  },
])('a listener has its certificate from $what', async ({ properties }) => {
  const at = await serve({ properties })
  await (await connect(at)).call(heartbeat, beat)
  expect(at.users).toEqual(['User:ANONYMOUS'])
})

test.each([
  { rules: 'DEFAULT', user: 'User:CN=alice' },
  { rules: 'RULE:^CN=(.*)$/$1/U', user: 'User:ALICE' },
])('a client with a certificate is $user with the rules $rules', async ({ rules, user }) => {
  const properties = { 'ssl.client.auth': 'required', 'ssl.principal.mapping.rules': rules }
  const at = await serve({ properties: { ...inline(broker), ...properties } })
  await (await connect(at, { as: alice })).call(heartbeat, beat)
  expect(at.users).toEqual([user])
})

test('a key store that is also the trust store accepts no other client of its authority', async () => {
  const store = file(
    'own.p12',
    pkcs12(broker.key, [broker.certificate, root.certificate], 'secret'),
  )
  const names = ['ssl.keystore', 'ssl.truststore']
  const at = await serve({
    properties: Object.fromEntries([
      ['ssl.client.auth', 'required'],
      ...names.flatMap((name) => [
        [`${name}.location`, store],
        [`${name}.password`, 'secret'],
      ]),
    ]),
  })
  await (await connect(at, { as: broker })).call(heartbeat, beat)
  await expect(connect(at, { as: alice })).rejects.toThrow(rejectedCertificate)
  expect(at.users).toHaveLength(1)
})

test('a listener that wants certificates and trusts none warns', async () => {
  const store = file('empty.p12', pkcs12(broker.key, [], 'secret'))
  const { 'ssl.truststore.certificates': _, ...own } = inline(broker)
  const at = await serve({
    properties: {
      ...own,
      'ssl.client.auth': 'required',
      'ssl.truststore.location': store,
      'ssl.truststore.password': 'secret',
    },
  })
  await expect(connect(at, { as: alice })).rejects.toThrow(rejectedCertificate)
  expect(at.lines[0]!.message).toContain(
    `${store} (ssl.truststore.location) has no trusted certificate`,
  )
})

test('a listener whose own certificate has expired warns', async () => {
  const at = await serve({ properties: inline(issue('broker', root, { hasExpired: true })) })
  expect(at.lines.map(({ message }) => message)).toEqual([
    expect.stringMatching(
      /^clients will refuse it: its certificate has expired on .*; ssl.keystore.certificate.chain needs/,
    ),
  ])
})

test('a listener that asks for certificates, but names no authority, warns', async () => {
  const { 'ssl.truststore.certificates': _, ...own } = inline(broker)
  const at = await serve({ properties: { ...own, 'ssl.client.auth': 'required' } })
  expect(at.lines.map(({ message }) => message)).toEqual([
    expect.stringContaining('a certificate of any public authority'),
  ])
})

test('a client whose name fits no rule is disconnected', async () => {
  const rules = { 'ssl.principal.mapping.rules': 'RULE:^O=(.*)$/$1/' }
  const at = await serve({
    properties: { ...inline(broker), 'ssl.client.auth': 'requested', ...rules },
  })
  await expect(connect(at, { as: alice })).rejects.toThrow('lost')
  await logged(at, /no rule of ssl\.principal\.mapping\.rules is for CN=alice/)
})

test('with SASL_SSL the login counts, and a general ssl.client.auth does not', async () => {
  const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="secret";'
  const at = await serve({
    protocol: 'SASL_SSL',
    properties: {
      ...inline(broker),
      'ssl.client.auth': 'required',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.secure.plain.sasl.jaas.config': jaas,
    },
  })
  const mechanism = plain({ username: 'bob', password: 'secret' })
  await (await connect(at, { mechanism })).call(heartbeat, beat)
  expect(at.users).toEqual(['User:bob'])
  // Its owner may believe that certificates are required.
  await logged(at, /clients need no certificate here: .* listener\.name\.secure\.ssl\.client\.auth/)
})

test('ssl.cipher.suites limits what clients can use', async () => {
  const at = await serve({
    properties: { ...inline(broker), 'ssl.cipher.suites': 'TLS_AES_256_GCM_SHA384' },
  })
  const { port } = at.address as { port: number }
  const cipherWith = (ciphers: string) =>
    new Promise<string>((resolve) => {
      const options = { host: '127.0.0.1', port, ca: root.certificate, ciphers }
      const socket = tls.connect({ ...options, minVersion: 'TLSv1.3' })
      const end = (outcome: string) => {
        socket.destroy()
        resolve(outcome)
      }
      socket.once('secureConnect', () => end(socket.getCipher().name))
      socket.once('error', ({ message }) => end(message))
    })
  expect(await cipherWith('TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384')).toBe(
    'TLS_AES_256_GCM_SHA384',
  )
  expect(await cipherWith('TLS_AES_128_GCM_SHA256')).toMatch(/handshake failure/)
})

test('ssl.enabled.protocols limits the versions that clients can use', async () => {
  const at = await serve({ properties: { ...inline(broker), 'ssl.enabled.protocols': 'TLSv1.2' } })
  const options = { authorities: [root.certificate], identity: null, checksHost: true }
  const only13 = { least: 'TLSv1.3', most: 'TLSv1.3' } as const
  const opening = logIn(at, null, { net: tlsNet({ ...options, versions: only13 }) })
  await expect(opening).rejects.toThrow(/protocol version/)
  await connect(at)
  await logged(at, /SSL handshake failed: .*(protocol|version)/i)
})

describe('the log says why a connection has failed', () => {
  test.each<{ why: string; parts: Parts; says: RegExp }>([
    { why: 'without a certificate', parts: {}, says: /peer did not return a certificate/ },
    {
      why: 'with a certificate of another authority',
      parts: { as: stranger },
      says: /rejected: depth zero self signed/,
    },
    {
      why: 'with an expired certificate',
      parts: { as: expired },
      says: /rejected: cert has expired/,
    },
  ])('of a client $why', async ({ parts, says }) => {
    const at = await serve({ properties: { ...inline(broker), 'ssl.client.auth': 'required' } })
    await expect(connect(at, parts)).rejects.toThrow(rejectedCertificate)
    await logged(at, says)
    await (await connect(at, { as: alice })).call(heartbeat, beat)
  })

  test('of a client without TLS', async () => {
    const at = await serve({ properties: inline(broker) })
    await expect(logIn(at, null)).rejects.toThrow('lost')
    await logged(at, /SSL handshake failed: the client does not speak TLS/)
  })
})

test('a client with TLS at a listener without it is recognized', async () => {
  const at = await serve({
    protocol: 'SASL_PLAINTEXT',
    properties: { 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' },
  })
  await expect(connect(at)).rejects.toMatchObject({ error: 'NETWORK_EXCEPTION' })
  await logged(at, /the client speaks TLS, which this listener does not/)
})

test('connections that never finish their handshake disturb no other client', async () => {
  const at = await serve({ properties: inline(broker) })
  const { port } = at.address as { port: number }
  const halfHello = Buffer.from('16030100c8010000c40303', 'hex')
  const idle = Array.from({ length: 300 }, () => net.connect({ host: '127.0.0.1', port }))
  for (const each of idle) each.write(halfHello)
  await (await connect(at)).call(heartbeat, beat)
  expect(at.users).toHaveLength(1)
  for (const each of idle) each.destroy()
})

test('a client that has sent half of its first message takes little memory', async () => {
  const at = await serve({ properties: inline(broker) })
  const { port } = at.address as { port: number }
  const clients: net.Socket[] = []
  const connect = async (count: number) => {
    for (let i = 0; i < count; i++) {
      const socket = net.connect({ host: '127.0.0.1', port })
      clients.push(socket)
      await new Promise((resolve) => socket.once('connect', resolve))
      socket.write(Buffer.from('16030100c8010000c40303', 'hex'))
    }
    await vi.waitFor(() => expect(at.server.connectionCount).toBe(clients.length))
  }
  // The first ones include the compiled code.
  await connect(200)
  const before = heapBytes()
  await connect(700)
  const eachBytes = (heapBytes() - before) / 700
  for (const each of clients) each.destroy()
  // This includes the socket of the client, which is in the same process.
  expect(eachBytes).toBeLessThan(5500)
})

describe('while the broker runs', () => {
  const prefixed = (properties: { [name: string]: string }) =>
    Object.fromEntries(
      Object.entries(properties).map(([name, value]) => [`listener.name.secure.${name}`, value]),
    )

  test('a changed file is used for new connections when a configuration is set again', async () => {
    const path = file('renewed.pem', broker.key + broker.certificate)
    const properties = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': path }
    const at = await serve({ properties })
    const before = await connect(at)
    const other = issue('other authority', null, { isAuthority: true })
    const renewed = issue('broker', other)
    file('renewed.pem', renewed.key + renewed.certificate)
    await connect(at)
    await at.configure(prefixed(properties))
    await connect(at, { trusts: other })
    await before.call(heartbeat, beat)
    await logged(at, /new connections get the new certificate/)
  })

  test.each([
    { what: 'of another owner', next: alice, says: 'is for CN=alice, not for CN=broker' },
    {
      what: 'without a name of the old one',
      next: issue('broker', root, { names: ['other'] }),
      says: 'lacks IP Address:127.0.0.1',
    },
    {
      what: 'with another key',
      next: { ...broker, key: alice.key },
      says: 'key values mismatch',
    },
  ])('a certificate $what is refused, and the old one stays', async ({ next, says }) => {
    const at = await serve({ properties: inline(broker) })
    const dynamic = prefixed(inline(next))
    expect(await at.security.certificateFault(at.configsOf(dynamic))).toContain(says)
    await at.configure(dynamic)
    await connect(at)
    await logged(at, /the old one stays in use/)
  })

  const foreign = issue('broker', issue('other authority', null, { isAuthority: true }))

  test.each([
    { what: 'of the other brokers', isInterBroker: true, own: broker, says: /cannot connect/ },
    { what: 'of clients only', isInterBroker: false, own: broker, says: null },
    {
      what: 'of a broker that never trusted itself',
      isInterBroker: true,
      own: foreign,
      says: null,
    },
  ])('a certificate of a new authority at the listener $what', async (row) => {
    const { isInterBroker, own, says } = row
    const at = await serve({ isInterBroker, properties: inline(own) })
    const dynamic = prefixed(inline(own === broker ? foreign : broker))
    const fault = await at.security.certificateFault(at.configsOf(dynamic))
    if (says === null) return expect(fault).toBeNull()
    expect(fault).toMatch(says)
    await at.configure(dynamic)
    await connect(at)
    await logged(at, /the old one stays in use/)
  })

  test('another owner is possible with ssl.allow.dn.changes', async () => {
    const at = await serve({
      properties: { ...inline(broker), 'ssl.allow.dn.changes': 'true' },
    })
    const next = at.configsOf(prefixed(inline(alice)))
    expect(await at.security.certificateFault(next)).toBeNull()
  })
})

describe('a listener does not start', () => {
  test.each<[string, { [name: string]: string }, string]>([
    ['without a certificate', {}, 'there is no certificate'],
    [
      'with a key that does not fit',
      { ...inline(broker), 'ssl.keystore.key': alice.key },
      'key values mismatch',
    ],
    [
      'with a key and no certificate',
      { 'ssl.keystore.key': broker.key },
      'ssl.keystore.key and ssl.keystore.certificate.chain need each other',
    ],
    [
      'with a certificate in two places',
      { ...inline(broker), 'ssl.keystore.location': '/x' },
      'cannot both be set',
    ],
    [
      'with a certificate in place of the key',
      { ...inline(broker), 'ssl.keystore.key': broker.certificate },
      'ssl.keystore.key has no private key',
    ],
    [
      'with a key in place of the certificate',
      { ...inline(broker), 'ssl.keystore.certificate.chain': broker.key },
      'ssl.keystore.certificate.chain has no certificate',
    ],
    [
      'with a file that has only a certificate',
      { 'ssl.keystore.location': file('certificate.pem', broker.certificate) },
      'certificate.pem (ssl.keystore.location) has no private key',
    ],
    ['with a missing file', { 'ssl.keystore.location': '/does/not/exist' }, '/does/not/exist'],
    [
      'with a wrong password',
      {
        'ssl.keystore.location': join(folder, 'broker.p12'),
        'ssl.keystore.password': 'geheim',
      },
      'ssl.keystore.password is wrong',
    ],
    [
      'with an unknown cipher suite',
      { ...inline(broker), 'ssl.cipher.suites': 'TLS_X' },
      'Unsupported CipherSuite: TLS_X',
    ],
    [
      'with rules that are not understood',
      { ...inline(broker), 'ssl.principal.mapping.rules': 'default' },
      'ssl.principal.mapping.rules: default is not a valid rule',
    ],
  ])('%s', async (_, properties, says) => {
    const starting = securedServer({ protocol: 'SSL', properties })
    await expect(starting).rejects.toThrow(says)
    await expect(starting).rejects.toThrow(/^listener SECURE: /)
    await expect(starting).rejects.not.toThrow('geheim')
  })
})
