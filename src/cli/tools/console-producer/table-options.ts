/** `--delimiter`, `--columns` and `--skip-lines`. */
import { plainWord } from '../../../base/shell-word.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import {
  expandEscapes,
  type InputFormat,
  type TableOptions,
} from '../../../record-input/options.ts'
import type { Options } from '../../options/options.ts'
import type { ConsoleProducerOption } from './declaration.ts'

export function parseTableOptions(
  options: Options<ConsoleProducerOption>,
  format: InputFormat,
): TableOptions {
  const names = ['delimiter', 'columns', 'skip-lines'] as const
  const [delimiter, columns, skipLines] = names.map((name) => options.text(name))
  const given = names.find((name) => options.has(name))
  if (given !== undefined && format !== 'csv' && format !== 'tsv') {
    const message = `--${given} requires --input csv or tsv`
    if (given !== 'delimiter') throw refused(message)
    throw new ToolError(message, {
      hint: `--delimiter separates columns. To split each line into a key and a value, use -K ${plainWord(delimiter!)}. Records are always separated by line breaks, unless --file writes a file as one record.`,
    })
  }
  if (skipLines !== undefined && !/^\d{1,9}$/.test(skipLines))
    throw refused(`--skip-lines must be a number of lines, not "${skipLines}"`)
  return {
    delimiter: delimiter === undefined ? undefined : parseDelimiter(delimiter),
    columns: columns === undefined ? undefined : parseColumns(columns),
    skipLines: skipLines === undefined ? undefined : Number(skipLines),
  }
}

function parseDelimiter(text: string): string {
  const delimiter = /^tab$/i.test(text) ? '\t' : expandEscapes(text)
  if (/^[^"\n\r\ufeff]+$/.test(delimiter)) return delimiter
  throw refused(`--delimiter must be text without quotes or line breaks, such as ';' or '\\t'`)
}

/** The names are a row of CSV, so one that has a comma or outer spaces is in quotes. */
function parseColumns(text: string): string[] {
  const cells = [...`,${text}`.matchAll(/,\s*(?:"((?:[^"]|"")*)"\s*(?=,|$)|([^,]*))/gy)]
  const names = cells.map(([, quoted, bare]) => quoted?.replaceAll('""', '"') ?? bare!.trim())
  if (cells.some(([, , bare]) => bare === ''))
    throw refused(`--columns must be names with commas between them, not "${text}"`)
  const twice = names.find((name, index) => names.indexOf(name) < index)
  if (twice !== undefined) throw refused(`--columns has the name "${twice}" twice`)
  return names
}
