/** The second step of a producer: finds mistakes before a topic is created or a record is sent. */
import { isException } from '../../../compat/exceptions.ts'
import { heldBytesMax, LookAhead } from '../../../host/look-ahead.ts'
import { Interrupted } from '../../run/interruptible-input.ts'
import { suggest } from '../../run/invocation.ts'
import { rejectInput } from './doubts.ts'
import { isEmptyTopic } from './empty-topic.ts'
import { CheckedHead } from './head.ts'
import type { Job } from './open.ts'
import { planPartitions, RecordCheck } from './preflight.ts'
import type { Source } from './source.ts'
import { CheckedTombstones, looksUpKeys } from './tombstone-keys.ts'

/** A slow write would hold a larger head in memory for hours. */
const pacedHeadBytes = 1024 * 1024

interface CheckedSource {
  /** It still has all records, whatever the checks have read. */
  readonly source: Source
  /** Whether they have read all of it. */
  readonly isWhole: boolean
  /** Absent if they have read nothing. */
  readonly records?: RecordCheck
  readonly head?: CheckedHead
  readonly tombstones: CheckedTombstones
}

export interface Checked extends CheckedSource {
  /** Whether the input names partitions, and the topic is known to have no records yet. */
  readonly isEmpty: boolean
  /** Set if the topic needs more partitions than a new one gets by default. */
  readonly createTopic: (() => Promise<void>) | undefined
  /** Decides on `createTopic` again. Throws if the command wouldn't create the topic. */
  readonly planCreation: (warn: (text: string) => void) => Promise<Checked['createTopic']>
}

export async function check(job: Job): Promise<Checked> {
  const { plan, invocation, wait, doubts } = job
  const { partition } = plan
  const checked = await checkSource(job)
  const { records } = checked
  const highestPartition = records?.highestPartition ?? -1
  doubts.settle()
  if (records?.expiry) {
    const { refuseExpired } = await import('./expired-import.ts')
    await refuseExpired(job, records.expiry, partition ?? highestPartition)
  }
  const planCreation: Checked['planCreation'] = (warn) =>
    planPartitions({
      wait,
      warn,
      suggest: (words) => suggest(words, invocation),
      partition: partition ?? highestPartition,
      isOption: partition !== undefined,
      mayCreate: plan.mayCreatePartitions,
    })
  const createTopic = await planCreation(invocation.presentation.warn)
  const isEmpty = partition === undefined && highestPartition >= 0 && (await isEmptyTopic(wait))
  checked.source.review?.()
  return { ...checked, isEmpty, createTopic, planCreation }
}

/** Parses as much of the input as can be held back, and all of a dump that can be read again. */
async function checkSource(job: Job): Promise<CheckedSource> {
  const { plan, invocation, source, producer, doubts, readAt, draft } = job
  const { input, cutter, parts } = source
  const tombstones = new CheckedTombstones()
  const unchecked = { source, isWhole: false, tombstones }
  if (!(input instanceof LookAhead) || plan.isTyped || 'isLate' in parts) return unchecked
  if (!input.hasBytes) ensureReadable(await input.hold(0))
  // An empty input needs no broker.
  if (!input.hasBytes) return unchecked
  const topic = await job.readRules()
  const records = new RecordCheck({
    limits: producer.settings,
    topic,
    clock: invocation.machine.clock,
    suggest: (words) => suggest(words, invocation),
  })
  const needsKeys = looksUpKeys(job) && topic.isCompacted !== false
  let hasRecord = false
  const isCheap = job.reading.meaning === 'value'
  const head = new CheckedHead({ cutter, parts, readAt, isCheap, draft }, (taken) => {
    hasRecord ||= taken.slices.count > 0
    records.take(taken)
    if (needsKeys) tombstones.take(taken)
  })
  const bytesMax = plan.input.hasSchema ? job.recordBytesMax : producer.settings.maxRequestSize
  const isPaced = plan.isSync || plan.rate !== undefined
  try {
    for (;;) {
      let end = await input.handOver(limitHead(plan), (chunk) => head.push(chunk))
      // A dump is ordered by partition, so its head doesn't show how many the topic needs.
      if (!end.isComplete && !isPaced && records.highestPartition >= 0 && head.stopHolding()) {
        end = await input.handOver(Infinity, (chunk) => {
          cutter.ensureFits(bytesMax)
          head.push(chunk)
        })
      }
      ensureReadable(end)
      // If the whole input is known, a record that is too large is reported with its size.
      if (end.isComplete) head.finish()
      else cutter.ensureFits(bytesMax)
      // A schema is only registered once a record has fitted it.
      if (hasRecord || !plan.input.hasSchema || end.isComplete || end.cause) break
      await input.hold(0)
    }
  } catch (error) {
    // A misread row rarely fits its schema, and only the refusal says why.
    if (plan.input.hasSchema && isException(error)) doubts.settle()
    throw isException(error) ? doubts.reject(error) : error
  }
  input.putBack(head.chunks)
  const rest = { ...source, cutter: head.createCutter(), held: head.groups }
  return { source: rest, isWhole: head.isFinished, records, head, tombstones }
}

function limitHead({ isSync, rate }: Job['plan']): number {
  if (isSync) return 0
  return rate === undefined ? heldBytesMax : pacedHeadBytes
}

function ensureReadable({ cause }: { cause?: Error | undefined }): void {
  if (cause !== undefined && !(cause instanceof Interrupted)) throw rejectInput(cause)
}
