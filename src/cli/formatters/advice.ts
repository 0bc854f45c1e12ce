/** What `consume` and `find` say about records that they didn't print, or printed as bytes. */
import { type ConnectOptions, formatCommand } from '../../inspect/connect-options.ts'
import type { FilterOption } from '../../inspect/messages/filter-tally.ts'
import type { Occurrence } from '../options/options.ts'

export interface Advice {
  readonly reasons: readonly string[]
  /** The command that shows more. `words` leaves out `jackdaw` and the options for the cluster. */
  readonly next?: { readonly purpose: string; readonly words: readonly string[] }
}

/** The lines of a warning. The command has a line of its own, so that it's easy to copy. */
export function formatAdvice(
  { reasons, next }: Advice,
  target: ConnectOptions,
): [message: string, ...hints: string[]] {
  const [first, ...others] = reasons
  const command =
    next === undefined ? [] : [`${next.purpose}:`, `  ${formatCommand(next.words, target)}`]
  return [first!, ...others.map((reason) => `  ${reason}`), ...command]
}

/** The words for these options in a suggested command. A registry's password is never repeated. */
export function repeatOptions(options: readonly Occurrence[]): string[] {
  return options.flatMap(({ name, value }) => {
    if (value === undefined) return `--${name}`
    const shown = name === 'registry' ? value.replaceAll(/(?<=^|,|\/\/)[^/,]*@/g, '') : value
    return shown.startsWith('-') ? [`--${name}=${shown}`] : [`--${name}`, shown]
  })
}

export const formatFilters = (filters: readonly FilterOption[]): string[] =>
  repeatOptions(
    filters.flatMap(({ option, values }) => values.map((value) => ({ name: option, value }))),
  )
