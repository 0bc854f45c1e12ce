import { refused } from '../../compat/tool-error.ts'
import type { ToolOption } from '../option-names.ts'
import type { Options } from './options.ts'

const forms = {
  input: ['auto', 'plain', 'values', 'csv', 'tsv', 'jsonl', 'kcat', 'file'],
  output: ['plain', 'jsonl', 'objects', 'pretty'],
} as const

/**
 * The format in which records are read or printed. `json` means `jsonl`. The options of the reader
 * or formatter only work with `plain` and are refused with other formats.
 */
export function recordForm<O extends keyof typeof forms>(
  options: Options,
  option: O,
  others: readonly ToolOption[],
): (typeof forms)[O][number] {
  const text = options.text(option) ?? 'plain'
  const form = forms[option].find((each) => each === (text === 'json' ? 'jsonl' : text))
  if (form === undefined) {
    const names = forms[option].join(', ').replace(/, (\w+)$/, ' or $1')
    throw refused(`--${option} must be ${names}, not "${text}"`)
  }
  const other = others.find((each) => options.has(each))
  if (form === 'plain' || other === undefined) return form
  const does = option === 'input' ? 'reads' : 'prints'
  throw refused(`--${option} ${text} ${does} complete records; --${other} cannot be used with it`)
}
