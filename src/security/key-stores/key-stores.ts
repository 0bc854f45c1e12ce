/**
 * Reads the trusted certificates and the own key of a client or a broker from PEM (KIP-651),
 * PKCS#12 or JKS. Throws INVALID_CONFIG for a store that cannot be read.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { ensureUsable, type Identity, reasonOf } from '../../host/tls.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { SslConfigs } from '../ssl-configs.ts'
import { jksMagic, readJks } from './jks.ts'
import { isPem, readPem } from './pem.ts'
import { readPkcs12, UnsupportedCipher } from './pkcs12.ts'
import type { StoreContent } from './store-content.ts'

export type ReadFile = (path: string) => Uint8Array

/**
 * The trusted certificates as PEM. Null means those of the system. A store without any is possible,
 * as in Java, and `trustFault` says so.
 */
export function authoritiesOf(configs: SslConfigs, readFile: ReadFile): readonly string[] | null {
  const inline = configs.get('ssl.truststore.certificates')
  if (inline != null) return certificatesIn('ssl.truststore.certificates', inline).trusted
  const path = configs.get('ssl.truststore.location')
  if (path == null) return null
  const password = configs.get('ssl.truststore.password') ?? null
  return readStore(readFile, path, { password, what: 'ssl.truststore' }).trusted
}

/** Explains why a client or server with these certificates cannot trust anybody. Null if it can. */
export function trustFault(
  authorities: readonly string[] | null,
  path: string | null,
): string | null {
  if (authorities === null || authorities.length > 0) return null
  return `${path} (ssl.truststore.location) has no trusted certificate; add a CA certificate with "keytool -importcert"`
}

/** The own certificate and its key. Null if none is configured. Throws if TLS refuses them. */
export function identityOf(configs: SslConfigs, readFile: ReadFile): Identity | null {
  const passphrase = configs.get('ssl.key.password') ?? undefined
  const [chain, key] = [
    configs.get('ssl.keystore.certificate.chain'),
    configs.get('ssl.keystore.key'),
  ]
  if (chain != null && key != null) {
    const placeOf = (what: string) => `ssl.keystore.${what}`
    const { certificates } = certificatesIn(placeOf('certificate.chain'), chain)
    return identityIn({ ...readPem(key), certificates }, passphrase, placeOf)
  }
  const path = configs.get('ssl.keystore.location')
  if (path == null) return null
  const content = readStore(readFile, path, {
    password: configs.get('ssl.keystore.password') ?? null,
    keyPassword: passphrase,
    what: 'ssl.keystore',
  })
  return identityIn(content, passphrase, () => `${path} (ssl.keystore.location)`)
}

function identityIn(
  content: StoreContent,
  passphrase: string | undefined,
  placeOf: (what: 'key' | 'certificate.chain') => string,
): Identity {
  const [keyPlace, chainPlace] = [placeOf('key'), placeOf('certificate.chain')]
  const key = orRefused(keyPlace, content.key)
  if (key === null) throw invalid(`${keyPlace} has no private key`)
  if (content.certificates.length === 0) throw invalid(`${chainPlace} has no certificate`)
  // One wrong password in 256 yields valid padding, and OpenSSL then fails to parse the result.
  const readKey = () => createPrivateKey({ key, passphrase: passphrase ?? '' })
  const ownKey = orRefused(keyPlace, readKey, key.includes('ENCRYPTED') ? wrongPassword : damaged)
  return orRefused(chainPlace, () => {
    const identity = { chain: chainOf(content.certificates, ownKey), key, passphrase }
    ensureUsable({ authorities: [], identity })
    return identity
  })
}

/** As in Kafka, PEM must have a certificate. Other stores may be empty. */
function certificatesIn(place: string, text: string): StoreContent {
  const content = orRefused(place, () => readPem(text))
  if (content.certificates.length === 0) throw invalid(`${place} has no certificate`)
  return content
}

const wrongPassword = 'ssl.key.password does not decrypt its private key'
const damaged = 'it is damaged'

/** OpenSSL's errors name neither the file nor a remedy, so our messages add both. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /md too weak/,
    'a certificate in it is signed with SHA-1 or MD5; have it signed again with SHA-256',
  ],
  [/key too small/, 'its key is too short; generate a new one (at least 2048 bits for RSA)'],
  [/key values mismatch/, 'its certificate does not match the private key'],
  [/bad decrypt|interrupted|password/, wrongPassword],
]

function orRefused<T>(place: string, read: () => T, likely = damaged): T {
  try {
    return read()
  } catch (cause) {
    if (cause instanceof UnsupportedCipher) throw invalid(`${place}: ${cause.message}`)
    const reason = reasonOf(cause as Error)
    const remedy = remedies.find(([pattern]) => pattern.test(reason))?.[1] ?? likely
    throw new KafkaError('INVALID_CONFIG', `${place}: ${remedy} (${reason})`, { cause })
  }
}

/**
 * The own certificate, followed by its issuers, in the order that OpenSSL requires. Stores may
 * have them in any order, with unrelated ones among them.
 */
function chainOf(pems: readonly string[], ownKey: KeyObject): string {
  const certificates = pems.map((each) => new X509Certificate(each))
  const chain: X509Certificate[] = []
  let next = certificates.find((each) => each.checkPrivateKey(ownKey)) ?? certificates[0]
  while (next !== undefined && !chain.includes(next)) {
    const last = next
    chain.push(last)
    next = certificates.find((each) => each !== last && last.checkIssued(each))
  }
  return chain.join('')
}

/**
 * Like Java, detects the type of the file by its content, because the configured type is often just
 * the default.
 */
function readStore(
  readFile: ReadFile,
  path: string,
  {
    password,
    keyPassword,
    what,
  }: { password: string | null; keyPassword?: string | undefined; what: string },
): StoreContent {
  const bytes = Buffer.from(readFile(path))
  // PEM is ASCII. In UTF-16, as PowerShell writes it, there are only zero bytes in between.
  const text = bytes.toString('latin1').replaceAll('\0', '')
  if (isPem(text)) return certificatesIn(`${path} (${what}.location)`, text)
  const isJks = bytes.length >= 4 && bytes.readUInt32BE(0) === jksMagic
  try {
    return (isJks ? readJks : readPkcs12)(bytes, password, keyPassword)
  } catch (cause) {
    if (cause instanceof UnsupportedCipher)
      throw invalid(`Failed to load SSL keystore ${path}: ${cause.message}`)
    const kind = isJks ? 'is damaged' : 'is neither PEM, PKCS#12 nor JKS'
    throw invalid(
      `Failed to load SSL keystore ${path}: it ${kind}, or ${what}.password is wrong (${(cause as Error).message})`,
    )
  }
}

const invalid = (message: string) => new KafkaError('INVALID_CONFIG', message)
