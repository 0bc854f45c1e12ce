/** The TLS settings in properties files, used with a TLS server. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import tls from 'node:tls'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { ClientConfigs } from '../../../src/cli/connect/settings/client-configs.ts'
import { protectionOf } from '../../../src/cli/connect/settings/security/protection.ts'
import { systemClock } from '../../../src/host/clock.ts'
import { adminConfigs } from '../../../src/protocol/configs/admin.ts'
import { Connection } from '../../../src/wire/connection.ts'
import { issue, pkcs12 } from '../../support/certificates.ts'

const root = issue('root', null, { isAuthority: true })
const middle = issue('middle', root, { isAuthority: true })
const broker = issue('broker', middle)
const client = issue('client', middle)
const stranger = issue('stranger', null, { isAuthority: true })

const folder = mkdtempSync(join(tmpdir(), 'jackdaw-tls-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** The server's view of the last connection. */
type Seen = { protocol: string | null; cipher: string; subject: string }
let seen: Seen | null = null

function serve(options: tls.TlsOptions): { port: () => number } {
  const server = tls.createServer({
    key: broker.key,
    cert: broker.certificate + middle.certificate,
    ...options,
  })
  const sockets = new Set<tls.TLSSocket>()
  server.on('secureConnection', (socket) => {
    sockets.add(socket)
    socket.on('error', () => {})
    const subject = String(socket.getPeerCertificate().subject?.CN)
    seen = { protocol: socket.getProtocol(), cipher: socket.getCipher().standardName, subject }
    socket.end()
  })
  server.on('tlsClientError', () => {})
  beforeAll(() => new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve)))
  afterAll(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  return { port: () => (server.address() as AddressInfo).port }
}

const old = issue('old', root, { signedWith: 'sha1' })
const usual = serve({})
const outdated = serve({ cert: old.certificate, key: old.key, ciphers: 'DEFAULT@SECLEVEL=0' })
const mutual = serve({ requestCert: true, rejectUnauthorized: true, ca: [root.certificate] })

const trusting = (certificate: string) => ({ 'ssl.truststore.certificates': certificate })

async function connect(port: number, properties: Record<string, string>): Promise<Seen | null> {
  seen = null
  const configs = new ClientConfigs(adminConfigs, new Map(Object.entries(properties)))
  const { net } = protectionOf(configs, { isTls: true, isSasl: false }).host!
  const closed = new Promise<void>((resolve, reject) => {
    const events = {
      data: () => {},
      drain: () => {},
      close: (cause?: Error) => (cause === undefined ? resolve() : reject(cause)),
    }
    net.connect({ host: '127.0.0.1', port }, events).catch(reject)
  })
  await closed
  return seen
}

describe('the certificates that a client trusts', () => {
  test.each([
    { what: 'the root authority', certificate: root.certificate },
    { what: 'an intermediate authority', certificate: middle.certificate },
    { what: "the broker's own certificate", certificate: broker.certificate },
  ])('the client trusts the broker if its trust store has $what', async ({ certificate }) => {
    expect(await connect(usual.port(), trusting(certificate))).toMatchObject({
      protocol: 'TLSv1.3',
    })
  })

  test('a client refuses a certificate of another authority', async () => {
    await expect(connect(usual.port(), trusting(stranger.certificate))).rejects.toThrow(
      /certificate/,
    )
  })
})

test('a client reports that the certificate of the broker is signed with SHA-1', async () => {
  await expect(connect(outdated.port(), trusting(root.certificate))).rejects.toThrow(
    'is signed with SHA-1 or MD5; reissue it with SHA-256',
  )
})

describe('versions and cipher suites', () => {
  const trusted = trusting(root.certificate)

  test('ssl.enabled.protocols limits the versions', async () => {
    const properties = { ...trusted, 'ssl.enabled.protocols': 'TLSv1.2' }
    expect(await connect(usual.port(), properties)).toMatchObject({ protocol: 'TLSv1.2' })
  })

  test.each([
    'TLS_AES_128_GCM_SHA256',
    'TLS_CHACHA20_POLY1305_SHA256',
    'TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
    'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256',
    'TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256',
  ])('ssl.cipher.suites=%s selects the cipher suite', async (suite) => {
    const properties = { ...trusted, 'ssl.cipher.suites': suite }
    expect(await connect(usual.port(), properties)).toMatchObject({ cipher: suite })
  })

  test.each([
    ['ssl.cipher.suites', 'X', 'Unsupported CipherSuite: X'],
    ['ssl.enabled.protocols', 'X', 'Unsupported protocolX'],
    ['ssl.enabled.protocols', 'TLSv1.1,TLSv1.3', 'skips a version'],
    ['ssl.protocol', 'X', 'X SSLContext not available'],
    ['ssl.keymanager.algorithm', 'X', 'X KeyManagerFactory not available'],
    ['ssl.trustmanager.algorithm', 'X', 'X TrustManagerFactory not available'],
    ['ssl.secure.random.implementation', 'X', 'X SecureRandom not available'],
    ['ssl.truststore.type', 'X', 'X KeyStore not available'],
    ['ssl.provider', 'X', 'no such provider: X'],
  ])('%s=%s is refused: %s', async (name, value, why) => {
    const refused = connect(usual.port(), { ...trusted, [name]: value })
    await expect(refused).rejects.toMatchObject({
      exception: { text: 'Failed to create new NetworkClient' },
      message: expect.stringContaining(why),
    })
  })
})

describe('the client certificate', () => {
  const trusted = trusting(root.certificate)

  test('a PKCS#12 file may have its certificates in any order', async () => {
    const file = join(folder, 'client.p12')
    writeFileSync(
      file,
      pkcs12(
        client.key,
        [root, middle, client].map((each) => each.certificate),
        'secret',
      ),
    )
    const properties = {
      ...trusted,
      'ssl.keystore.location': file,
      'ssl.keystore.password': 'secret',
    }
    expect(await connect(mutual.port(), properties)).toMatchObject({ subject: 'client' })
  })

  test('a PEM file may have its certificates in any order', async () => {
    const file = join(folder, 'client.pem')
    writeFileSync(file, root.certificate + middle.certificate + client.certificate + client.key)
    const properties = { ...trusted, 'ssl.keystore.location': file, 'ssl.keystore.type': 'PEM' }
    expect(await connect(mutual.port(), properties)).toMatchObject({ subject: 'client' })
  })

  test('an unreadable private key is refused with the reason', async () => {
    const broken = client.key.replace(/.{64}\n/, '')
    const properties = {
      'ssl.keystore.certificate.chain': client.certificate,
      'ssl.keystore.key': broken,
    }
    await expect(connect(mutual.port(), { ...trusted, ...properties })).rejects.toMatchObject({
      exception: { text: 'Failed to create new NetworkClient' },
    })
  })

  test('a client without a required certificate gets an error immediately', async () => {
    const configs = new ClientConfigs(adminConfigs, new Map(Object.entries(trusted)))
    const { net } = protectionOf(configs, { isTls: true, isSasl: false }).host!
    const opening = Connection.open({
      net,
      clock: systemClock,
      address: { host: '127.0.0.1', port: mutual.port() },
      clientId: 'test',
      connectTimeoutMs: 30_000,
      requestTimeoutMs: 30_000,
    })
    await expect(opening).rejects.toMatchObject({
      error: 'SASL_AUTHENTICATION_FAILED',
      message: 'SSL handshake failed: tlsv13 alert certificate required',
    })
  })
})
