/**
 * Copies a topic or a whole cluster. It compares both sides and makes a plan, asks for
 * confirmation, copies schemas, topics, ACLs, records, group offsets and settings in that order,
 * and ends with a balance.
 */

import { plural } from '../../base/format.ts'
import { inParallel } from '../../base/in-parallel.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { orThrow } from '../../client/result.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import type { Clock } from '../../host/clock.ts'
import { findShownTopics } from '../../inspect/messages/existing-topic.ts'
import { clusterResource } from '../../protocol/acls.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { SettingChange } from '../cluster-settings.ts'
import { journalTopic } from '../journal-topic.ts'
import { planAccess } from './access.ts'
import type { Need } from './access-rules.ts'
import { drawBalance, ensureSameTopics } from './balance.ts'
import { copyGroups, type Groups, movable, readGroups } from './groups.ts'
import { type Journals, linkTopics, openJournals } from './journal.ts'
import { describeOverview, describePrepared, hasChanges, type Overview } from './overview.ts'
import { findMissingRanges, listPartitions, planRecords, readBounds, type Slice } from './plan.ts'
import { configsText, planText } from './plan-text.ts'
import { createJournal, planJournalConfigs, prepareTarget } from './prepare-target.ts'
import type { Registries } from './registries.ts'
import type { CopyReporter } from './reporter.ts'
import { toResult } from './reporter.ts'
import { withSchemaPlan } from './schema-plan.ts'
import { planSettings } from './settings.ts'
import { isSameCluster, type Side, type Sides } from './sides.ts'
import { refusalOfTransactions, transactionalIdPrefix } from './step-writer.ts'
import { setTopicConfigs } from './topic-configs.ts'
import { allTopics, hasSteps, oneTopic, planTopic, type TopicPlan } from './topics.ts'
import { type Interruption, type ReadyTopic, transfer, waitingFor } from './transfer.ts'

export type CopyOptions = {
  /** Keep the records, whatever their age. */
  readonly keep?: boolean
  /** Ignore what earlier copies have recorded in the journal. */
  readonly again?: boolean
  /** False: only warn about topic configs with which the target keeps less. */
  readonly configCheck?: boolean
  /** Lists of `TOPIC-key` and `TOPIC-value`, whose schema IDs are rewritten or left alone. */
  readonly translateIds?: string[]
  readonly keepIds?: string[]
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

/**
 * Resolves with false if the copy was interrupted, the target rejected a part of it, or the balance
 * has a remainder. Throws a UserError if it refuses to copy.
 */
export async function copyCluster(sides: Sides, request: CopyRequest): Promise<boolean> {
  await ensureOther(sides, request.one)
  const job = { ...request, sides, journals: openJournals(sides) }
  const planned = await plan(job)
  return withSchemaPlan(sides, planned.topics, request, async (schemas) => {
    const overview = { ...planned, schemas }
    showPlan(job, overview)
    const { dryRun, yes } = request.options
    const isUnattended = !dryRun && (yes || request.isSample)
    if (!isUnattended && !hasChanges(sides, overview)) {
      const topics = overview.topics.map((topic) => linkTopic(sides, topic, topic.target.existing!))
      return (await reportBalance(job, overview, topics, true)) || dryRun === true
    }
    if (dryRun || !(isUnattended || (await confirmPlan(job, overview)))) return true
    return executePlan(job, overview)
  })
}

/** Describes what a sample would contain, without a connection to the target. */
export async function previewSample(
  source: Side,
  origin: TopicDescription,
  slice: Slice,
): Promise<string> {
  const bounds = await readBounds(source.cluster, listPartitions(origin), slice)
  const ranges = findMissingRanges(bounds, () => [])
  const records = await planRecords(source.cluster, bounds, ranges)
  return sampleText(source, { origin, records, isContinued: false })
}

async function ensureOther(sides: Sides, one: Job['one']): Promise<void> {
  const { source, target } = sides
  if (!(await isSameCluster(sides))) return
  if (one === null) throw new UserError(`${source.name} and ${target.name} are the same cluster`)
  if (one.name !== one.topic) return
  throw new UserError(
    `${one.topic} would be copied into itself\nUse --as NAME to copy it into another topic.`,
  )
}

const sampleText = (
  source: Side,
  { origin, records, isContinued }: Pick<TopicPlan, 'origin' | 'records' | 'isContinued'>,
): string => {
  const text = planText(records, { partitions: origin.partitions.length, isContinued })
  return toResult(`${origin.name} of ${source.name}: ${text}`, { startsWithName: true })
}

async function plan(job: Job): Promise<Omit<Overview, 'schemas'>> {
  const { sides, journals, one, isSample, slice, options } = job
  const { origins, skipped } =
    one === null
      ? await allTopics(sides.source)
      : { origins: [await oneTopic(sides.source, one.topic)], skipped: [] }
  const nameOf = (origin: { name: string }) => one?.name ?? origin.name
  const described = await describeTopics(sides.target.cluster, origins.map(nameOf))
  await journals.target.catchUp(null)
  if (journals.target.isHidden) {
    throw new UserError(
      `not authorized to read ${journalTopic} on ${sides.target.name}, which tracks copy progress\n` +
        'Ask for CREATE, READ and WRITE permission on that topic.',
    )
  }
  await journals.source.catchUp(null)
  const topicOptions = {
    slice,
    isSample,
    checksConfigs: options.configCheck ?? true,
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
    notesRest: isAll,
  })
  const access = await planAccess(sides, {
    topics,
    scope: isSample || options.acls === false ? 'none' : isAll ? 'all' : 'topics',
    needs: [...listNeeds(job, topics, groups), ...settings.needs],
    local: job.local,
  })
  const usesJournal = writesJournal(job, topics)
  const { exists } = journals.target
  const journalConfigs = exists ? await planJournalConfigs(sides.target) : {}
  const createsJournal = usesJournal && !exists
  return { topics, skipped, groups, settings, access, createsJournal, journalConfigs }
}

