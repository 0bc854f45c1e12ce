/** Sends dead letters back to their topics, each at most once. */

import { larger } from '../../base/bigint.ts'
import { joinSome, plural } from '../../base/format.ts'
import { UserError } from '../../base/user-error.ts'
import { zeroUuid } from '../../base/uuid.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { isDeleted, TopicDeleted } from '../../client/deleted-topic.ts'
import { offsetsIn } from '../../client/offset-ranges.ts'
import { isFenced } from '../../client/producer/transaction.ts'
import type { PartitionRange } from '../../client/read-range.ts'
import { orThrow } from '../../client/result.ts'
import { pause } from '../../host/clock.ts'
import type { Positions } from '../../inspect/messages/types.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import { redriveJournalTopic } from '../journal-topic.ts'
import type { Reporter } from '../reporter.ts'
import { encodeKey } from './current-values.ts'
import { EarlierSends } from './earlier-sends.ts'
import { hasJournal, prepareJournal, RedriveJournal } from './journal.ts'
import {
  chunkRecordsMax,
  findHiddenRanges,
  findRanges,
  formatPlace,
  type Letter,
  readLetters,
  viewLetter,
} from './letters.ts'
import { attachOriginals } from './originals.ts'
import { isDenied, isWriteDenied, refuseWrite, requiring } from './permission.ts'
import {
  findTargetName,
  type Refusal,
  type Route,
  Router,
  type Routing,
  type Shipment,
} from './router.ts'
import { Summary } from './summary.ts'
import { checkTargets, TopicRecreated } from './targets.ts'
import { type Receipt, RedriveWriter, transactionTimeoutMs } from './writer.ts'

export const defaultMaxAttempts = 3

/** A dead letter is selected if it meets all conditions. */
export type Selection = {
  readonly records?: Positions | undefined
  /** The topic in which `records` were chosen. */
  readonly topicId?: string | undefined
  /** A text in the exception's class or message, in any case. */
  readonly reason?: string | undefined
  /** The dead letter's timestamp, in milliseconds. `to` is exclusive. */
  readonly from?: number | undefined
  readonly to?: number | undefined
  /** Returns a refusal for a record that it can't check. */
  readonly matches?: ((record: RecordView) => Promise<boolean | Refusal>) | undefined
}

export type RedriveRequest = Routing &
  Selection & {
    readonly topic: string
    readonly isTransactional: boolean
    /** Records per second. */
    readonly rate?: number | undefined
  }

export type RedriveOptions = {
  /** Stops the run after the current transaction. */
  readonly signal?: AbortSignal | undefined
  readonly reporter?: Pick<Reporter, 'warn' | 'progress'>
  /** Called for each selected letter that was sent, now or earlier, or that was refused. */
  readonly onSettled?: (letter: Letter) => void
}

export type RedriveResult = {
  readonly summary: Summary
  /** Why the run is incomplete. The summary has the records that were sent. */
  readonly error: string | null
  /** Whether repeating the run wouldn't help. */
  readonly isPermanent: boolean
}

/** Brokers look for expired transactions only every ten seconds. */
const journalWaitMsMax = 3 * transactionTimeoutMs
/** A running redrive commits sooner than this. */
const journalBlockedMs = 2000
/** With a rate, a transaction has the records of this much time. */
const paceMs = 200

export function redrive(
  cluster: Cluster,
  request: RedriveRequest,
  options: RedriveOptions = {},
): Promise<RedriveResult> {
  return new Redrive(cluster, request, options).run()
}

class Redrive {
  readonly #cluster: Cluster
  readonly #request: RedriveRequest
  readonly #options: RedriveOptions
  readonly #summary = new Summary()
  readonly #router: Router
  readonly #writer: RedriveWriter | null
  readonly #chosen: ReadonlySet<string> | undefined
  /** Fixed at the start, because the topic grows if the consumer is still failing. */
  #ranges: readonly PartitionRange[] = []
  #topicId: string | null = null
  #lastHandled: Letter | undefined
  #journal!: RedriveJournal
  /** Null if the journal can't be read. */
  #earlierSends: EarlierSends | null = null
  /** When the rate allows the next transaction, on the monotonic clock. */
  #dueAt = 0

