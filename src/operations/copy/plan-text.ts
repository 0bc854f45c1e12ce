/** Describes the plan of `jackdaw copy`. */
import { bytesText, logTime, plural } from '../../base/format.ts'
import type { Plan } from './plan.ts'

/** `up to 1,234 records in 2 of 3 partitions, about 3.4 MiB, since 2026-11-25 09:00:00`. */
export function planText(
  { ranges, offsets, bytes, firstTime }: Plan,
  { partitions, isContinued }: { partitions: number; isContinued: boolean },
): string {
  const noun = isContinued ? 'new record' : 'record'
  if (ranges.length === 0) return `there are no ${noun}s to copy`
  const used = new Set(ranges.map(({ partition }) => partition)).size
  const some = used === partitions ? '' : `${used} of `
  return [
    `up to ${plural(offsets, noun)} in ${some}${plural(partitions, 'partition')}`,
    ...(bytes === null ? [] : [`about ${bytesText(bytes)}`]),
    ...(firstTime === null ? [] : [`since ${logTime(firstTime).slice(0, secondsEnd)}`]),
  ].join(', ')
}

const secondsEnd = 'YYYY-MM-DD HH:MM:SS'.length

export const configsText = (configs: Readonly<Record<string, string>>): string =>
  Object.entries(configs)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ')
