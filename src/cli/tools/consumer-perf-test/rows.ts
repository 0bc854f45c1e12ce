import type { Form } from '../../output/form.ts'
import type { Machine } from '../../run/machine.ts'

/** The result of a period. */
export type Measured = {
  readonly bytes: number
  readonly records: number
  readonly elapsedMs: number
  /** The time that rebalances took. */
  readonly rebalanceMs: number
}

const titles =
  'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec'

export const summaryHeader = `start.time, end.time, ${titles}\n`
export const detailHeader = `time, threadId, ${titles}\n`

/** The columns after the times. The sums are those of `total`, the rates those of `part`. */
export function figures(total: Measured, part: Measured = total): string {
  const fetchMs = part.elapsedMs - part.rebalanceMs
  const totalMb = megabytes(total.bytes)
  return [
    four(totalMb),
    four(rate(megabytes(part.bytes), part.elapsedMs)),
    String(total.records),
    four(rate(part.records, part.elapsedMs)),
    String(Math.round(part.rebalanceMs)),
    String(Math.round(fetchMs)),
    four(rate(megabytes(part.bytes), fetchMs)),
    four(rate(part.records, fetchMs)),
  ].join(', ')
}

export const megabytes = (bytes: number): number => bytes / (1024 * 1024)
export const rate = (amount: number, ms: number): number => (amount * 1000) / ms

export function four(value: number): string {
  if (Number.isNaN(value)) return 'NaN'
  return Number.isFinite(value) ? value.toFixed(4) : 'Infinity'
}

/** Messages beside the summary go to stderr if a program reads the JSON on stdout. */
export function talkOf(form: Form, { stdout, stderr }: Machine): (text: string) => void {
  return (text) => (form === 'json' ? stderr : stdout).write(text)
}

export const timeoutWarning = (timeoutMs: number): string =>
  `WARNING: Exiting before consuming the expected number of records: timeout (${timeoutMs} ms) exceeded. You can use the --timeout option to increase the timeout.\n`
