/** PEM files in the forms in which users save them, and certificates that TLS cannot use. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import forge from 'node-forge'
import { describe, expect, test } from 'vitest'
import { decodeProperties, parseProperties } from '../../src/base/properties.ts'
import { authoritiesOf, identityOf } from '../../src/security/key-stores/key-stores.ts'
import { readPkcs12 } from '../../src/security/key-stores/pkcs12.ts'
import type { SslConfigs } from '../../src/security/ssl-configs.ts'
import { issue, pkcs12 } from '../support/certificates.ts'

const root = issue('root', null, { isAuthority: true })
const other = issue('other', null, { isAuthority: true })
const client = issue('client', root)
const both = root.certificate + other.certificate
const names = ['CN=root', 'CN=other']

const subjects = (certificates: readonly string[]) =>
  certificates.map((each) => new X509Certificate(each).subject)
const configsOf = (values: ReadonlyMap<string, string>) =>
  ({ get: (name: string) => values.get(name) ?? null }) as SslConfigs
const noFile = (): never => expect.fail('no file is read')

test.each([
  ['as OpenSSL writes it', both],
  ['with the line breaks of Windows', both.replaceAll('\n', '\r\n')],
  ['with a byte-order mark', `\ufeff${both}`],
  ['in UTF-16, as PowerShell writes it', Buffer.from(`\ufeff${both}`, 'utf16le')],
  [
    'with text around the certificates',
    both.replaceAll('-----BEGIN', 'Bag: ä\n  x: 1-2\n-----BEGIN'),
  ],
  ['indented', both.replaceAll('\n', '\n    ')],
  ['with blanks for line breaks', both.replaceAll('\n', ' ')],
  ['without line breaks', both.replaceAll('\n', '')],
  ['as trusted certificates of OpenSSL', both.replaceAll('CERTIFICATE', 'TRUSTED CERTIFICATE')],
  ['beside a private key', client.key + both],
])('a PEM file %s has the same certificates', (_, content) => {
  const configs = configsOf(new Map([['ssl.truststore.location', 'ca.pem']]))
  expect(subjects(authoritiesOf(configs, () => Buffer.from(content))!)).toEqual(names)
})

test.each([
  ['a blank and a backslash', ' \\\n'],
  ['a backslash', '\\\n'],
  ['a backslash and the line break of Windows', ' \\\r\n'],
  ['\\n', '\\n'],
  ['\\n and a backslash', '\\n\\\n'],
])('certificates and a key in a properties file can have %s after each line', (_, lineEnd) => {
  const properties = {
    'ssl.truststore.certificates': both,
    'ssl.keystore.certificate.chain': client.certificate + root.certificate,
    'ssl.keystore.key': client.key,
  }
  const lines = Object.entries(properties).map(
    ([name, pem]) => `${name}=${pem.trimEnd().replaceAll('\n', lineEnd)}\n`,
  )
  const bytes = Buffer.from(lines.join(''))
  const configs = configsOf(parseProperties(decodeProperties(bytes, 'client.properties')))
  expect(subjects(authoritiesOf(configs, noFile)!)).toEqual(names)
  expect(new X509Certificate(identityOf(configs, noFile)!.chain).subject).toBe('CN=client')
})

describe('an unusable key store is refused with its file and a solution', () => {
  const short = issue('short', root, { keyBits: 512 })
  const damaged = client.certificate.replace(/MI.{20}/, 'MI')
  test.each([
    ['a weak key', short.certificate + short.key, /its key is too short; generate a new one/],
    [
      'another key',
      client.certificate + root.key,
      /its certificate does not match the private key/,
    ],
    ['no key', client.certificate, /has no private key/],
    ['no certificate', client.key, /has no certificate/],
    ['a damaged certificate', damaged + client.key, /it is damaged/],
    [
      'a wrong password for the store',
      pkcs12(client.key, [client.certificate], 'secret'),
      /ssl.keystore.password is wrong/,
    ],
  ])('%s', (_, content, says) => {
    const values = new Map([
      ['ssl.keystore.location', '/etc/own'],
      ['ssl.keystore.password', 'wrong'],
    ])
    const read = () => identityOf(configsOf(values), () => Buffer.from(content))
    expect(read).toThrow(says)
    expect(read).toThrow('/etc/own')
  })

  // The OpenSSL of Node.js 20 refuses to present such a certificate. That of Node.js 24 leaves the
  // decision to the peer, as Java does.
  test('SHA-1, exactly if this Node.js refuses it', () => {
    const { certificate, key } = issue('old', root, { signedWith: 'sha1' })
    const configs = configsOf(new Map([['ssl.keystore.location', '/etc/own']]))
    const read = () => identityOf(configs, () => Buffer.from(certificate + key))
    try {
      createSecureContext({ cert: certificate, key })
    } catch {
      return expect(read).toThrow(/\/etc\/own.* signed with SHA-1 .* signed again with SHA-256/)
    }
    expect(new X509Certificate(read()!.chain).subject).toBe('CN=old')
  })

  test("a wrong password for the key, unless the store's own password decrypts it", () => {
    const store = pkcs12(client.key, [client.certificate], 'secret')
    const values = new Map([
      ['ssl.keystore.location', '/etc/own'],
      ['ssl.keystore.password', 'secret'],
      ['ssl.key.password', 'wrong'],
    ])
    expect(identityOf(configsOf(values), () => store)).not.toBeNull()
    const encryption = { cipher: 'aes-256-cbc', passphrase: 'other' }
    const key = createPrivateKey(client.key).export({ type: 'pkcs8', format: 'pem', ...encryption })
    // About one in 256 passwords decrypts the key to garbage with valid padding.
    const hasValidPadding = (passphrase: string) => {
      try {
        createPrivateKey({ key, passphrase })
      } catch (error) {
        return !/bad decrypt/.test(String(error))
      }
    }
    let unlucky = 0
    while (unlucky < 3000 && !hasValidPadding(`wrong${unlucky}`)) unlucky++
    for (const password of ['wrong', `wrong${unlucky}`]) {
      values.set('ssl.key.password', password)
      expect(() =>
        identityOf(configsOf(values), () => Buffer.from(client.certificate + key)),
      ).toThrow(/^\/etc\/own \(ssl.keystore.location\): ssl.key.password does not decrypt/)
    }
  })
})

describe('a PKCS#12 store', () => {
  const { create, Class, Type, fromDer, toDer, oidToDer } = forge.asn1
  const sequence = (...parts: forge.asn1.Asn1[]) =>
    create(Class.UNIVERSAL, Type.SEQUENCE, true, parts)
  const typed = (oid: string | undefined, content: forge.asn1.Asn1) =>
    sequence(
      create(Class.UNIVERSAL, Type.OID, false, oidToDer(oid!).getBytes()),
      create(Class.CONTEXT_SPECIFIC, 0, true, [content]),
    )
  const data = (content: forge.asn1.Asn1) =>
    typed(
      forge.pki.oids.data,
      create(Class.UNIVERSAL, Type.OCTETSTRING, false, toDer(content).getBytes()),
    )

  /** A store without a MAC, whose key Node's OpenSSL has encrypted with PBES2. */
  function createStore(cipher: string, passphrase: string | Buffer) {
    const key = createPrivateKey(client.key).export({
      type: 'pkcs8',
      format: 'der',
      cipher,
      passphrase,
    })
    const bag = typed(forge.pki.oids.pkcs8ShroudedKeyBag, fromDer(key.toString('latin1')))
    const version = create(Class.UNIVERSAL, Type.INTEGER, false, '\x03')
    const file = sequence(version, data(sequence(data(sequence(bag)))))
    return Buffer.from(toDer(file).getBytes(), 'latin1')
  }

  test.each([
    ['AES', 'pässwörd', createStore('aes-256-cbc', 'pässwörd')],
    ['AES', '密码🔑', createStore('aes-256-cbc', '密码🔑')],
    ['AES in a Latin-1 locale', 'ä', createStore('aes-256-cbc', Buffer.from('ä', 'latin1'))],
    ['3DES', 'pässwörd', pkcs12(client.key, [client.certificate], 'pässwörd')],
  ])('that was encrypted with %s opens with the password %s', (_, password, store) => {
    const key = createPrivateKey(readPkcs12(store, password).key()!)
    expect(key.equals(createPrivateKey(client.key))).toBe(true)
    expect(() => readPkcs12(store, `${password}ü`).key()).toThrow('the password is wrong')
  })

  test('with an unsupported cipher is refused with its OID, and not for its password', () => {
    const values = new Map([
      ['ssl.keystore.location', '/etc/own'],
      ['ssl.keystore.password', 'secret'],
    ])
    expect(() =>
      identityOf(configsOf(values), () => createStore('camellia-128-cbc', 'secret')),
    ).toThrow(/^\/etc\/own \S+ it is encrypted with .*1\.2\.392\.200011\S+ which Jackdaw doesn't/)
  })
})