const writesJournal = ({ options }: Job, topics: readonly TopicPlan[]): boolean =>
  topics.some(hasSteps) ||
  (options.again === true && topics.some(({ target }) => target.existing !== null))

/** The permissions that this run and the next one need in the target once the topics exist. */
function listNeeds({ options }: Job, topics: readonly TopicPlan[], groups: Groups | null): Need[] {
  const list = (type: Need['type'], name: string, ...operations: Need['operation'][]) =>
    operations.map((operation) => ({ type, name, operation }))
  const moved = groups === null ? [] : movable(groups)
  const consumed = new Set(moved.flatMap(({ offsets }) => offsets.map(({ topic }) => topic)))
  const transactionalIds =
    options.transactions === false ? [] : ['', ...topics.map(({ name }) => name)]
  return [
    ...topics.flatMap(({ origin, name }) => [
      ...list('TOPIC', name, 'WRITE', 'DESCRIBE', 'DESCRIBE_CONFIGS'),
      ...(consumed.has(origin.name) ? list('TOPIC', name, 'READ') : []),
    ]),
    ...list('TOPIC', journalTopic, 'READ', 'WRITE', 'DESCRIBE'),
    ...transactionalIds.flatMap((name) =>
      list('TRANSACTIONAL_ID', transactionalIdPrefix + name, 'WRITE'),
    ),
    ...moved.flatMap(({ id }) => list('GROUP', id, 'READ', 'DESCRIBE')),
    ...list('CLUSTER', clusterResource, 'DESCRIBE'),
  ]
}

function showPlan({ sides, isSample, reporter }: Job, overview: Overview): void {
  const { topics, schemas, access, settings } = overview
  const lines = isSample
    ? [sampleText(sides.source, topics[0]!)]
    : describeOverview(sides, overview)
  if (lines.length > 0) reporter.info(...lines)
  for (const warning of [...topics, schemas, access].flatMap(({ warnings }) => warnings)) {
    reporter.warn(...warning.split('\n'))
  }
  if (isSample) for (const line of settings.leftOut) reporter.warn(`skipped ${line}`)
}

async function confirmPlan({ sides, reporter }: Job, { topics }: Overview): Promise<boolean> {
  const isConfirmed = await reporter.confirm(`Change ${sides.target.name}?`)
  if (isConfirmed === null) {
    throw new UserError(
      `nothing was copied, because changing ${sides.target.name} requires confirmation\n` +
        'Add --yes to run without a terminal.',
    )
  }
  if (!isConfirmed) {
    reporter.info(toResult('nothing was copied'))
    return false
  }
  const identify = (topic: TopicDescription | null) =>
    topic?.topicId ? { topic: topic.name, topicId: topic.topicId } : []
  await findShownTopics(
    sides.source.cluster,
    topics.flatMap(({ origin }) => identify(origin)),
  )
  await findShownTopics(
    sides.target.cluster,
    topics.flatMap(({ target }) => identify(target.existing)),
  )
  return true
}

