/** The second step of a producer: finds mistakes before a topic is created or a record is sent. */
import { isException } from '../../../compat/exceptions.ts'
import { LookAhead } from '../../../host/look-ahead.ts'
import { Interrupted } from '../../run/interruptible-input.ts'
import { suggest } from '../../run/invocation.ts'
import { rejectInput } from './input.ts'
import { isEmptyTopic } from './key-layout.ts'
import type { Job } from './open.ts'
import { checkHead, planPartitions, type Rules } from './preflight.ts'
import type { Source } from './source.ts'

export interface Checked {
  /** It starts over, whatever the checks have read. */
  readonly source: Source
  /** Whether the input names partitions, and the topic is known to have no records yet. */
  readonly isEmpty: boolean
  /** Set if the topic needs more partitions than a new one gets by default. */
  readonly createTopic: (() => Promise<void>) | undefined
}

export async function check(job: Job): Promise<Checked> {
  const { plan, invocation, producer, doubts, separator } = job
  const { topic, partition } = plan
  const { cluster } = producer
  const { warn } = invocation.presentation
  const { source, highestPartition } =
    plan.checksInput && !plan.isTyped
      ? await checkSource(job)
      : { source: job.source, highestPartition: -1 }
  const createTopic = await planPartitions({
    cluster,
    topic,
    warn,
    suggest: (words) => suggest(words, invocation),
    partition: partition ?? highestPartition,
    isOption: partition !== undefined,
    mayCreate: plan.mayCreatePartitions,
  })
  const isEmpty =
    partition === undefined && highestPartition >= 0 && (await isEmptyTopic(cluster, topic))
  doubts.settle()
  separator?.review(warn)
  return { source, isEmpty, createTopic }
}

/** Parses as much of the input as can be held back. */
async function checkSource(job: Job): Promise<{ source: Source; highestPartition: number }> {
  const { plan, invocation, source, producer } = job
  const { clock } = invocation.machine
  const parts = source.makeParts()
  if ('isLate' in parts) return { source, highestPartition: -1 }
  let { input, head } = source
  if (head === undefined) {
    const ahead = new LookAhead(input, clock)
    head = await ahead.hold({ isHasty: plan.isSync })
    input = ahead
  }
  const { cause } = head
  if (cause !== undefined && !(cause instanceof Interrupted)) throw rejectInput(cause)
  const restarted = { ...source, input, head: undefined }
  // An empty input needs no broker.
  if (head.chunks.length === 0) return { source: restarted, highestPartition: -1 }
  const rules: Rules = {
    limits: producer.settings,
    topic: await job.readRules(),
    now: clock.now(),
    suggest: (words) => suggest(words, invocation),
  }
  // If the whole input is known, a record that is too large is reported with its size.
  const cutter = source.makeCutter(head.isComplete ? undefined : rules.limits.maxRequestSize)
  try {
    return { source: restarted, highestPartition: checkHead(head, cutter, parts, rules) }
  } catch (error) {
    throw isException(error) ? rejectInput(error, job.opened.fallback) : error
  }
}