  constructor(cluster: Cluster, request: RedriveRequest, options: RedriveOptions) {
    this.#cluster = cluster
    this.#request = request
    this.#options = options
    this.#router = new Router(cluster, request, (target) => this.#collectKeys(target))
    const { topic, isDryRun, isTransactional, records } = request
    this.#writer = isDryRun ? null : new RedriveWriter(cluster, topic, isTransactional)
    this.#chosen = records && new Set(records.map(formatPlace))
  }

  async run(): Promise<RedriveResult> {
    const summary = this.#summary
    let endPersistence = () => {}
    try {
      await this.#prepare()
      if (this.#writer !== null) endPersistence = this.#cluster.outages.persist()
      const deleted: PartitionRange[] = []
      await readLetters(
        this.#cluster,
        this.#ranges,
        (letters) => this.#handle(letters),
        (part) => deleted.push(part),
      )
      const loss = this.#describeLoss(deleted)
      if (loss !== null && this.#isStopped)
        return { summary, error: `interrupted, and ${loss}`, isPermanent: false }
      return { summary, error: loss, isPermanent: loss !== null }
    } catch (error) {
      if (isFenced(error)) {
        const cause = `another redrive of ${this.#request.topic} has taken over`
        return { summary, error: `${cause}, or the transaction has timed out`, isPermanent: false }
      }
      if (
        error instanceof TopicDeleted &&
        error.topic === this.#request.topic &&
        this.#ranges.length > 0
      )
        return { summary, error: this.#describeDeletion(), isPermanent: true }
      const isForeseen = error instanceof KafkaError || error instanceof UserError
      if (!isForeseen || summary.total === 0) throw error
      const isPermanent =
        error instanceof KafkaError ? error.fate === 'final' : !(error instanceof TopicRecreated)
      return { summary, error: error.message, isPermanent }
    } finally {
      endPersistence()
      this.#options.reporter?.progress(null)
      await this.#writer?.close()
    }
  }

  /**
   * Describes the unsent letters that were deleted during the run, or returns null. A dry run sends
   * nothing, so it can't lose any. If letters were chosen, `sendBack` reports the missing ones.
   */
  #describeLoss(deleted: readonly PartitionRange[]): string | null {
    const { topic, isDryRun, records } = this.#request
    if (isDryRun || records !== undefined) return null
    let count = 0
    for (const { partition, start, end } of deleted)
      for (let offset = start; offset < end; offset++)
        if (!this.#journal.has({ partition, offset })) count++
    if (count === 0) return null
    const letters = `${plural(count, 'unsent dead letter')} ${count === 1 ? 'was' : 'were'}`
    return `up to ${letters} deleted from ${topic} during this run, before being read`
  }

  #describeDeletion(): string {
    const { topic } = this.#request
    const last = this.#lastHandled ?? { partition: -1, offset: 0n }
    const unread = this.#ranges.flatMap(({ partition, start, end }) => {
      const from = partition === last.partition ? larger(start, last.offset + 1n) : start
      return partition >= last.partition && from < end
        ? `${from} to ${end - 1n} of partition ${partition}`
        : []
    })
    const fate = this.#cluster.cache.idOf(topic) === null ? 'deleted' : 'recreated'
    return `${topic} was ${fate} while it was read, so offsets ${joinSome(unread)} were left out`
  }

