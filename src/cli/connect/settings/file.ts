import { decodeProperties, parsePropertiesFile } from '../../../base/properties.ts'
import { findSwallowedSecret } from '../../../base/secret-settings.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { illegalArgument, isException, javaError, noSuchFile } from '../../../compat/exceptions.ts'
import type { ToolError } from '../../../compat/tool-error.ts'
import { isNamedPipe, readBinaryFile, readTextFile } from '../../../host/files.ts'
import { librdkafkaMarks, translateLibrdkafkaSettings } from './librdkafka-settings.ts'

/** A pipe such as `<(…)` can be read only once, but the registry's client needs the file too. */
const piped = new Map<string, Uint8Array>()

/**
 * Reads a client's settings from a file that the command line names: a .properties file, or one of
 * kcat's, in which a backslash only escapes `=` and `:`. Throws Java's exception if it cannot be
 * read.
 */
export const readProperties = (path: string): Map<string, string> =>
  translateLibrdkafkaSettings(readSettings(path, parseEitherFormat))

function parseEitherFormat(text: string, path: string): Map<string, string> {
  const lines = text.split('\n').flatMap((line) => {
    // Dropping a line with one of Java's other separators could turn TLS off.
    const [, name, value] =
      /^([\w.-]+)(?:\s*:\s*|\s+(?![\s=]))(.*)$/.exec(line.trim()) ??
      /^([^#=]+?)(?:\s+=\s*|=)(.*)$/.exec(line.trim()) ??
      []
    return name === undefined ? [] : [[name, value!.replace(/\\+([:=])/g, '$1')] as const]
  })
  const has = (names: RegExp) => lines.some(([name]) => names.test(name))
  const isLiteral = has(librdkafkaMarks) && !has(/^(sasl\.jaas\.config|ssl\.truststore\.)/)
  if (isLiteral) return new Map(lines)
  const settings = parsePropertiesFile(text, path)
  const [name, secret] = findSwallowedSecret(text, settings) ?? []
  if (name === undefined) return settings
  throw new SyntaxError(
    `${path}: the line of ${secret} is part of ${name}; remove the \\ that ends the line before it`,
  )
}

/** `metadata.broker.list` is librdkafka's alias for `bootstrap.servers`. */
export const findBootstrapServers = (settings: ReadonlyMap<string, string>): string | undefined =>
  settings.get('bootstrap.servers') ?? settings.get('metadata.broker.list')

/** Reads a file in Java's format, whatever its names are. */
export const readJavaProperties = (path: string): Map<string, string> =>
  readSettings(path, parsePropertiesFile)

function readSettings(path: string, parse: typeof parsePropertiesFile): Map<string, string> {
  const bytes = piped.get(path) ?? readNamed(path, readBinaryFile)
  if (/^\/(dev\/(fd\/|stdin)|proc\/)/.test(path) || isNamedPipe(path)) piped.set(path, bytes)
  try {
    return parse(decodeProperties(bytes, path), path)
  } catch (error) {
    const { cause } = error as Error
    const message = terminalText((error as Error).message)
    // A script gets Java's text, which doesn't name the file.
    throw illegalArgument(cause instanceof Error ? cause.message : message, message)
  }
}

/**
 * Reads a text file that the user named. `unreadable` creates the tool's error for a file that
 * cannot be read. A file that is not text has its own error.
 */
export function readNamedFile(path: string, unreadable: () => Error): string {
  try {
    return readTextFile(path)
  } catch (cause) {
    throw cause instanceof SyntaxError ? illegalArgument(cause.message) : unreadable()
  }
}

/** Reads and parses such a file. Errors for a person name the file. */
export function parseNamedFile<T>(
  path: string,
  {
    parse,
    unreadable,
    onRead,
  }: {
    parse: (text: string) => T
    unreadable: () => Error
    /** Called before the text is parsed. */
    onRead?: (() => void) | undefined
  },
): T {
  const text = readNamedFile(path, unreadable)
  onRead?.()
  try {
    return parse(text)
  } catch (error) {
    throw isException(error) ? error.inFile(path) : error
  }
}

/** The exception of most tools for a file that cannot be read. */
export function unreadableFile(path: string): ToolError {
  return javaError('java.io.IOException', `Unable to read file ${path}`)
}

/** Calls `read`, and turns a system error into Java's exception. */
export function readNamed<T>(path: string, read: (path: string) => T): T {
  try {
    // Java takes an empty path as the current directory.
    return read(path === '' ? '.' : path)
  } catch (cause) {
    throw fileError(path, cause)
  }
}

function fileError(path: string, cause: unknown): ToolError {
  switch ((cause as { code?: string }).code) {
    case 'ENOENT':
    case 'ENOTDIR':
      return noSuchFile(path)
    case 'EACCES':
    case 'EPERM':
      return javaError('java.nio.file.AccessDeniedException', path, {
        sentence: `no permission to read ${path}`,
      })
    case 'EISDIR':
      return javaError('java.io.IOException', 'Is a directory')
    default:
      return javaError('java.io.IOException', String((cause as Error).message))
  }
}

/** Parses `--command-property name=value`. The value is empty if there is no `=`. */
export function parsePairs(texts: readonly string[]): Map<string, string> {
  return new Map(
    texts.map((text) => {
      const equals = text.indexOf('=')
      return equals < 0 ? [text, ''] : [text.slice(0, equals), text.slice(equals + 1)]
    }),
  )
}
