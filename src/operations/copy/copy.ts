/**
 * Copies a topic or a whole cluster. It makes a plan, asks for confirmation, and then copies
 * schemas, topics, records, group offsets and settings, in that order.
 */

import { plural } from '../../base/format.ts'
import { inParallel } from '../../base/in-parallel.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { orThrow } from '../../client/result.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import type { Clock } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { SettingChange } from '../cluster-settings.ts'
import { journalConfigs, journalTopic } from '../journal-topic.ts'
import { copyGroups, readGroups } from './groups.ts'
import { Journal } from './journal.ts'
import { describeOverview, describePrepared, hasChanges, type Overview } from './overview.ts'
import { boundsOf, planOf, rangesOf, type Slice } from './plan.ts'
import { planText } from './plan-text.ts'
import { type Registries, withSchemaPlan } from './registries.ts'
import type { CopyReporter } from './reporter.ts'
import { planSettings } from './settings.ts'
import type { Side, Sides } from './sides.ts'
import { refusalOfTransactions, transactionalIdPrefix } from './step-writer.ts'
import { ensureTopic, prepareTarget } from './target-topic.ts'
import {
  allTopics,
  hasRecords,
  type Journals,
  linkOf,
  oneTopic,
  partitionsOf,
  planTopic,
  type TopicPlan,
} from './topics.ts'
import { type Interruption, type ReadyTopic, transfer } from './transfer.ts'

export type CopyOptions = {
  /** Keep the records, whatever their age. */
  readonly keep?: boolean
  /** Ignore what earlier copies have recorded in the journal. */
  readonly again?: boolean
  readonly groups?: boolean
  readonly acls?: boolean
  readonly quotas?: boolean
  readonly transactions?: boolean
  readonly dryRun?: boolean
  readonly yes?: boolean
}

export type CopyRequest = {
  /** The topic's names in the source and in the target. Null: all topics. */
  readonly one: { readonly topic: string; readonly name: string } | null
  /**
   * Whether one topic is copied into the local cluster, to try an application with it. A sample
   * needs no confirmation, and groups don't get their offsets by default.
   */
  readonly isSample: boolean
  readonly slice: Slice
  readonly options: CopyOptions
  /** Null if schemas aren't copied. */
  readonly registries: Registries | null
  readonly local: LocalCluster
  readonly reporter: CopyReporter
  readonly clock: Clock
  /** Called before the first change. From then on, the copy can be stopped cleanly. */
  watchInterruption(): Interruption
}

type Job = CopyRequest & { readonly sides: Sides; readonly journals: Journals }

/** The replication factor of the journal, if the target has that many brokers. */
const journalReplicas = 3

/** Resolves with false if the copy was interrupted, or if the target rejected a part of it. */
export function copyCluster(sides: Sides, request: CopyRequest): Promise<boolean> {
  ensureOther(sides, request.one)
  const journals = { source: new Journal(sides.source), target: new Journal(sides.target) }
  const job = { ...request, sides, journals }
  return withSchemaPlan(sides, request, async (schemas) => {
    const overview = { ...(await plan(job)), schemas }
    return (await confirmPlan(job, overview)) ? executePlan(job, overview) : true
  })
}

/** Describes what a sample would contain, without a connection to the target. */
export async function previewSample(
  source: Side,
  origin: TopicDescription,
  slice: Slice,
): Promise<string> {
  const bounds = await boundsOf(source.cluster, partitionsOf(origin), slice)
  const ranges = rangesOf(bounds, () => [])
  const records = await planOf(source.cluster, bounds, ranges)
  return sampleText(source, { origin, records, isContinued: false })
}

function ensureOther({ source, target }: Sides, one: Job['one']): void {
  if (source.clusterId !== target.clusterId) return
  if (one === null) throw new UserError(`${source.name} and ${target.name} are the same cluster`)
  if (one.name !== one.topic) return
  throw new UserError(
    `${one.topic} would be copied into itself\nUse --as NAME to copy it into another topic.`,
  )
}

const sampleText = (
  source: Side,
  { origin, records, isContinued }: Pick<TopicPlan, 'origin' | 'records' | 'isContinued'>,
): string =>
  `${origin.name} of ${source.name}: ${planText(records, { partitions: origin.partitions.length, isContinued })}`

