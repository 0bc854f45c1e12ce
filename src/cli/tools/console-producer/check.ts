/** The second step of a producer: finds mistakes before a topic is created or a record is sent. */
import { isException } from '../../../compat/exceptions.ts'
import { heldBytesMax, LookAhead } from '../../../host/look-ahead.ts'
import { Interrupted } from '../../run/interruptible-input.ts'
import { suggest } from '../../run/invocation.ts'
import { rejectInput } from './doubts.ts'
import { CheckedHead, pacedHeadBytes } from './head.ts'
import { isEmptyTopic } from './key-layout.ts'
import type { Job } from './open.ts'
import { planPartitions, RecordCheck } from './preflight.ts'
import type { Source } from './source.ts'

export interface Checked {
  /** It still has all records, whatever the checks have read. */
  readonly source: Source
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
  const { source, highestPartition } =
    plan.checksInput && !plan.isTyped
      ? await checkSource(job)
      : { source: job.source, highestPartition: -1 }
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
  doubts.settle()
  source.review?.()
  return { source, isEmpty, createTopic, planCreation }
}

/** Parses as much of the input as can be held back. */
async function checkSource(job: Job): Promise<{ source: Source; highestPartition: number }> {
  const { plan, invocation, source, producer, doubts } = job
  const { input, cutter, parts, held } = source
  const unchecked = { source, highestPartition: -1 }
  if ('isLate' in parts) return unchecked
  const createCheck = async () =>
    new RecordCheck({
      limits: producer.settings,
      topic: await job.readRules(),
      now: invocation.machine.clock.now(),
      suggest: (words) => suggest(words, invocation),
    })
  if (!(input instanceof LookAhead)) {
    if (!held?.length) return unchecked
    const check = await createCheck()
    for (const group of held) check.take(group.take(0, group.count))
    return { source, highestPartition: check.highestPartition }
  }
  if (!input.hasBytes) ensureReadable(await input.hold(0))
  // An empty input needs no broker.
  if (!input.hasBytes) return unchecked
  const check = await createCheck()
  const head = new CheckedHead({ cutter, parts, readAt: job.readAt }, (taken) => check.take(taken))
  try {
    const end = await input.handOver(limitHead(plan), (chunk) => head.push(chunk))
    ensureReadable(end)
    // If the whole input is known, a record that is too large is reported with its size.
    if (end.isComplete) head.finish()
    else cutter.ensureFits(producer.settings.maxRequestSize)
  } catch (error) {
    throw isException(error) ? doubts.reject(error) : error
  }
  input.putBack(head.chunks)
  const { highestPartition } = check
  return { source: { ...source, cutter: head.createCutter(), held: head.groups }, highestPartition }
}

function limitHead({ isSync, rate }: Job['plan']): number {
  if (isSync) return 0
  return rate === undefined ? heldBytesMax : pacedHeadBytes
}

function ensureReadable({ cause }: { cause?: Error | undefined }): void {
  if (cause !== undefined && !(cause instanceof Interrupted)) throw rejectInput(cause)
}