async function executePlan(job: Job, overview: Overview): Promise<boolean> {
  const { sides, journals, one, options, reporter } = job
  const again = options.again ?? false
  const { schemas, access } = overview
  const isTransactional = writesJournal(job, overview.topics) && (await usesTransactions(job))
  const interruption = job.watchInterruption()
  await access.ensureNoLockout()
  const shared = { sides, journals, interruption, reporter, clock: job.clock }
  let topics: ReadyTopic[] = []
  let isComplete = await schemas.bring(async () => {
    topics = await prepareTopics(job, overview)
    if (access.change !== null) {
      await access.change.apply()
      reporter.info(toResult(`copied ${access.change.subject}`))
    }
    const { ids } = schemas
    for (const { cluster } of [job.sides.source, job.sides.target]) cluster.outages.persist()
    return transfer(topics, { ...shared, ids, isTransactional, again, isOfMany: one === null })
  })
  if (overview.groups !== null && !interruption.isRequested) {
    await ensureSameTopics(
      sides.target,
      topics.flatMap(({ copy }) => copy ?? []),
    )
    if (!(await copyGroups(topics, overview.groups, shared))) isComplete = false
  }
  for (const change of overview.settings.changes) {
    if (!interruption.isRequested && !(await applyChange(change, job))) isComplete = false
  }
  // A copy into the same topic may have brought records that this one had planned.
  await journals.target.catchUp(topics.some(hasSteps) ? waitingFor(sides.target, shared) : null)
  if (!interruption.isRequested) return reportBalance(job, overview, topics, isComplete)
  reporter.warn(`stopped; run the same command${again ? ' without --again' : ''} to resume`)
  return false
}

/**
 * Returns whether everything was copied. `isComplete` is false if the target rejected something.
 */
async function reportBalance(
  { sides, journals, slice, isSample, reporter }: Job,
  overview: Overview,
  topics: readonly ReadyTopic[],
  isComplete: boolean,
): Promise<boolean> {
  const { source, target } = sides
  const { remainders, notes } = await drawBalance(sides, journals, topics)
  if (notes.length > 0) reporter.info(...notes)
  const lacking = [...remainders, ...overview.settings.refused]
  if (lacking.length > 0) {
    reporter.warn(`the copy in ${target.name} is incomplete:`, ...lacking)
    return false
  }
  if (!isComplete || isSample || notes.length > 0) return isComplete
  const isSliced = Object.values(slice).some((limit) => limit !== undefined)
  const describeTarget = (): string => {
    if (topics.some(({ hasMissed }) => hasMissed))
      return `has the records that remain in ${source.name}`
    if (hasChanges(sides, overview)) return `has all ${isSliced ? 'selected ' : ''}records`
    return 'is up to date: there is nothing to copy'
  }
  reporter.info(toResult(`${target.name} ${describeTarget()}`, { startsWithName: true }))
  return true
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
  { topics, createsJournal, journalConfigs }: Overview,
): Promise<ReadyTopic[]> {
  const { target } = sides
  if (createsJournal) await createJournal(target)
  await setTopicConfigs(target, journalTopic, journalConfigs)
  const ready: ReadyTopic[] = []
  for (const topic of topics) {
    const { copy, pinned } = await prepareTarget(target, topic.name, topic.target)
    ready.push(linkTopic(sides, topic, copy))
    if (Object.keys(pinned).length > 0)
      reporter.info(toResult(`set ${configsText(pinned)} for ${topic.name}`))
    if (isSample) reporter.info(...describePrepared(target, topic))
  }
  const created = ready.filter((topic) => topic.target.existing === null).length
  if (!isSample && created > 0) reporter.info(toResult(`created ${plural(created, 'topic')}`))
  return ready
}

const linkTopic = (sides: Sides, topic: TopicPlan, copy: TopicDescription): ReadyTopic => ({
  ...topic,
  copy,
  link: linkTopics(sides, topic.origin, copy),
})

async function applyChange(
  { subject, apply }: SettingChange,
  { sides, reporter }: Job,
): Promise<boolean> {
  try {
    await apply()
    reporter.info(toResult(`copied ${subject}`))
    return true
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    reporter.warn(`${sides.target.name} rejected ${subject}: ${error.message}`)
    return false
  }
}
