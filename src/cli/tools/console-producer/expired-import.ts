/** Refuses records that retention could delete right after the write, or warns of them. */
import { durationText } from '../../../base/duration.ts'
import { momentText } from '../../../base/moment.ts'
import { findHome } from '../../../cluster/home.ts'
import { clusterHost } from '../../../cluster/system-host.ts'
import { isTemporaryCluster } from '../../../cluster/temporary-homes.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import {
  describeExpired,
  type Expiry,
  findExpired,
  secondsAdvice,
} from '../../../operations/expired-records.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import { rejectWithAdvice } from '../../../record-input/input-error.ts'
import type { Taken } from '../../../record-input/parts.ts'
import { isInSeconds } from '../../../record-json/own-json.ts'
import { type Presentation, suggest } from '../../run/invocation.ts'
import { follows } from '../../run/own-command-rules.ts'
import type { Job } from './open.ts'
import { createdPartitionsMax, type RecordCheck } from './preflight.ts'
import type { TopicRules } from './topic-rules.ts'

/** For an expired record that the checks have seen. `partition` is the highest named one, or −1. */
export async function refuseExpired(job: Job, expiry: Expiry, partition: number): Promise<void> {
  if (!refusesExpired(job)) return
  const { topic, exists, defaultPartitionCount } = await job.readRules()
  const needsMore = partition >= defaultPartitionCount && partition < createdPartitionsMax
  const partitions = needsMore ? ['--partitions', `${partition + 1}`] : []
  const creation = ['topics', '--create', '--topic', topic, ...partitions, '--config', keepAll]
  const problem = describeRefusal(expiry.index + 1, exists ? topic : 'a new topic', expiry)
  throw new ToolError(`${problem}. Nothing was sent.`, {
    hint: adviseRetry(job, expiry, exists ? keepAllIn(topic) : creation),
  })
}

/** Finds the first expired record among those that the checks haven't passed. */
export class ExpiryWatch {
  /** Whether an expired record has been sent, which makes the write fail. */
  hasFailed = false
  readonly #job: Job
  readonly #warn: Presentation['warn']
  readonly #passedCount: number
  /** Null until the first timestamp, unless the checks have read them. */
  #rules: TopicRules | null
  #recordCount = 0
  #isReported = false
  #reading: Promise<void> = Promise.resolve()

  constructor(job: Job, checked: RecordCheck | undefined, warn: Presentation['warn']) {
    this.#job = job
    this.#warn = warn
    this.#passedCount = checked?.expiry?.index ?? checked?.recordCount ?? 0
    this.#rules = checked?.topic ?? null
  }

  /** Call this for all records, in their order. A file ends before an expired one. */
  take(taken: Taken): Taken {
    const { count, timestamps } = taken.slices
    const before = this.#recordCount
    this.#recordCount += count
    const from = Math.max(this.#passedCount - before, 0)
    if (timestamps === undefined || this.#isReported) return taken
    const { plan, invocation, doubts } = this.#job
    const [times, now] = [timestamps.subarray(from, count), invocation.machine.clock.now()]
    if (this.#rules === null) {
      if (times.some((time) => time >= 0)) this.#reading = this.#checkLater(times.slice(), now)
      return taken
    }
    const expiry = findExpired(times, this.#rules.readConfig, now)
    if (expiry === null) return taken
    if (doubts.isFlowing() || !refusesExpired(this.#job)) {
      this.#report(expiry)
      return taken
    }
    const index = from + expiry.index
    const record = before + index + 1
    const problem = describeRefusal(record, plan.topic, expiry)
    const resumption = `Resume at record ${record}, so that no earlier one is stored twice.`
    const advice = `${adviseRetry(this.#job, expiry, keepAllIn(plan.topic))}\n${resumption}`
    const fault = rejectWithAdvice(`${problem}. Stopped before that record.`, advice)
    return { ...taken, slices: { ...taken.slices, count: index }, fault }
  }

  /** Wait for this before the cluster is closed. */
  finish(): Promise<void> {
    return this.#reading
  }

  /** The producer reports a lost broker itself. */
  async #checkLater(timestamps: Float64Array, now: number): Promise<void> {
    this.#rules = await this.#job.readRules().catch(ignoreKafkaError)
    const expiry = this.#rules && findExpired(timestamps, this.#rules.readConfig, now)
    if (expiry !== null && !this.#isReported) this.#report(expiry)
  }

  #report(expiry: Expiry): void {
    const job = this.#job
    this.#isReported = true
    this.hasFailed = refusesExpired(job)
    if (!this.hasFailed && job.doubts.find('seconds') !== undefined) return
    const { plan, invocation } = job
    const problem = describeExpired(plan.topic, expiry)
    const command = `  ${suggest(keepAllIn(plan.topic), invocation)}`
    const outcome = this.hasFailed ? ['The command goes on, and will exit with 1.'] : []
    const others = [...(this.hasFailed ? adviseCurrentTime(job) : []), ...adviseOwnJson(job)]
    if (isInSeconds(expiry.timestamp)) this.#warn(problem, secondsAdvice, ...outcome)
    else this.#warn(`${problem}. To keep them, run:`, command, ...others, ...outcome)
  }
}

const describeRefusal = (record: number, topic: string, expiry: Expiry): string =>
  `record ${record} is from ${momentText(expiry.timestamp)}, but ${topic} deletes records after ${durationText(expiry.retentionMs)} (retention.ms), so it could vanish within minutes`

const keepAll = 'retention.ms=-1'
const keepAllIn = (topic: string) => [
  'configs',
  '--alter',
  '--topic',
  topic,
  '--add-config',
  keepAll,
]

/** Keeping records from 1970 forever would be the wrong fix for timestamps in seconds. */
function adviseRetry(job: Job, { timestamp }: Expiry, command: string[]): string {
  if (isInSeconds(timestamp)) return secondsAdvice
  const keep = `To keep the records, run "${suggest(command, job.invocation)}" first.`
  return [keep, ...adviseCurrentTime(job), ...adviseOwnJson(job)].join('\n')
}

/** This needs no permission to change the topic. */
const adviseCurrentTime = ({ reading }: Job): string[] => [
  'To give them the current time instead, pipe the input through jq 1.7 or later, which keeps long numbers exact:',
  `  jq -c '${reading.isArray ? '.[] | ' : ''}del(.${reading.meaning === 'kcat' ? 'ts' : 'timestamp'})'`,
]

const adviseOwnJson = ({ doubts }: Job): string[] => [doubts.find('own JSON')?.advice ?? []].flat()

/** Tests import their fixtures into a temporary cluster, which usually ends before they expire. */
function refusesExpired({ invocation: { target, machine }, wait }: Job): boolean {
  if (!follows('refuseExpired', machine)) return false
  const { clusterId, brokers } = wait.cluster.cache
  const homes = { selected: findHome(target.options.home, machine.env), env: machine.env }
  return !isTemporaryCluster(clusterHost, homes, { clusterId, nodes: [...brokers.values()] })
}
