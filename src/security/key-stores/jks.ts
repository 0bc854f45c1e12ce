/**
 * Certificates and the private key of a JKS file, Java's own format before PKCS#12 became the
 * default. Numbers are big-endian. A text has its length in the two bytes before it.
 *
 *   | feedfeed | version 1 or 2 | entry count | entries … | digest |
 *
 *   a key:         | 1 | alias | time, 8 | size | EncryptedPrivateKeyInfo | count | chain … |
 *   a certificate: | 2 | alias | time, 8 | type (version 2) | size | X.509 |
 *
 * The digest is the SHA-1 of the password, the text "Mighty Aphrodite" and all bytes before it.
 */
import { createHash, timingSafeEqual } from 'node:crypto'
import { element } from '../der.ts'
import { pem } from './pem.ts'
import type { StoreContent } from './store-content.ts'

export const jksMagic = 0xfeedfeed

const digestSize = 20
const saltSize = 20
const tags = { key: 1, certificate: 2 } as const

/**
 * Throws if the file is damaged or its password is wrong. The key may have its own password. Like
 * Java, it reads certificates without a password, and then does not verify the file.
 */
export function readJks(
  bytes: Uint8Array,
  password: string | null,
  keyPassword: string = password ?? '',
): StoreContent {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (password !== null) ensureUnchanged(file, password)
  const reader = new Reader(file.subarray(0, file.length - digestSize))
  if (reader.int() !== jksMagic) throw new Error('it is not a JKS file')
  const version = reader.int()
  if (version !== 1 && version !== 2) throw new Error(`JKS version ${version} is not supported`)
  const certificate = () => {
    if (version === 2) reader.text()
    return pem('CERTIFICATE', reader.sized())
  }
  const trusted: string[] = []
  const certificates: string[] = []
  const keys: Buffer[] = []
  for (let left = reader.int(); left > 0; left--) {
    const tag = reader.int()
    reader.text()
    reader.skip(8)
    if (tag !== tags.certificate && tag !== tags.key)
      throw new Error(`entry type ${tag} is not supported`)
    if (tag === tags.key) keys.push(reader.sized())
    const chain = Array.from({ length: tag === tags.key ? reader.int() : 1 }, certificate)
    trusted.push(...chain.slice(0, 1))
    certificates.push(...chain)
  }
  return {
    trusted,
    certificates,
    key: () =>
      keys[0] === undefined ? null : pem('PRIVATE KEY', unshrouded(keys[0], keyPassword)),
  }
}

function ensureUnchanged(file: Buffer, password: string): void {
  const end = file.length - digestSize
  if (end < 12) throw new Error('the file is too short')
  const expected = createHash('sha1')
    .update(utf16(password))
    .update('Mighty Aphrodite')
    .update(file.subarray(0, end))
    .digest()
  if (timingSafeEqual(expected, file.subarray(end))) return
  throw new Error('the password is wrong, or the file was changed')
}

/**
 * Decrypts a key in Sun's format. The key is XORed with a chain of SHA-1 hashes over the password
 * and the previous hash, which begins with the salt.
 */
function unshrouded(info: Buffer, password: string): Buffer {
  const protectedKey = octetsOf(info)
  const size = protectedKey.length - saltSize - digestSize
  if (size < 0) throw new Error('its private key is too short')
  const key = Buffer.alloc(size)
  let stream = protectedKey.subarray(0, saltSize)
  for (let at = 0; at < size; at += digestSize) {
    stream = createHash('sha1').update(utf16(password)).update(stream).digest()
    const count = Math.min(digestSize, size - at)
    for (let i = 0; i < count; i++) key[at + i] = protectedKey[saltSize + at + i]! ^ stream[i]!
  }
  const expected = createHash('sha1').update(utf16(password)).update(key).digest()
  if (timingSafeEqual(expected, protectedKey.subarray(saltSize + size))) return key
  throw new Error('the private key password is wrong')
}

const octetString = 0x04

/**
 * The encrypted bytes in an EncryptedPrivateKeyInfo (RFC 5208): SEQUENCE { SEQUENCE { … }, OCTET
 * STRING }.
 */
function octetsOf(info: Buffer): Buffer {
  const whole = element(info, 0)
  const algorithm = element(info, whole.start)
  const octets = element(info, algorithm.end)
  if (info[algorithm.end] !== octetString) throw new Error('its private key is damaged')
  return info.subarray(octets.start, octets.end)
}

class Reader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  int(): number {
    this.#at += 4
    return this.#bytes.readUInt32BE(this.#at - 4)
  }

  skip(size: number): void {
    this.#at += size
  }

  sized(): Buffer {
    return this.#take(this.int())
  }

  text(): string {
    const size = this.#bytes.readUInt16BE(this.#at)
    this.#at += 2
    return this.#take(size).toString()
  }

  #take(size: number): Buffer {
    const end = this.#at + size
    if (end > this.#bytes.length) throw new Error('the file is too short')
    this.#at = end
    return this.#bytes.subarray(end - size, end)
  }
}

function utf16(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16()
}
