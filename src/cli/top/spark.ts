/** Small lines and bars in one row of text. */
import { heights } from '../../base/format.ts'
import { stepsMax } from '../../inspect/watch/series.ts'

const blocks = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█']
/** For terminals that only support ASCII. */
const signs = ['_', '.', ':', '-', '=', '+', '*', '#']

export function sparkline(
  values: readonly (number | null)[],
  { width, isUnicode }: { width: number; isUnicode: boolean },
): string {
  const levels = isUnicode ? blocks : signs
  return heights(values, { width, valuesMax: stepsMax })
    .map((height) => (height === null ? ' ' : levels[Math.round(height * (levels.length - 1))]!))
    .join('')
}

const eighths = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉']

/** A bar for `share` of the width, from 0 to 1. */
export function bar(
  share: number,
  { width, isUnicode }: { width: number; isUnicode: boolean },
): string {
  if (!isUnicode) return '#'.repeat(Math.round(share * width))
  const length = Math.round(share * width * 8)
  return '█'.repeat(Math.floor(length / 8)) + eighths[length % 8]!
}