  async #prepare(): Promise<void> {
    const cluster = this.#cluster
    const { topic, records } = this.#request
    const { reporter } = this.#options
    await this.#warnOfHiddenLetters()
    this.#ranges = await requiring(
      `READ on ${topic}`,
      findRanges(cluster, topic, records, this.#request.topicId),
    )
    const topicId = await this.#readTopicId()
    this.#topicId = topicId
    if (topicId === null) {
      reporter?.warn(
        `this cluster has no topic IDs, so if ${topic} was recreated, its new dead letters can ` +
          'be mistaken for ones that were sent back',
      )
    }
    this.#journal = new RedriveJournal(topic, topicId)
    if (await isWriteDenied(cluster, redriveJournalTopic)) {
      if (this.#writer !== null) throw refuseWrite(redriveJournalTopic)
      this.#summary.unwritable.add(redriveJournalTopic)
    }
    if (this.#writer !== null) {
      await prepareJournal(cluster)
      await this.#writer.fence()
    }
    try {
      if (this.#writer !== null || (await hasJournal(cluster))) await this.#loadJournal()
      this.#earlierSends = new EarlierSends(cluster, this.#request, this.#journal)
    } catch (error) {
      if (!isDenied(error) || this.#writer !== null) throw error
      reporter?.warn(
        `not authorized to read ${redriveJournalTopic}, so the counts include any dead letters ` +
          'that were sent back earlier',
      )
    }
  }

  async #warnOfHiddenLetters(): Promise<void> {
    const { topic } = this.#request
    const hidden = await requiring(`READ on ${topic}`, findHiddenRanges(this.#cluster, topic))
    if (hidden.length === 0) return
    this.#summary.heldBack = Number(offsetsIn(hidden))
    const places = hidden.map(({ partition, start }) => `${partition}:${start}`).join(', ')
    this.#options.reporter?.warn(
      `an open transaction in ${topic} (at ${places}) hides up to ` +
        `${plural(this.#summary.heldBack, 'dead letter')}, including any committed ones behind it`,
      'They are left out. Run the command again when the transaction has ended.',
    )
  }

  async #readTopicId(): Promise<string | null> {
    const { topic } = this.#request
    const described = describeTopics(this.#cluster, [topic]).then((all) => orThrow(all.get(topic)!))
    return (await requiring(`READ on ${topic}`, described)).topicId
  }

  async #loadJournal(): Promise<void> {
    const { isDryRun } = this.#request
    const { reporter } = this.#options
    const isComplete = await this.#journal.load(this.#cluster, (waitedMs) => {
      if (waitedMs > journalBlockedMs) reporter?.progress('Waiting for another redrive to commit')
      return !this.#isStopped && waitedMs < (isDryRun ? journalBlockedMs : journalWaitMsMax)
    })
    if (isComplete || this.#isStopped) return
    const problem = `a transaction in ${redriveJournalTopic} is still open`
    if (!isDryRun) throw new UserError(`${problem}\nTry again when it has ended.`)
    reporter?.warn(`${problem}, so more dead letters may have been sent back than is shown`)
  }