async function plan(job: Job): Promise<Omit<Overview, 'schemas'>> {
  const { sides, journals, one, isSample, slice, options, reporter } = job
  const { origins, skipped } =
    one === null
      ? await allTopics(sides.source)
      : { origins: [await oneTopic(sides.source, one.topic)], skipped: [] }
  const nameOf = (origin: { name: string }) => one?.name ?? origin.name
  const described = await describeTopics(sides.target.cluster, origins.map(nameOf))
  await journals.target.catchUp(null)
  await journals.source.catchUp(null).catch((error) => {
    if (!(error instanceof KafkaError) || error.error !== 'TOPIC_AUTHORIZATION_FAILED') throw error
    journals.source.ignore()
    reporter.warn(
      `not authorized to read ${journalTopic} on ${sides.source.name}: records that were ` +
        'copied to that cluster will be copied back',
    )
  })
  const topicOptions = {
    slice,
    clock: job.clock,
    keeps: options.keep ?? false,
    again: options.again ?? false,
  }
  const topics = await inParallel(origins, (origin) => {
    const name = nameOf(origin)
    const found = described.get(name)!
    const isMissing = !found.ok && found.error.error === 'UNKNOWN_TOPIC_OR_PARTITION'
    const existing = isMissing ? null : orThrow(found)
    return planTopic(sides, journals, { origin, name, existing }, topicOptions)
  })
  const groups = (options.groups ?? !isSample) ? await readGroups(sides, topics) : null
  const isAll = one === null
  const settings = await planSettings(sides, {
    groups: isAll && groups !== null ? null : (groups?.groups.map(({ id }) => id) ?? []),
    quotas: isAll && options.quotas !== false,
    acls: isAll && options.acls !== false,
    notesRest: isAll,
  })
  const createsJournal = hasRecords(topics) && !(await journals.target.exists())
  return { topics, skipped, groups, settings, createsJournal }
}

async function confirmPlan(
  { sides, isSample, options, reporter }: Job,
  overview: Overview,
): Promise<boolean> {
  const { topics, settings } = overview
  if (isSample) reporter.info(sampleText(sides.source, topics[0]!))
  else reporter.info(...describeOverview(sides, overview))
  for (const warning of topics.flatMap(({ warnings }) => warnings))
    reporter.warn(...warning.split('\n'))
  if (isSample) for (const line of settings.leftOut) reporter.warn(`skipped ${line}`)
  if (options.dryRun) return false
  if (isSample || options.yes) return true
  if (!hasChanges(sides, overview)) return false
  const isConfirmed = await reporter.confirm(`Change ${sides.target.name}?`)
  if (isConfirmed === null) {
    throw new UserError(
      `nothing was copied, because changing ${sides.target.name} requires confirmation\n` +
        'Add --yes to run without a terminal.',
    )
  }
  if (!isConfirmed) reporter.info('nothing was copied')
  return isConfirmed
}

async function executePlan(job: Job, overview: Overview): Promise<boolean> {
  const { sides, journals, one, options, reporter } = job
  const again = options.again ?? false
  const isTransactional = (again || hasRecords(overview.topics)) && (await usesTransactions(job))
  const interruption = job.watchInterruption()
  const shared = { sides, journals, interruption, reporter, clock: job.clock }
  let topics: ReadyTopic[] = []
  let isComplete = await overview.schemas.bring(async (schemas) => {
    topics = await prepareTopics(job, overview)
    return transfer(topics, { ...shared, schemas, isTransactional, again, isOfMany: one === null })
  })
  if (overview.groups !== null && !interruption.isRequested) {
    if (!(await copyGroups(topics, overview.groups, shared))) isComplete = false
  }
  for (const change of overview.settings.changes) {
    if (!interruption.isRequested && !(await applyChange(change, job))) isComplete = false
  }
  if (!interruption.isRequested) return isComplete
  reporter.warn(`stopped; run the same command${again ? ' without --again' : ''} to resume`)
  return false
}

async function usesTransactions({ sides: { target }, isSample, options, reporter }: Job) {
  if (options.transactions === false) return false
  const refusal = await refusalOfTransactions(target.cluster)
  if (refusal === null) return true
  const reason =
    refusal.error === 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
      ? `you need WRITE permission on transactional IDs that start with ${transactionalIdPrefix}`
      : refusal.error === 'REQUEST_TIMED_OUT'
        ? 'no transaction coordinator is available; check that the cluster has at least ' +
          'transaction.state.log.replication.factor brokers'
        : terminalText(refusal.message)
  const text = `${target.name} rejected the transaction (${reason})`
  const risk = 'records may be duplicated after a failure, or if two copies run concurrently'
  if (!isSample) {
    throw new UserError(
      `${text}, so nothing was copied\nYou can use --no-transactions, but ${risk}.`,
      {
        cause: refusal,
      },
    )
  }
  reporter.warn(`${text}: ${risk}`)
  return false
}

async function prepareTopics(
  { sides, isSample, reporter }: Job,
  { topics, createsJournal }: Overview,
): Promise<ReadyTopic[]> {
  const { target } = sides
  if (createsJournal) {
    const replicationFactor = Math.min(journalReplicas, target.brokerCount)
    await ensureTopic(target, {
      name: journalTopic,
      partitions: 1,
      replicationFactor,
      configs: journalConfigs,
    })
  }
  const ready: ReadyTopic[] = []
  for (const topic of topics) {
    const copy = await prepareTarget(target, topic.name, topic.target)
    ready.push({ ...topic, copy, link: linkOf(sides, topic.origin, copy) })
    if (isSample) reporter.info(...describePrepared(target, topic))
  }
  const created = ready.filter((topic) => topic.target.existing === null).length
  if (!isSample && created > 0) reporter.info(`created ${plural(created, 'topic')}`)
  return ready
}

async function applyChange(
  { subject, apply }: SettingChange,
  { sides, reporter }: Job,
): Promise<boolean> {
  try {
    await apply()
    reporter.info(`copied ${subject}`)
    return true
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    reporter.warn(`${sides.target.name} rejected ${subject}: ${error.message}`)
    return false
  }
}
