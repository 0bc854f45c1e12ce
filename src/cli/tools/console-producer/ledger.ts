/** What has become of each record of a write. Every closing line of a producer is made from this. */
import { exactText, joinWords, plural } from '../../../base/format.ts'
import type {
  Delivery,
  RecordFate,
  RecordRange,
  Unconfirmed,
} from '../../../client/producer/settings.ts'
import { keyOf } from '../../../client/topic-partition.ts'

export type Counts = Readonly<Record<RecordFate, number>>

interface Loss {
  readonly fate: RecordFate
  readonly count: number
  /** Absent for a line that the producer never got. */
  readonly ranges?: readonly RecordRange[]
}

export class WriteLedger {
  /** Whether the user has been told of trouble with the cluster, and may take the write for lost. */
  hasWarned = false
  /** Called for each acknowledged batch. */
  onAcknowledged = (_delivery: Delivery): void => {}
  readonly #topic: string
  readonly #listUnconfirmed: () => readonly Unconfirmed[]
  readonly #settled = { acknowledged: 0, refused: 0, unknown: 0, 'not sent': 0 }
  #lastDelivery: Delivery | null = null
  /** The number of records before the first one that failed. */
  #intactCount = Number.POSITIVE_INFINITY
  /** The number of records up to the last one that was stored, or may have been. */
  #reachedCount = 0

  /** `listUnconfirmed` returns the batches that the producer still has. */
  constructor(topic: string, listUnconfirmed: () => readonly Unconfirmed[]) {
    this.#topic = topic
    this.#listUnconfirmed = listUnconfirmed
  }

  noteDelivery(delivery: Delivery): void {
    this.#settled[delivery.fate] += delivery.count
    this.#lastDelivery = delivery
    this.#reachedCount = Math.max(this.#reachedCount, delivery.highestNumber + 1)
    if (delivery.fate === 'acknowledged') this.onAcknowledged(delivery)
  }

  noteFailure({ fate, count, ranges = [] }: Loss): void {
    this.#settled[fate] += count
    for (const { first, count } of ranges) {
      this.#intactCount = Math.min(this.#intactCount, first)
      if (fate === 'unknown') this.#reachedCount = Math.max(this.#reachedCount, first + count)
    }
  }

  /**
   * Says where to resume, once the producer has no records left. It leaves out what the counts say
   * already, and is null if that is everything.
   */
  describeResumption(): string | null {
    const [intact, reached] = [this.#intactCount, this.#reachedCount]
    const total = sumCounts(this.#settled)
    if (intact >= total || reached === 0) return null
    if (intact === 0) return reached < total ? `Nothing after record ${reached} was stored.` : null
    const stored = `Everything up to record ${intact} was stored`
    if (reached === total) return `${stored}.`
    return `${stored}, and nothing after ${reached === intact ? 'it' : `record ${reached}`}.`
  }

  get hasDelivered(): boolean {
    return this.#lastDelivery !== null
  }

  /** The counts if the process ended now. They leave out input that the producer hasn't got. */
  get counts(): Counts {
    const counts = { ...this.#settled }
    for (const { fate, count } of this.#listUnconfirmed()) counts[fate] += count
    return counts
  }

  /** `how` describes the reading of the input, for a write whose records were all acknowledged. */
  describe(how = ''): string {
    const { counts } = this
    const last = this.#lastDelivery
    const isSingle = last !== null && counts.acknowledged === 1 && sumCounts(counts) === 1
    return describeCounts(counts, isSingle ? describePlace(last) : this.#topic, how)
  }
}

export const sumCounts = (counts: Counts): number =>
  counts.acknowledged + counts.refused + counts.unknown + counts['not sent']

/** With acks=0, no broker reports the offset. */
const describePlace = (delivery: Delivery): string =>
  `${keyOf(delivery)}${delivery.baseOffset < 0n ? '' : ` at offset ${delivery.baseOffset}`}`

/** While a record is unknown, the sentence gives no exact number of written ones. */
function describeCounts(counts: Counts, place: string, how: string): string {
  const { acknowledged, refused, unknown, 'not sent': unsent } = counts
  const count = sumCounts(counts)
  if (count === unsent && how === '') return 'Nothing was sent.'
  const total = plural(count, 'record')
  const share = (part: number) => (part === count ? total : `${exactText(part)} of ${total}`)
  const were = (part: number) => `${exactText(part)} ${part === 1 ? 'was' : 'were'}`
  const target = `${place}${how && ` (${how})`}`
  const others = [
    ...(unknown > 0 && acknowledged > 0 ? [`${exactText(unknown)} more may have been stored`] : []),
    ...(refused > 0 ? [`${were(refused)} refused`] : []),
    ...(unsent > 0 ? [`${were(unsent)} not sent`] : []),
  ]
  const rest = others.length === 0 ? '.' : `; ${joinWords(others)}.`
  if (unknown === 0) return `Wrote ${share(acknowledged)} to ${target}${rest}`
  if (acknowledged > 0) return `Wrote at least ${share(acknowledged)} to ${target}${rest}`
  const none = count === 1 ? 'it was not' : 'none was'
  return `${share(unknown)} may have been stored in ${target}, but ${none} acknowledged${rest}`
}
