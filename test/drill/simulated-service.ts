/** A small consume-transform-produce service, whose correct result is known by construction. */
import { type Baseline, learnBaseline } from '../../src/drill/judge/baseline.ts'
import {
  type Content,
  checkTopic,
  type Placed,
  type Recording,
  type Sent,
} from '../../src/drill/judge/recording.ts'
import { SeededRandom } from '../sim/random.ts'

export interface Order {
  readonly id: string
  readonly customer: string
  readonly amount: number
}

/** What a process knows besides the record. */
export interface Surroundings {
  readonly record: Sent
  readonly now: Date
  readonly uuid: string
  /** Starts at 1 in every process. */
  readonly counter: number
  /** Adds to a total that is lost in a crash. */
  add(name: string, amount: number): number
}

export interface Service {
  /** By default, the customer as the key and the order as JSON. */
  encode?(order: Order): Content
  /** By default, `ord-1` and so on. */
  makeId?(index: number): string
  process(order: Order, surroundings: Surroundings): readonly Content[]
  /** Lines that `--check` prints for these values. The service then writes no topic. */
  print?(values: readonly string[]): string[]
}

export const letterFormats = {
  copy: (record: Sent) => record,
  envelope: ({ key, value, offset, partition }: Sent) => ({
    key,
    value: JSON.stringify({ original: value, offset, partition, attempts: 3 }),
  }),
  base64: ({ value, offset }: Sent) => ({
    key: null,
    value: JSON.stringify({ payload: Buffer.from(value ?? '').toString('base64'), offset }),
  }),
} satisfies { [name: string]: (record: Sent) => Content }

export interface Script {
  /** The chance of a crash after each record. Uncommitted input is then processed again. */
  readonly crashes?: number
  /** The chance that a record goes to a dead-letter topic, or through a retry topic. */
  readonly deadLetters?: number
  readonly retries?: number
  readonly letterFormat?: keyof typeof letterFormats
  /** Whether a malformed record is sent, which the service dead-letters. */
  readonly hasBadRecord?: boolean
  readonly hasAudit?: boolean
  /**
   * Bugs, by input index. `swap` delays a record until the end, and `stall` stops its partition.
   */
  readonly drop?: number
  readonly swap?: number
  readonly stall?: number
  readonly duplicate?: number
}

const partitionCount = 3

export class Simulation {
  readonly orders: readonly Order[]
  readonly baseline: Baseline
  readonly #service: Service
  readonly #random: SeededRandom
  #timeMs = Date.UTC(2026, 11, 31, 23, 58)

  /** With `isRepeatable`, both baseline runs read the partitions in the same order. */
  constructor(
    service: Service,
    seed: number,
    { size = 60, hasAudit = false, isRepeatable = false },
  ) {
    const random = new SeededRandom(seed)
    this.#service = service
    this.#random = random
    this.orders = Array.from({ length: size }, (_, index) => ({
      id: service.makeId?.(index) ?? `ord-${index + 1}`,
      customer: `c${random.below(7)}`,
      amount: 5 * (1 + random.below(4)),
    }))
    const [first, second] = [seed, isRepeatable ? seed : seed + 1].map((order) =>
      this.#run({ hasAudit }, new SeededRandom(order + 1000)),
    )
    const learned = learnBaseline(first!, second!, [service.print ? checkTopic : 'invoices'])
    if ('difference' in learned) throw new Error(learned.difference)
    this.baseline = learned.baseline
  }

  /** A drill, on the day after the baseline. */
  run(script: Script): Recording {
    this.#timeMs += 24 * 3600_000
    return this.#run(script, this.#random)
  }

  #send(hasBadRecord: boolean): Sent[] {
    const { encode = (order) => ({ key: order.customer, value: JSON.stringify(order) }) } =
      this.#service
    const ends = new Array<number>(partitionCount).fill(0)
    return this.orders.flatMap((order, index) => {
      const content = encode(order)
      const partition = content.key === null ? index % partitionCount : hash(content.key)
      const place = () => ({ topic: 'orders', partition, offset: ends[partition]!++ })
      const bad = { key: content.key && 'c9', value: '{"jackdaw": "cut', index: -1 }
      const before = hasBadRecord && index === 20 ? [{ ...bad, ...place() }] : []
      return [...before, { ...content, ...place(), index }]
    })
  }

  #run(script: Script, random: SeededRandom): Recording {
    const service = this.#service
    const sent = this.#send(script.hasBadRecord ?? false)
    const logs = Array.from({ length: partitionCount }, (_, partition) =>
      sent.filter((record) => record.partition === partition),
    )
    const ends = logs.map(
      (log) => log.find(({ index }) => index === script.stall)?.offset ?? log.length,
    )
    const written: Placed[] = []
    const write = (topic: string, { key, value }: Content) => {
      const partition = key === null ? random.below(partitionCount) : hash(key)
      written.push({ topic, partition, offset: written.length, key, value })
    }
    let [counter, totals] = [0, new Map<string, number>()]
    const handle = (record: Sent) => {
      const outputs = service.process(this.orders[record.index]!, {
        record,
        now: new Date(++this.#timeMs),
        uuid: Buffer.from(this.#random.bytes(16)).toString('hex'),
        counter: ++counter,
        add: (name, amount) => totals.set(name, (totals.get(name) ?? 0) + amount).get(name)!,
      })
      for (const output of outputs) write('invoices', output)
    }
    const formatLetter = letterFormats[script.letterFormat ?? 'copy']
    const delayed: Sent[] = []
    let [positions, committed, exits] = [[0, 0, 0], [0, 0, 0], 0]
    for (;;) {
      const open = [0, 1, 2].filter((partition) => positions[partition]! < ends[partition]!)
      if (open.length === 0) break
      const partition = random.pick(open)
      const record = logs[partition]![positions[partition]!++]!
      if (script.hasAudit) write('audit', { key: record.key, value: `saw ${record.value}` })
      if (record.index < 0 || random.chance(script.deadLetters ?? 0)) {
        write('orders.dlq', formatLetter(record))
      } else if (random.chance(script.retries ?? 0)) {
        write('orders.retry', formatLetter(record))
        delayed.push(record)
      } else if (record.index === script.swap) delayed.push(record)
      else if (record.index !== script.drop) handle(record)
      if (record.index === script.duplicate) handle(record)
      if (random.chance(script.crashes ?? 0)) {
        // A rebalance replays one partition, and a crash all of them.
        if (random.chance(0.3)) positions[partition] = committed[partition]!
        else [positions, counter, totals, exits] = [[...committed], 0, new Map(), exits + 1]
      } else if (random.chance(0.2)) committed = [...positions]
    }
    for (const record of delayed) handle(record)

    const lines = service.print?.(
      written.filter(({ topic }) => topic === 'invoices').map(({ value }) => value!),
    )
    return {
      ...{ sent, exits, hasAllFetches: true, isInputOrdered: true, checkFailure: null },
      written: lines
        ? [...written.filter(({ topic }) => topic !== 'invoices'), ...printLines(lines)]
        : written.sort((a, b) => a.partition - b.partition),
      committed: new Map(ends.map((end, partition) => [`orders ${partition}`, end])),
      fetched: new Map(logs.map((log, partition) => [`orders ${partition}`, [[0, log.length]]])),
    }
  }
}

const hash = (key: string): number =>
  Buffer.from(key).reduce((sum, byte) => sum + byte, 0) % partitionCount

export const printLines = (lines: readonly string[]): Placed[] =>
  lines.map((value, offset) => ({ topic: checkTopic, partition: 0, offset, key: null, value }))
