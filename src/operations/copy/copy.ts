/**
 * `jackdaw copy`: copies a topic, or all that a cluster has, to another cluster. It plans without a
 * change, asks, and then brings schemas, topics, records, offsets of groups and settings.
 */

import { plural } from '../../base/format.ts'
import { inParallel } from '../../base/in-parallel.ts'
import { terminalText } from '../../base/terminal-text.ts'
import {
  clustersOf,
  type Side,
  type SideOptions,
  type Sides,
  withSide,
} from '../../cli/commands/copy/sides.ts'
import { type SliceOptions, sliceOf } from '../../cli/commands/copy/slice.ts'
import { refused, ToolError } from '../../cli/errors/tool-error.ts'
import { confirm } from '../../cli/output/confirm.ts'
import type { Context } from '../../cli/run/context.ts'
import { exitCodeOf, hasTerminal, type Machine } from '../../cli/run/machine.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import { orThrow } from '../../client/result.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { SettingChange } from '../cluster-settings.ts'
import { journalConfigs, journalTopic } from '../journal-topic.ts'
import { copyGroups, readGroups } from './groups.ts'
import { Journal } from './journal.ts'
import { hasChanges, type Overview, overviewText, preparedText } from './overview.ts'
import { boundsOf, planOf, rangesOf, type Slice } from './plan.ts'
import { planText, warn } from './plan-text.ts'
import { type RegistryOptions, withSchemaPlan } from './registries.ts'
import { planSettings } from './settings.ts'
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

export type CopyOptions = SliceOptions &
  SideOptions &
  RegistryOptions & {
    readonly all?: boolean
    /** The name of the topic in the target, if it differs. */
    readonly as?: string
    /** Keep the records, whatever their age. */
    readonly keep?: boolean
    /** Earlier copies do not count. */
    readonly again?: boolean
    readonly groups?: boolean
    readonly acls?: boolean
    readonly quotas?: boolean
    readonly transactions?: boolean
    readonly dryRun?: boolean
    readonly yes?: boolean
  }

type Job = {
  readonly sides: Sides
  readonly journals: Journals
  /** The names of the topic in the source and in the target. Null: all topics. */
  readonly one: { readonly topic: string; readonly name: string } | null
  /**
   * One topic goes to the local cluster, to try a program with it. That needs no question, and the
   * program is not meant to begin where its group is in the source.
   */
  readonly isSample: boolean
  readonly slice: Slice
  readonly options: CopyOptions
  readonly machine: Machine
}

/** The replication factor of the journal, if the target has so many brokers. */
const journalReplicas = 3

export async function copy(
  context: Context,
  topic: string | undefined,
  options: CopyOptions,
): Promise<number> {
  const machine: Machine = { ...context.machine, verb: 'copy' }
  const one = chosenTopic(topic, options)
  const slice = sliceOf(options, machine.clock.now())
  const { from, to } = clustersOf(options, machine)
  const isSample = one !== null && to === null
  const at = { home: options.home, machine }
  return withSide(from, at, async (source) => {
    if (one !== null) {
      // Neither a wrong name nor a dry run starts the local cluster.
      const origin = await oneTopic(source, one.topic)
      if (isSample && options.dryRun) {
        const bounds = await boundsOf(source.cluster, partitionsOf(origin), slice)
        const records = await planOf(
          source.cluster,
          bounds,
          rangesOf(bounds, () => []),
        )
        machine.stdout.write(sampleText(source, { origin, records, isContinued: false }))
        return 0
      }
    }
    return withSide(to, at, async (target) => {
      const sides = { source, target }
      ensureOther(sides, one)
      const journals = { source: new Journal(source), target: new Journal(target) }
      const job = { sides, journals, one, isSample, slice, options, machine }
      return withSchemaPlan(sides, { one, options, context }, async (schemas) => {
        const overview = { ...(await plan(job)), schemas }
        return (await mayBegin(job, overview)) ? carryOut(job, overview) : 0
      })
    })
  })
}

function chosenTopic(topic: string | undefined, { all = false, as }: CopyOptions): Job['one'] {
  if (topic === undefined && !all) throw refused('which topic? Give its name, or --all')
  if (topic !== undefined && all) throw refused('give a topic or --all, not both')
  if (all && as !== undefined) throw refused('--as names one topic: it cannot stand beside --all')
  if ((as ?? topic) === journalTopic) {
    throw refused(
      `${journalTopic} notes what has been copied; --as NAME gives the copy another name`,
    )
  }
  return topic === undefined ? null : { topic, name: as ?? topic }
}

function ensureOther({ source, target }: Sides, one: Job['one']): void {
  if (source.clusterId !== target.clusterId) return
  if (one === null) throw refused(`${source.name} and ${target.name} are the same cluster`)
  if (one.name !== one.topic) return
  throw refused(`${one.topic} would be copied into itself; --as NAME copies it into another topic`)
}

