import { bytesText, plural } from '../../base/format.ts'
import type { Machine } from '../run/machine.ts'
import { StatusLine } from './status-line.ts'

const everyMs = 250
const barWidth = 20

/** The expected total, if it is known. */
export type Total = { readonly records: number } | { readonly bytes: number } | null

/** A progress line on a terminal: records, bytes and rates, and a bar if the total is known. */
export class Progress {
  readonly #machine: Machine
  #total: Total
  readonly #startedAt: number
  #shownAt: number
  readonly #line: StatusLine
  records = 0
  bytes = 0

  constructor(machine: Machine, total: Total = null) {
    this.#machine = machine
    this.#line = new StatusLine(machine)
    this.#total = total
    this.#startedAt = machine.clock.monotonic()
    this.#shownAt = this.#startedAt
  }

  add(records: number, bytes: number): void {
    this.records += records
    this.bytes += bytes
    const now = this.#machine.clock.monotonic()
    if (now - this.#shownAt < everyMs) return
    this.#shownAt = now
    const seconds = (now - this.#startedAt) / 1000
    const rate = `${bytesText(Math.round(this.bytes / seconds))}/s, ${plural(Math.round(this.records / seconds), 'record')}/s`
    const line = `${this.#bar()}${plural(this.records, 'record')}  ${bytesText(this.bytes)}  ${rate}`
    this.#line.show(line)
  }

  forgetTotal(): void {
    this.#total = null
  }

  clear(): void {
    this.#line.clear()
  }

  #bar(): string {
    const total = this.#total
    if (total === null) return ''
    const share = 'bytes' in total ? this.bytes / total.bytes : this.records / total.records
    const done = Math.min(Math.max(share, 0), 1)
    const filled = Math.floor(done * barWidth)
    return `[${'#'.repeat(filled)}${'-'.repeat(barWidth - filled)}] ${Math.floor(done * 100)} %  `
  }
}
