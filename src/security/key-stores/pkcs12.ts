/**
 * A PKCS#12 file (RFC 7292) as Java reads it. The file is a list of safes, which may be encrypted.
 * A safe is a list of bags, and a bag has a key or a certificate, with attributes:
 *
 *   | attribute | its meaning in Java |
 *   | localKeyID | connects a key with its certificate |
 *   | friendlyName | the alias of an entry, which also connects a key with its certificate |
 *   | trustedKeyUsage | makes a certificate a trusted entry |
 *
 * A certificate that has neither a key nor trustedKeyUsage counts only as part of a chain. `openssl
 * pkcs12 -nokeys` writes only such certificates, unless it has the option `-jdktrust`.
 */
import { timingSafeEqual } from 'node:crypto'
import forge from 'node-forge'
import { pem } from './pem.ts'
import type { StoreContent } from './store-content.ts'

type Asn1 = forge.asn1.Asn1

/** No password would open the file. */
export class UnsupportedCipher extends Error {
  constructor(name: string) {
    super(
      `it is encrypted with ${name}, which Jackdaw doesn't support; export it again with AES, or convert it to PEM`,
    )
  }
}

const bagTypes = {
  key: '1.2.840.113549.1.12.10.1.1',
  shroudedKey: '1.2.840.113549.1.12.10.1.2',
  certificate: '1.2.840.113549.1.12.10.1.3',
}
const attributes = {
  friendlyName: '1.2.840.113549.1.9.20',
  localKeyId: '1.2.840.113549.1.9.21',
  trustedKeyUsage: '2.16.840.1.113894.746875.1.1',
}

interface Bag {
  readonly type: string
  readonly value: Asn1
  readonly keyId: string | null
  /** In lower case, because Java does not distinguish it. */
  readonly alias: string | null
  readonly isTrusted: boolean
}

/**
 * Throws if the file is damaged or its password is wrong. Without a password, Java verifies nothing
 * and leaves out what is encrypted.
 */
export function readPkcs12(
  bytes: Uint8Array,
  password: string | null,
  keyPassword: string = password ?? '',
): StoreContent {
  const [, content, mac] = partsOf(decoded(Buffer.from(bytes).toString('latin1')))
  const safes = octetsOf(partsOf(partsOf(content!)[1]!)[0]!)
  if (password !== null && mac !== undefined) ensureUnchanged(safes, mac, password)
  const bags = partsOf(decoded(safes)).flatMap((safe) => bagsIn(safe, password))

  const certificates = bags.filter(({ type }) => type === bagTypes.certificate)
  const keys = bags.filter(({ type }) => type === bagTypes.shroudedKey || type === bagTypes.key)
  // Java ignores keys that are not encrypted. Its aliases are unique in a store.
  const isEntry = ({ type, isTrusted }: Bag) => type === bagTypes.shroudedKey || isTrusted
  const entries = new Map(bags.filter(isEntry).map((bag) => [bag.alias ?? bag, bag]))
  const links = certificates.filter(({ isTrusted }) => !isTrusted)
  return {
    trusted: [...entries.values()]
      .flatMap((entry) => (entry.isTrusted ? entry : (certificateOf(entry, links) ?? [])))
      .map(certificateIn),
    certificates: certificates.map(certificateIn),
    key() {
      if (keys[0] === undefined) return null
      try {
        return keyIn(keys[0], keyPassword)
      } catch {
        // librdkafka decrypts the key with the store's password, whatever ssl.key.password is.
        return keyIn(keys[0], password ?? keyPassword)
      }
    },
  }
}

/** The first certificate in the chain of a key. */
function certificateOf({ keyId, alias }: Bag, certificates: readonly Bag[]): Bag | undefined {
  const ofKey = certificates.filter((each) => keyId !== null && each.keyId === keyId)
  const isNamesake = (each: Bag) => alias !== null && each.alias === alias
  return ofKey.find(isNamesake) ?? ofKey.at(-1) ?? certificates.findLast(isNamesake)
}

function ensureUnchanged(safes: string, mac: Asn1, password: string): void {
  const [digestInfo, salt, iterations] = partsOf(mac)
  const [algorithm, expected] = partsOf(digestInfo!)
  const name = forge.pki.oids[identifierOf(partsOf(algorithm!)[0]!)] ?? ''
  if (!Object.hasOwn(forge.md, name)) throw new Error(`its MAC has an unknown algorithm ${name}`)
  const digest = forge.md[name as 'sha256']
  const key = forge.pkcs12.generateKey(
    password,
    forge.util.createBuffer(octetsOf(salt!)),
    3,
    iterations === undefined ? 1 : forge.asn1.derToInteger(iterations.value as string),
    digest.create().digestLength,
    digest.create(),
  )
  const hmac = forge.hmac.create()
  hmac.start(digest.create(), key)
  hmac.update(safes)
  const found = bytesOf(hmac.digest().getBytes())
  const wanted = bytesOf(octetsOf(expected!))
  if (found.length === wanted.length && timingSafeEqual(found, wanted)) return
  throw new Error('the password is wrong, or the file was changed')
}

