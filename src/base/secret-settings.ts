/**
 * Keeps secrets out of messages about settings. The rest of a secret that is broken across lines is
 * read as the name of a setting, and so is a whole line that lacks its `=`.
 */

type Settings = ReadonlyMap<string, string>

/** Includes other programs' names, such as `KAFKA_SASL_PASSWORD`. */
const secretWord = /pass|pwd|secret|jaas|token|credential|user.?info|(store|ssl|private)\.key|url/i
/** Such a word with more after it, which may be the value. */
const gluedSecret = /(password|passphrase|secret|config|token|info|pem|key)(?!store|s?(\.|$))/
const commonPrefixes = [
  'ssl',
  'sasl',
  'enable',
  'schema',
  'spring',
  'kafka',
  'queue',
  'consumer',
  'producer',
]

/** Whether a message must not quote the value of this setting. */
export const mayHoldSecret = (name: string): boolean =>
  secretWord.test(name) || /^scram-/i.test(name)

/**
 * Whether a message may quote an unknown name. If the settings can have a secret, that requires the
 * form of a setting, and a first word that a `known` name has too.
 */
export function canQuoteName(name: string, settings: Settings, known: readonly string[]): boolean {
  const prefix = /^([a-z]+)(\.[a-z]+)+$/.exec(name)?.[1]
  const isSetting =
    prefix !== undefined &&
    !gluedSecret.test(name) &&
    (commonPrefixes.includes(prefix) || known.some((other) => other.startsWith(`${prefix}.`)))
  // A secret on a line of its own has no value, or only the padding of base64.
  const hasValue = !/^=*$/.test(settings.get(name) ?? '')
  const hasSecret = [...settings.keys()].some((given) => secretWord.test(given))
  return hasSecret ? isSetting && hasValue : isSetting || (hasValue && !/["';]/.test(name))
}

/** Says where an unknown name is without quoting it, such as `a line after sasl.password`. */
export function locateName(name: string, settings: Settings, known: readonly string[]): string {
  const names = [...settings.keys()]
  const previous = names
    .slice(0, names.indexOf(name))
    .findLast((other) => known.includes(other) || canQuoteName(other, settings, known))
  return previous === undefined ? 'a line' : `a line after ${previous}`
}

/** The name itself if a message may quote it, and otherwise its position. */
export const describeName = (name: string, settings: Settings, known: readonly string[]): string =>
  canQuoteName(name, settings, known) ? name : locateName(name, settings, known)

/**
 * Finds a setting that has swallowed the next line, which has a secret, because of a backslash at
 * its own end. Any error about its value would quote the secret.
 */
export function findSwallowedSecret(text: string, settings: Settings): [string, string] | null {
  const secretName =
    /jaas|(password|passphrase|secret|user.info|token|(ssl|store|private|api).key(.pem)?)$/i
  for (const [, line] of text.matchAll(/\\(?:\r\n|\r|\n)[ \t\f]*(\w+[._][\w.-]+[ \t]*[=:])/g)) {
    const secret = line!.slice(0, -1).trim()
    if (!secretName.test(secret)) continue
    for (const [name, value] of settings) {
      const isOwner = /^[a-z]+(\.[a-z]+)*$/.test(name) && value.includes(line!)
      if (isOwner && !secretName.test(name)) return [name, secret]
    }
  }
  return null
}
