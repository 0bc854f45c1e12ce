import { refused } from '../../compat/tool-error.ts'

/** The values of `--partition`. Undefined without one. */
export function parsePartitions(lists: readonly string[]): number[] | undefined {
  if (lists.length === 0) return undefined
  const texts = lists.flatMap((list) => list.split(','))
  if (texts.every((text) => /^\s*\+?\d{1,9}\s*$/.test(text))) return [...new Set(texts.map(Number))]
  throw refused(`--partition must be a number or a list such as 0,1, not "${lists.join(',')}"`)
}
