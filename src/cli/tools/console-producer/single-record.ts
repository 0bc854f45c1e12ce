/** Produces one record from the command line instead of records from standard input. */
import type { Input } from '../../../host/stdio.ts'
import { refused } from '../../errors/tool-error.ts'
import type { Options } from '../../options/options.ts'
import { commandName, isForPerson, type Machine } from '../../run/machine.ts'

/**
 * The record as a line of JSON. Null if the command line has none. Its value is in `--value`, or in
 * the word after the topic of `jackdaw produce TOPIC`.
 */
export function singleRecord(options: Options, machine: Machine): string | null {
  const words = machine.verb === undefined ? [] : options.operands
  const values = [...options.all('value'), ...words]
  const isEmpty = options.has('no-value')
  const lonely = ['key', 'header'].find((name) => options.has(name))
  if (values.length === 0 && !isEmpty) {
    if (lonely === undefined) return null
    throw refused(
      `--${lonely} requires --value TEXT or --no-value; records from standard input have ` +
        'their own keys and headers',
    )
  }
  if (isEmpty && values.length > 0) throw refused('--no-value cannot be used with a value')
  if (values.length > 1) {
    throw refused(
      `a record has one value, not ${values.length}; quote a value that contains spaces`,
    )
  }
  if (values[0] === 'null' && isForPerson(machine)) {
    const name = commandName('console-producer', machine)
    machine.stderr.write(
      `${name}: the value is the string "null"; use --no-value to write a tombstone\n`,
    )
  }
  return JSON.stringify({
    key: options.text('key') ?? null,
    value: values[0] ?? null,
    headers: options.all('header').map(headerOf),
  })
}

function headerOf(text: string): { key: string; value: string } {
  const equals = text.indexOf('=')
  if (equals < 0) throw refused(`--header must be NAME=VALUE, not "${text}"`)
  return { key: text.slice(0, equals), value: text.slice(equals + 1) }
}

/** Replaces standard input by a text. */
export function inputOfText(text: string): Input {
  return {
    isTerminal: false,
    start({ chunk, end }) {
      chunk(Buffer.from(text))
      end()
    },
    pause() {},
    resume() {},
  }
}
