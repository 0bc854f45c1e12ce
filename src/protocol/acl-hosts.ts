/** The host of an ACL: the wildcard, an address, or a range in CIDR notation (KIP-1276). */
import { type Acl, aclPermissions, wildcard } from './acls.ts'
import { addressBytes, javaAddressText } from './address-bytes.ts'

interface AddressRange {
  readonly bytes: Uint8Array
  readonly prefixBits: number
}

/** The `metadata.version` from which a controller stores ranges. */
export const rangesLevel = 32
export const rangesUnsupported =
  'CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.'

/** Kafka's message for an empty host or a malformed range, or null. */
export function findHostError(host: string): string | null {
  if (host === '') return 'Host pattern cannot be null or empty'
  if (!isRange(host)) return null
  const range = parseRange(host)
  return typeof range === 'string' ? `Invalid CIDR notation '${host}': ${range}` : null
}

const octet = '(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)'
const addressV4 = new RegExp(`^${octet}(\\.${octet}){3}$`)

/** Kafka compares a single address as text with Java's form of the client's address. */
export function findHostWarning(host: string): string | null {
  // An empty host and a malformed range are errors.
  if (host === '' || host === wildcard || isRange(host) || addressV4.test(host)) return null
  const lead = `the host ${host} matches no client, because`
  if (/^[\w.*-]*[a-z][\w.*-]*$/i.test(host)) {
    const example = host.toLowerCase() === 'localhost' ? ', such as 127.0.0.1' : ''
    return `${lead} host names aren't resolved. Use an IP address instead${example}.`
  }
  const [address = '', zone = ''] = host.replace(/^\[(.*)\]$/, '$1').split(/(?=%)/)
  if (!/^[\da-f:.]+$/i.test(address) || !URL.canParse(`http://[${address}]`))
    return `${lead} it isn't *, an IP address or a range in CIDR notation.`
  const full = javaAddressText(address)
  const isMappedV4 = full.startsWith('0:0:0:0:0:ffff:')
  const wanted = isMappedV4 ? addressBytes(address).subarray(12).join('.') : full + zone
  return wanted === host ? null : `${lead} addresses are compared as text. Use ${wanted} instead.`
}

export const isRange = (host: string): boolean => host.includes('/')

/**
 * Whether the ACL applies to a client's address, or to every address of a range. A DENY with a
 * malformed range applies everywhere, because ignoring it could grant access.
 */
export function coversHost({ host, permissionType }: Acl, address: string): boolean {
  if (host === wildcard || host === address) return true
  if (!isRange(host)) return false
  const outer = parseRange(host)
  if (typeof outer === 'string') return permissionType === aclPermissions.DENY
  const inner = parseRange(
    isRange(address) ? address : `${address}/${address.includes(':') ? 128 : 32}`,
  )
  return typeof inner !== 'string' && contains(outer, inner)
}

function contains(outer: AddressRange, inner: AddressRange): boolean {
  if (outer.bytes.length !== inner.bytes.length || outer.prefixBits > inner.prefixBits) return false
  return outer.bytes.every((byte, index) => {
    const ignoredBits = 8 - Math.min(Math.max(outer.prefixBits - 8 * index, 0), 8)
    return byte >> ignoredBits === inner.bytes[index]! >> ignoredBits
  })
}

/** Returns Kafka's message for a malformed range. */
export const parseRange = (text: string): AddressRange | string =>
  text.includes(':') ? parseRangeV6(text) : parseRangeV4(text)

function parseRangeV4(text: string): AddressRange | string {
  if (!/^(\d{1,3}\.){3}\d{1,3}\/\d{1,2}$/.test(text)) return `Could not parse [${text}]`
  const numbers = text.split(/[./]/).map(Number)
  const prefixBits = numbers.pop()!
  const tooLarge = numbers.find((number) => number > 255)
  if (tooLarge !== undefined) return `Value [${tooLarge}] not in range [0,255]`
  if (prefixBits > 32) return `Value [${prefixBits}] not in range [0,32]`
  return { bytes: Uint8Array.from(numbers), prefixBits }
}

function parseRangeV6(text: string): AddressRange | string {
  const slash = text.indexOf('/')
  const [given, prefix] = [text.slice(0, slash), text.slice(slash + 1)]
  if (!/^[+-]?\d{1,9}$/.test(prefix)) return `Could not parse [${text}] - invalid prefix length`
  const prefixBits = Number(prefix)
  if (prefixBits < 0 || prefixBits > 128) {
    return `Could not parse [${text}] - prefix length must be between 0 and 128`
  }
  // Java accepts brackets and a zone.
  const address = given.replace(/^\[(.*)\]$/, '$1').replace(/%.+$/, '')
  if (!/^[\da-f:.]+$/i.test(address) || !URL.canParse(`http://[${address}]`)) {
    return `Could not parse [${given}]`
  }
  const bytes = addressBytes(address)
  const isMappedV4 = bytes.subarray(0, 12).every((byte, index) => byte === (index < 10 ? 0 : 255))
  return isMappedV4 ? `Could not parse [${given}] - not an IPv6 address` : { bytes, prefixBits }
}
