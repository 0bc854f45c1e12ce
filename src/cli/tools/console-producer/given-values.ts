/** The values of `--value`, `--no-value`, `--file` and `jackdaw produce TOPIC VALUE`. */

import { orNull } from '../../../base/or-null.ts'
import { plainWord } from '../../../base/shell-word.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import { isFile, isNamedPipe, readSmallFile } from '../../../host/files.ts'
import { rejectLongInput } from '../../../record-input/limits.ts'
import type { Options } from '../../options/options.ts'
import { isForPerson } from '../../run/audience.ts'
import type { Invocation } from '../../run/invocation.ts'
import { follows } from '../../run/own-command-rules.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import { namesStdin, readerOptions } from './plan.ts'

export interface GivenValue {
  readonly bytes: Buffer | null
  /** The file that the bytes are from. */
  readonly path?: string
}

/** Null for `--file -`, whose value is standard input. */
export function listGivenValues(
  call: Omit<Invocation<ConsoleProducerOption>, 'tool' | 'target'>,
  findFileBytesMax: () => number,
): GivenValue[] | null {
  const { options, machine, presentation } = call
  const words = follows('takeValues', machine) ? options.operands : []
  const values = [...options.all('value'), ...words]
  const files = options.all('file')
  const isEmpty = options.has('no-value')
  if (isEmpty && values.length > 0) throw refused('--no-value cannot be used with a value')
  if (isEmpty && options.has('key-separator') && !options.has('key')) {
    throw refused(
      '--no-value writes one record and reads no input, so -K has nothing to split; to write a tombstone for each line such as "ann:", use -Z instead of --no-value',
    )
  }
  if (files.length > 0 && (isEmpty || values.length > 0)) {
    throw refused(`--file cannot be used with ${isEmpty ? '--no-value' : 'a value'}`)
  }
  const idle = ([...readerOptions, 'input-encoding'] as const).find((name) => options.has(name))
  if (idle !== undefined) throw refused(`--${idle} only applies to standard input`)
  const { warn } = presentation
  if (files.length > 0) {
    if (!['auto', 'file', undefined].includes(options.text('input'))) {
      throw refused(
        `--file writes a whole file as one record; with --input, use < ${plainWord(files[0]!)}`,
      )
    }
    if (namesStdin(call, files)) return null
    return files.map((path) => ({ path, bytes: readValueFile(path, findFileBytesMax()) }))
  }
  ensureInputFits(options, values)
  const pipe = words.find(isPipePath)
  if (pipe !== undefined) {
    throw new ToolError(`${plainWord(pipe)} is the path of a pipe or an open file, not a value`, {
      hint: 'To write its lines, pipe them in without this argument. Put --file before it to write them as one record, or --value to write the path itself.',
    })
  }
  if (words.length > 0 && words.every(isFile)) {
    const file = plainWord(words[0]!)
    const choices = `--file ${file} to write it as one record, < ${file} to write its lines, or --value ${file} to write its name`
    if (applies('refuseFileName', machine) || values.length > 1)
      throw new ToolError(`${file} is a file`, { hint: `Use ${choices}.` })
    warn(`writing the name of the file ${file}; use ${choices}`)
  }
  if (values.length > 1) {
    throw refused(
      `a record has one value, not ${values.length}; quote a value that contains spaces`,
    )
  }
  if (options.text('input') === 'values' && !isEmpty) {
    warn('the argument is one record; --input values only splits standard input')
  }
  if (words[0] === '-' && !machine.argv.includes('--')) {
    warn(
      'writing a dash, because standard input is not a pipe or a file; end the command with "-- -" to confirm that',
    )
  }
  if (values[0] === 'null' && isForPerson(machine)) {
    warn('the value is the string "null"; use --no-value to write a tombstone')
  }
  return [{ bytes: isEmpty ? null : Buffer.from(values[0]!) }]
}

/** For `<(…)`, bash passes `/dev/fd/N`, and zsh may pass `/proc/self/fd/N`. */
const isPipePath = (word: string): boolean =>
  /^\/(dev\/stdin|(dev|proc\/self)\/fd\/\d+)$/.test(word) ||
  orNull(() => isNamedPipe(word)) === true

/** Node.js decodes arguments as UTF-8, so other bytes are lost by now. */
export function checkArgumentText({
  options,
  machine,
  presentation,
}: Invocation<ConsoleProducerOption>): void {
  const stored = (['value', 'key', 'header', 'columns'] as const).flatMap((name) =>
    options.all(name),
  )
  if (![...stored, ...options.operands].some((text) => text.includes('\ufffd'))) return
  const problem = 'an argument contains U+FFFD, which replaces bytes that are not UTF-8'
  const advice =
    'Convert it to UTF-8. To write the exact bytes, use --file for a value, or pipe in a JSON record that has {"base64": "…"} as its key, value or header.'
  if (follows('refuseInvalidText', machine))
    throw new ToolError(`${problem}. Nothing was sent.`, { hint: advice })
  presentation.warn(problem, advice)
}

/** An argument is always one bare value, so `--input` mustn't promise anything else. */
function ensureInputFits(options: Options<ConsoleProducerOption>, values: readonly string[]): void {
  const format = options.text('input') ?? 'auto'
  const isSplit =
    format === 'plain' &&
    !options.has('key-separator') &&
    values.some((value) => /[\n\r]/.test(value))
  if (!isSplit && ['auto', 'plain', 'values', 'file'].includes(format)) return
  throw refused(
    `--input ${format} only applies to standard input; pipe the records in, or omit --input to write one value as it is`,
  )
}

function readValueFile(path: string, bytesMax: number): Buffer {
  let content: Buffer | null
  try {
    content = readSmallFile(path, bytesMax)
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    throw new ToolError(
      code === 'ENOENT' ? `there is no file ${path}` : `can't read ${path}: ${message}`,
      { cause },
    )
  }
  if (content === null)
    throw rejectLongInput(
      `The file ${path}`,
      `To write its lines, use < ${plainWord(path)} instead of --file.`,
    )
  return content
}
