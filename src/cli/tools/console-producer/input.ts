import { textInput } from '../../../host/decoded-input.ts'
import type { Input } from '../../../host/stdio.ts'
import { refused } from '../../errors/tool-error.ts'
import type { Options } from '../../options/options.ts'
import { commandName, type Machine } from '../../run/machine.ts'
import { JsonCutter } from './reader/json-cutter.ts'
import { LineCutter } from './reader/line-cutter.ts'
import type { Cutter } from './reader/parts.ts'

const known = 'utf-8, utf-16le, utf-16be, latin1, windows-1252 and others by their names, or bytes'

/** Decodes standard input, and chooses how to split it into records. */
export function inputOf(
  options: Options,
  machine: Machine,
  {
    isJson,
    isKafkas,
    tool,
    onUtf16,
  }: {
    isJson: boolean
    isKafkas: boolean
    /** The name of this tool. */
    tool: string
    /** Called if the input is UTF-16. Its size then differs from that of the text. */
    onUtf16: () => void
  },
): { input: Input; cutter: Cutter } {
  const encoding = options.text('input-encoding')
  const warn = (text: string) => {
    const name = commandName(tool, machine)
    machine.stderr.write(`${name}: ${text}\n`)
  }
  if (/^utf-?16$/i.test(encoding ?? '')) {
    throw refused('utf-16 does not define the byte order: use utf-16le (Windows) or utf-16be')
  }
  const input = textInput(machine.stdin, {
    encoding,
    onUtf16() {
      onUtf16()
      warn(
        'reading the input as UTF-16, because it starts with a byte-order mark (use ' +
          '--input-encoding bytes to keep the bytes unchanged)',
      )
    },
  })
  if (input === null) throw refused(`--input-encoding must be ${known}, not "${encoding}"`)
  if (isJson) return { input, cutter: new JsonCutter() }
  if (encoding === 'bytes') return { input, cutter: new LineCutter({ replaces: false }) }
  const onReplaced = (line: number) =>
    warn(
      `line ${line} is not UTF-8, so invalid bytes become U+FFFD (--input-encoding sets the encoding: latin1, windows-1252, bytes)`,
    )
  // Kafka's tool replaces invalid UTF-8 without a message.
  return { input, cutter: new LineCutter(isKafkas ? {} : { onReplaced }) }
}
