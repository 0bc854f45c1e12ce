/**
 * The values of `format` that are checked up to draft 7. Others are annotations. The rules follow
 * those of Confluent's validator, so that a validating Java consumer can read what passes here.
 */
import { succeeds } from '../../../base/or-null.ts'

const formats: { readonly [name: string]: (text: string) => boolean } = {
  date: isDate,
  time: (text) => time.test(text),
  'date-time': (text) =>
    /^.{10}T/.test(text) && isDate(text.slice(0, 10)) && time.test(text.slice(11)),
  email: isEmail,
  hostname: isHostname,
  ipv4: isIpv4,
  ipv6: isIpv6,
  uri: (text) => scheme.test(text) && isUriReference(text),
  'uri-reference': isUriReference,
  'uri-template': (text) => !/[{}]/.test(text.replace(templateExpression, '')),
  'json-pointer': isJsonPointer,
  'relative-json-pointer': (text) => {
    const rest = /^(?:0|[1-9]\d*)(.*)$/s.exec(text)?.[1]
    return rest !== undefined && (rest === '#' || isJsonPointer(rest))
  },
  regex: isRegex,
}

/** The draft that introduced a format, where it isn't draft 4. */
export const formatDrafts: ReadonlyMap<string, number> = new Map([
  ...['uri-reference', 'uri-template', 'json-pointer'].map((name) => [name, 6] as const),
  ...['date', 'time', 'relative-json-pointer', 'regex'].map((name) => [name, 7] as const),
])

export const isFormatted = (text: string, format: string): boolean =>
  !Object.hasOwn(formats, format) || formats[format]!(text)

/** Java's parser has no leap seconds, at most nanoseconds, and offsets of up to 18 hours. */
const time =
  /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,9})?(?:Z|[+-](?:(?:0\d|1[0-7]):[0-5]\d|18:00))$/
const hostLabel = /^[\p{L}\d](?:[\p{L}\d-]{0,61}[\p{L}\d])?$/u
const scheme = /^[a-z][a-z\d+.-]*:/i
const templateExpression =
  /\{[+#./;?&]?[\w%.]+(?::[1-9]\d{0,3}|\*)?(?:,[\w%.]+(?::[1-9]\d{0,3}|\*)?)*\}/g

function isDate(text: string): boolean {
  if (!/^\d{4}-\d\d-\d\d$/.test(text)) return false
  const date = new Date(`${text}T00:00:00Z`)
  // JavaScript turns February 30 into March 2.
  return !Number.isNaN(date.getTime()) && date.toISOString().startsWith(text)
}

function isHostname(text: string): boolean {
  const labels = text.split('.')
  const isNumeric = (labels.length > 1 ? /^\d/ : /^\d+$/).test(labels.at(-1)!)
  return text.length < 254 && !isNumeric && labels.every((label) => hostLabel.test(label))
}

function isIpv4(text: string): boolean {
  const parts = text.split('.')
  return (
    parts.length === 4 && parts.every((part) => /^(?:0|[1-9]\d{0,2})$/.test(part) && +part < 256)
  )
}

function isIpv6(text: string): boolean {
  return /^[\da-f:.]+$/i.test(text) && URL.canParse(`http://[${text}]/`)
}

const emailWord = String.raw`(?:(?:\\.|[^\s\0-\x1f\x7f()<>@,;:\\".[\]])+|"(?:\\.|[^"\\])*")`
const emailUser = new RegExp(`^${emailWord}(?:\\.${emailWord})*$`)
const emailUserMax = 64

function isEmail(text: string): boolean {
  const at = text.lastIndexOf('@')
  const domain = text.slice(at + 1)
  if (at < 1 || at > emailUserMax || !emailUser.test(text.slice(0, at))) return false
  const address = /^\[(.*)\]$/.exec(domain)?.[1]
  if (address !== undefined) return isIpv4(address) || isIpv6(address)
  // Confluent's validator has a list of top-level domains. This checks only their shape.
  return isHostname(domain) && /\.(?:\p{L}{2,}|xn--[\w-]+)$/u.test(domain)
}

/** As java.net.URI parses it: RFC 2396, with IPv6 addresses and characters beyond ASCII. */
function isUriReference(text: string): boolean {
  if (/[\p{Z}\p{Cc}"<>\\^`{|}]|%(?![\da-f]{2})|#.*#/isu.test(text)) return false
  const prefix = scheme.exec(text)?.[0] ?? ''
  const rest = text.slice(prefix.length)
  if (prefix !== '' && !rest.startsWith('/')) return /^[^#]/.test(rest)
  const [, authority, path = ''] = /^(?:\/\/([^/?#]*))?([^?#]*)/.exec(rest)!
  if (rest === '//' || /[[\]]/.test(path)) return false
  if (authority === undefined) return prefix !== '' || !/^[^/]*:/.test(path)
  if (!/[[\]]/.test(authority)) return true
  return isIpv6(/^(?:[^@[\]]*@)?\[(.*)\](?::\d*)?$/.exec(authority)?.[1] ?? '')
}

function isJsonPointer(text: string): boolean {
  return (text === '' || text.startsWith('/')) && !/~(?![01])/.test(text)
}

/** JavaScript's syntax, after removing what only Java has: inline flags and possessive repeats. */
function isRegex(text: string): boolean {
  const common = text
    .replace(/\(\?[a-zA-Z-]+\)/g, '')
    .replace(/([*+?}])\+/g, '$1')
    .replace(/\(\?(?:>|[a-zA-Z-]+:)/g, '(?:')
  return succeeds(() => new RegExp(common))
}