function bagsIn(safe: Asn1, password: string | null): Bag[] {
  const [type, content] = partsOf(safe)
  const inner = partsOf(content!)[0]!
  if (identifierOf(type!) !== forge.pki.oids.encryptedData) {
    const bytes = octetsOf(inner)
    return bytes === '' ? [] : partsOf(decoded(bytes)).map(bagOf)
  }
  if (password === null) return []
  const [, algorithm, encrypted] = partsOf(partsOf(inner)[1]!)
  return partsOf(decrypt(algorithm!, octetsOf(encrypted!), password)).map(bagOf)
}

function bagOf(bag: Asn1): Bag {
  const [type, value, found] = partsOf(bag)
  const valuesOf = new Map(
    (found === undefined ? [] : partsOf(found)).map((attribute) => {
      const [identifier, values] = partsOf(attribute)
      return [identifierOf(identifier!), partsOf(values!)[0]] as const
    }),
  )
  const textOf = (attribute: string) => {
    const content = valuesOf.get(attribute)
    return content === undefined ? null : octetsOf(content)
  }
  return {
    type: identifierOf(type!),
    value: partsOf(value!)[0]!,
    keyId: textOf(attributes.localKeyId),
    alias: textOf(attributes.friendlyName)?.toLowerCase() ?? null,
    isTrusted: valuesOf.has(attributes.trustedKeyUsage),
  }
}

const certificateIn = ({ value }: Bag): string =>
  pem('CERTIFICATE', bytesOf(octetsOf(partsOf(partsOf(value)[1]!)[0]!)))

function keyIn({ type, value }: Bag, password: string): string {
  const [algorithm, encrypted] = partsOf(value)
  const isPlain = type === bagTypes.key
  const info = isPlain ? value : decrypt(algorithm!, octetsOf(encrypted!), password)
  return pem('PRIVATE KEY', bytesOf(forge.asn1.toDer(info).getBytes()))
}

/** The library decrypts only private keys. Other contents are encrypted in the same way. */
function decrypt(algorithm: Asn1, content: string, password: string): Asn1 {
  const { create, Class, Type } = forge.asn1
  const octets = create(Class.UNIVERSAL, Type.OCTETSTRING, false, content)
  const info = create(Class.UNIVERSAL, Type.SEQUENCE, true, [algorithm, octets])
  // The library takes each character for a byte in PBES2. OpenSSL passes the password's bytes,
  // which are UTF-8 except in a Latin-1 locale. The older schemes encode it themselves.
  const isPbes2 = identifierOf(partsOf(algorithm)[0]!) === forge.pki.oids.pkcs5PBES2
  const asUtf8 = isPbes2 ? Buffer.from(password).toString('latin1') : password
  for (const candidate of new Set([asUtf8, password])) {
    try {
      const found: Asn1 | null = forge.pki.decryptPrivateKeyInfo(info, candidate)
      if (found !== null) return found
    } catch (error) {
      // The library's errors about an algorithm have one of these fields. A wrong password gives
      // bytes that are rarely valid ASN.1.
      if ('oid' in (error as Error) || 'errors' in (error as Error))
        throw new UnsupportedCipher(listAlgorithms(algorithm).join(', '))
    }
  }
  throw new Error('the password is wrong')
}

/** The names, or else the OIDs, of an algorithm and of those among its parameters. */
function listAlgorithms(element: Asn1): string[] {
  if (typeof element.value !== 'string') return element.value.flatMap(listAlgorithms)
  if (element.type !== forge.asn1.Type.OID) return []
  const oid = identifierOf(element)
  return [forge.pki.oids[oid] ?? oid]
}

const decoded = (der: string): Asn1 => forge.asn1.fromDer(der, false)
const partsOf = ({ value }: Asn1): Asn1[] => value as Asn1[]
const identifierOf = ({ value }: Asn1): string => forge.asn1.derToOid(value as string)
const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1')

/** BER may divide the bytes among several elements. */
const octetsOf = ({ value }: Asn1): string =>
  typeof value === 'string' ? value : value.map(octetsOf).join('')