const sampleText = (
  source: Side,
  { origin, records, isContinued }: Pick<TopicPlan, 'origin' | 'records' | 'isContinued'>,
): string =>
  `${origin.name} of ${source.name}: ${planText(records, { partitions: origin.partitions.length, isContinued })}\n`

async function plan(job: Job): Promise<Omit<Overview, 'schemas'>> {
  const { sides, journals, one, isSample, slice, options, machine } = job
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
    warn(
      machine,
      `you may not read ${journalTopic} of ${sides.source.name}: records that were copied to there come back`,
    )
  })
  const topicOptions = {
    slice,
    machine,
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
    machine,
  })
  const createsJournal = hasRecords(topics) && !(await journals.target.exists())
  return { topics, skipped, groups, settings, createsJournal }
}

/** Shows the plan, and asks. */
async function mayBegin(
  { sides, isSample, options, machine }: Job,
  overview: Overview,
): Promise<boolean> {
  const { topics, settings } = overview
  machine.stdout.write(
    isSample ? sampleText(sides.source, topics[0]!) : overviewText(sides, overview),
  )
  for (const warning of topics.flatMap(({ warnings }) => warnings)) warn(machine, warning)
  if (isSample) for (const line of settings.leftOut) warn(machine, `left out ${terminalText(line)}`)
  if (options.dryRun) return false
  if (isSample || options.yes) return true
  if (!hasChanges(sides, overview)) return false
  if (!machine.stdin.isTerminal || !hasTerminal(machine)) {
    throw new ToolError(
      `nothing was copied: this changes ${sides.target.name}; without a terminal, add --yes`,
    )
  }
  if (await confirm(machine, `Change ${sides.target.name}?`)) return true
  machine.stdout.write('nothing was copied\n')
  return false
}

/** Returns the exit code. */
async function carryOut(job: Job, overview: Overview): Promise<number> {
  const { sides, journals, one, options, machine } = job
  const again = options.again ?? false
  const isTransactional = (again || hasRecords(overview.topics)) && (await usesTransactions(job))
  const interruption = interruptionOf(machine)
  const shared = { sides, journals, interruption, machine }
  let topics: ReadyTopic[] = []
  let isComplete = await overview.schemas.bring(async (schemas) => {
    topics = await prepareTopics(job, overview)
    return transfer(topics, { ...shared, schemas, isTransactional, again, isOfMany: one === null })
  })
  if (overview.groups !== null && interruption.signal === null) {
    if (!(await copyGroups(topics, overview.groups, shared))) isComplete = false
  }
  for (const change of overview.settings.changes) {
    if (interruption.signal === null && !(await applyChange(change, job))) isComplete = false
  }
  if (interruption.signal === null) return isComplete ? 0 : 1
  warn(machine, `stopped; the same command${again ? ' without --again' : ''} goes on from here`)
  return exitCodeOf[interruption.signal]
}

async function usesTransactions({ sides: { target }, isSample, options, machine }: Job) {
  if (options.transactions === false) return false
  const refusal = await refusalOfTransactions(target.cluster)
  if (refusal === null) return true
  const reason =
    refusal.error === 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
      ? `you need WRITE on the transactional ids that begin with ${transactionalIdPrefix}`
      : refusal.error === 'REQUEST_TIMED_OUT'
        ? 'no coordinator answers; has it as many brokers as transaction.state.log.replication.factor?'
        : terminalText(refusal.message)
  const text = `${target.name} refuses transactions (${reason})`
  const risk = 'records may come twice after a failure, or with two copies at once'
  if (!isSample) {
    throw new ToolError(`${text}, so nothing was copied. With --no-transactions, ${risk}.`, {
      cause: refusal,
    })
  }
  warn(machine, `${text}: ${risk}`)
  return false
}

async function prepareTopics(
  { sides, isSample, machine }: Job,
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
    if (isSample) machine.stdout.write(preparedText(target, topic))
  }
  const created = ready.filter((topic) => topic.target.existing === null).length
  if (!isSample && created > 0) machine.stdout.write(`created ${plural(created, 'topic')}\n`)
  return ready
}

async function applyChange(
  { subject, apply }: SettingChange,
  { sides, machine }: Job,
): Promise<boolean> {
  try {
    await apply()
    machine.stdout.write(`copied ${terminalText(subject)}\n`)
    return true
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    warn(machine, terminalText(`${sides.target.name} refuses ${subject}: ${error.message}`))
    return false
  }
}

/** Called before the first change. From now on, a signal ends the command in an orderly way. */
function interruptionOf(machine: Machine): Interruption {
  const interruption: Interruption = { signal: null, wake() {} }
  machine.onSignal((signal) => {
    interruption.signal = signal
    interruption.wake()
  })
  return interruption
}
