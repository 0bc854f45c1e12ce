import { parseMoment } from '../../../base/moment.ts'
import { refused } from '../../../compat/tool-error.ts'
import type { Slice } from '../../../operations/copy/plan.ts'
import { momentOf } from '../../time/moment.ts'

export type SliceOptions = {
  readonly last?: string
  readonly from?: string
  readonly to?: string
}

/** The part of the topic that the options select. Without options, the whole topic. */
export function sliceOf({ last, from, to }: SliceOptions, now: number): Slice {
  if (last === undefined) return { from: boundary('from', from, now), to: boundary('to', to, now) }
  const other = from === undefined ? to : from
  if (other !== undefined) throw refused('--last cannot be used with --from or --to')
  if (/^\d{1,9}$/.test(last)) return { last: Number(last) }
  const moment = parseMoment(last, now)
  if (moment !== null) return { from: moment }
  throw refused(`--last must be a duration (10m, 2h30m, 1d) or a number of records, not "${last}"`)
}

const boundary = (name: string, text: string | undefined, now: number): number | undefined =>
  text === undefined ? undefined : momentOf(text, name, now)