  async #handle(chunk: readonly Letter[]): Promise<boolean> {
    const summary = this.#summary
    const { rate, topic } = this.#request
    // These letters may have been fetched before their topic was deleted.
    if (await isDeleted(this.#cluster, { topic, topicId: this.#topicId ?? zeroUuid }))
      throw new TopicDeleted(topic)
    this.#lastHandled = chunk.at(-1)
    for (const letter of chunk) {
      if (!this.#isChosen(letter)) continue
      summary.total++
      if (letter.failure !== null) summary.frameworks.add(letter.failure.format.framework)
      if (!this.#journal.has(letter)) continue
      summary.addEarlier(letter)
      this.#options.onSettled?.(letter)
    }
    const letters = await this.#select(chunk, (letter, refusal) =>
      summary.add(letter, findTargetName(letter, this.#request), refusal),
    )
    const isPaced = rate !== undefined && this.#writer !== null
    const step = isPaced ? Math.ceil((rate * paceMs) / 1000) : chunkRecordsMax
    for (let start = 0; start < letters.length; start += step) {
      await this.#awaitTurn()
      if (this.#isStopped) return false
      const some = letters.slice(start, start + step)
      const startedAt = this.#clock.monotonic()
      const count = await this.#send(some)
      if (isPaced) this.#dueAt = startedAt + (count * 1000) / rate
      this.#showProgress(some.at(-1)!)
    }
    if (letters.length === 0) this.#showProgress(chunk.at(-1)!)
    return !this.#isStopped
  }

  async #send(letters: readonly Letter[]): Promise<number> {
    const summary = this.#summary
    const routes = await this.#router.route(letters)
    const routed = routes.filter(isShipment)
    const found = (await this.#earlierSends?.claim(routed)) ?? new Set<Shipment>()
    const shipments = routed.filter((shipment) => !found.has(shipment))
    let receipt: Receipt = { sent: shipments, unnoted: 0, aborted: 0, uncertain: 0, error: null }
    if (routed.length > 0 && this.#writer !== null) {
      await checkTargets(this.#cluster, [...new Set(shipments.map(({ target }) => target))])
      const sentEarlier = [...found].map(({ letter }) => letter)
      receipt = await this.#writer.commit(shipments, sentEarlier, this.#journal)
    }
    summary.sentEarlier += found.size
    summary.foundInTarget += found.size
    for (const count of ['unnoted', 'aborted', 'uncertain'] as const)
      summary[count] += receipt[count]
    const sent = new Set(receipt.sent)
    for (const [index, letter] of letters.entries()) {
      const route = routes[index]!
      const isUnsent = isShipment(route) && !sent.has(route)
      if (!isUnsent || found.has(route)) this.#options.onSettled?.(letter)
      if (isUnsent) continue
      summary.add(letter, findTargetName(letter, this.#request), route)
      if (isShipment(route) && letter.timestamp <= this.#journal.lostUntil) summary.maybeRepeated++
    }
    if (receipt.error !== null) throw receipt.error
    return shipments.length
  }

  /** The selected letters that haven't been sent back. */
  async #select(
    chunk: readonly Letter[],
    onRefused?: (letter: Letter, refusal: Refusal) => void,
  ): Promise<Letter[]> {
    const {
      from = Number.NEGATIVE_INFINITY,
      to = Number.POSITIVE_INFINITY,
      matches,
    } = this.#request
    const reason = this.#request.reason?.toLowerCase()
    const hasReason = ({ failure }: Letter) =>
      reason === undefined ||
      [failure, failure?.cause].some(
        (thrown) =>
          thrown && `${thrown.exception}: ${thrown.message}`.toLowerCase().includes(reason),
      )
    const candidates = chunk.filter(
      (letter) =>
        this.#isChosen(letter) &&
        !this.#journal.has(letter) &&
        letter.timestamp >= from &&
        letter.timestamp < to &&
        hasReason(letter),
    )
    const letters = await attachOriginals(this.#cluster, candidates)
    if (matches === undefined) return letters
    const selected: Letter[] = []
    for (const letter of letters) {
      const answer = await matches(viewLetter(letter))
      if (answer === true) selected.push(letter)
      else if (answer !== false) onRefused?.(letter, answer)
    }
    return selected
  }

  async #collectKeys(target: string): Promise<Set<string>> {
    this.#options.reporter?.progress(`Checking the keys of ${target}, which is compacted`)
    const keys = new Set<string>()
    await readLetters(this.#cluster, this.#ranges, async (chunk) => {
      const letters = chunk.filter((letter) => findTargetName(letter, this.#request) === target)
      for (const { key } of await this.#select(letters)) if (key !== null) keys.add(encodeKey(key))
      return true
    })
    return keys
  }

  /** Waits between transactions, never inside one. */
  async #awaitTurn(): Promise<void> {
    while (!this.#isStopped && this.#clock.monotonic() < this.#dueAt) {
      await pause(this.#clock, Math.min(paceMs, this.#dueAt - this.#clock.monotonic()))
    }
  }

  #showProgress({ partition, offset }: Letter): void {
    const read = this.#ranges
      .filter((range) => range.partition <= partition)
      .map((range) => (range.partition < partition ? range : { ...range, end: offset + 1n }))
    const percent = (100n * offsetsIn(read)) / offsetsIn(this.#ranges)
    const sent = [...this.#summary.sent.values()].reduce((sum, count) => sum + count, 0)
    const outcome = this.#writer === null ? '' : `, sent ${plural(sent, 'record')}`
    this.#options.reporter?.progress(`Read ${percent} % of ${this.#request.topic}${outcome}`)
  }

  #isChosen(letter: Letter): boolean {
    return this.#chosen?.has(formatPlace(letter)) ?? true
  }

  get #isStopped(): boolean {
    return this.#options.signal?.aborted === true
  }

  get #clock() {
    return this.#cluster.settings.host.clock
  }
}

const isShipment = (route: Route): route is Shipment =>
  typeof route === 'object' && 'record' in route
