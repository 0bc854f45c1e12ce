import { refused } from '../../compat/tool-error.ts'
import type { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import { applies } from '../run/terminal-rules.ts'
import { shows } from './display.ts'

/**
 * The output format: the text of Kafka's tool for scripts, a table for people, or JSON for
 * programs.
 */
export type Form = 'plain' | 'table' | 'json'

const forms: readonly string[] = ['plain', 'table', 'json'] satisfies Form[]

/**
 * The format that --output names. Without it, a terminal gets a table, and everything else gets
 * Kafka's text.
 */
export function chosenForm(options: Options, machine: Machine): Form {
  const text = options.text('output')
  if (text === undefined) return applies('printTables', machine) ? 'table' : 'plain'
  if (!forms.includes(text)) {
    throw refused(`--output must be ${forms.join(', ')}, not "${text}"`)
  }
  return text as Form
}

/** Whether results are laid out for a person at a terminal. */
export const isScreen = (form: Form, machine: Machine): boolean =>
  form === 'table' && shows('layout', machine)
