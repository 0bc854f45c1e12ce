import { KafkaError } from '../protocol/errors.ts'
import { describeOption, isKnownOption } from './jaas-options.ts'
import { streamTokens, type Token } from './stream-tokenizer.ts'

export type JaasEntry = {
  readonly loginModule: string
  readonly options: ReadonlyMap<string, string>
}

const packageName = 'org.apache.kafka.common.security'

/** The class that Kafka loads in Java for each mechanism. */
export const loginModules = {
  PLAIN: `${packageName}.plain.PlainLoginModule`,
  'SCRAM-SHA-256': `${packageName}.scram.ScramLoginModule`,
  'SCRAM-SHA-512': `${packageName}.scram.ScramLoginModule`,
  OAUTHBEARER: `${packageName}.oauthbearer.OAuthBearerLoginModule`,
} as const

/**
 * A login that is not written as in Java. The message is Kafka's, but without the words that Kafka
 * quotes from the text, because any of them may be part of a password.
 */
export class JaasError extends KafkaError {
  readonly reason: string

  constructor(message: string, reason: string) {
    super('INVALID_CONFIG', message)
    this.reason = reason
  }
}

const flags = ['REQUIRED', 'REQUISITE', 'SUFFICIENT', 'OPTIONAL']

/**
 * The one entry of `sasl.jaas.config`, which is written as in Java's login configuration:
 *
 *   org.apache.kafka.common.security.plain.PlainLoginModule required
 *     username="alice" password="secret";
 *
 * Throws JaasError.
 */
export function parseJaas(text: string): JaasEntry {
  const tokens = [...streamTokens(text)]
  const entries: JaasEntry[] = []
  while (tokens.length > 0) entries.push(readEntry(tokens))
  if (entries.length === 0) {
    throw new JaasError('Login module not specified in JAAS config', 'it is empty')
  }
  if (entries.length > 1) {
    throw new JaasError(
      `JAAS config property contains ${entries.length} login modules, should be 1 module`,
      `it has ${entries.length} login modules`,
    )
  }
  return entries[0]!
}

/** The login configuration file that Java's options name. Null: they name none. */
export function loginFileIn(javaOptions: string): string | null {
  const option = /-Djava\.security\.auth\.login\.config==?(?:file:)?("[^"]*"|'[^']*'|[^\s"']+)/g
  const last = [...javaOptions.matchAll(option)].at(-1)
  return last === undefined ? null : last[1]!.replace(/["']/g, '')
}

/**
 * The sections of a login configuration file of Java, by name:
 *
 *   KafkaServer {
 *     org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";
 *   };
 *
 * Throws INVALID_CONFIG with the path, the line and an example of the wanted section. The message
 * quotes nothing of the text, because that may be a password.
 */
export function parseLoginFile(
  text: string,
  { path, wanted }: { readonly path: string; readonly wanted: string },
): ReadonlyMap<string, readonly JaasEntry[]> {
  const tokens = [...streamTokens(text)]
  const left = [...tokens]
  try {
    return readSections(left)
  } catch (error) {
    if (!(error instanceof JaasError)) throw error
    const last = tokens[tokens.length - left.length - 1]!
    const line = text.slice(0, last.at).split('\n').length
    const expected = `${wanted} { ${loginModules.PLAIN} required NAME="VALUE" …; };`
    const message = `${path} must have the form ${expected} (line ${line}: ${error.reason})`
    throw new KafkaError('INVALID_CONFIG', message)
  }
}

/** Removes the tokens that it has read. */
function readSections(tokens: Token[]): ReadonlyMap<string, readonly JaasEntry[]> {
  const sections = new Map<string, readonly JaasEntry[]>()
  while (tokens.length > 0) {
    const name = textOf(tokens.shift())
    if (name === null || !isMark(tokens.shift(), '{'))
      throw inFile('a section must begin with NAME {')
    const entries: JaasEntry[] = []
    while (!isMark(tokens[0], '}')) {
      if (tokens.length === 0) throw inFile('the section is missing its closing };')
      entries.push(readEntry(tokens))
    }
    tokens.shift()
    if (!isMark(tokens.shift(), ';')) throw inFile('there is no semicolon after the section')
    sections.set(name, entries)
  }
  return sections
}

const inFile = (reason: string) => new JaasError(reason, reason)

/** An entry as a value of `sasl.jaas.config`. */
export function formatJaas({ loginModule, options }: JaasEntry): string {
  const quoted = (text: string) =>
    `"${text.replace(/["\\]/g, '\\$&').replace(/\n/g, '\\n').replace(/\r/g, '\\r')}"`
  const words = [...options].map(([name, value]) => ` ${quoted(name)}=${quoted(value)}`)
  return `${loginModule} required${words.join('')};`
}

/** Reads an entry up to its semicolon, and removes its tokens. */
function readEntry(tokens: Token[]): JaasEntry {
  const loginModule = textOf(tokens.shift())
  if (tokens.length === 0) {
    throw new JaasError('Login module control flag not specified in JAAS config', flagExpected)
  }
  const flag = textOf(tokens.shift())
  if (flag === null) {
    throw new JaasError(
      'Login module control flag is not available in the JAAS config',
      flagExpected,
    )
  }
  if (!flags.includes(flag.toUpperCase())) {
    throw new JaasError('Invalid login module control flag in JAAS config', flagExpected)
  }
  const options = new Map<string, string>()
  for (;;) {
    const token = tokens.shift()
    if (token === undefined) {
      throw new JaasError(
        'JAAS config entry not terminated by semi-colon',
        'there is no semicolon after the options',
      )
    }
    if (isMark(token, ';')) break
    const name = String(textOf(token))
    const value = isMark(tokens.shift(), '=') ? textOf(tokens.shift()) : null
    if (value === null) {
      const key = isKnownOption(name) ? `key '${name}'` : describeOption(name, [...options.keys()])
      throw new JaasError(
        `Value not specified for ${key} in JAAS config`,
        'options must have the form NAME="VALUE"',
      )
    }
    options.set(name, value)
  }
  return { loginModule: String(loginModule), options }
}

const flagExpected = 'the login module is not followed by "required"'

const textOf = (token: Token | undefined): string | null =>
  token?.kind === 'word' ? token.text : null

const isMark = (token: Token | undefined, text: string): boolean =>
  token?.kind === 'mark' && token.text === text
