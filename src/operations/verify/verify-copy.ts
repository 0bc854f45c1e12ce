/**
 * `jackdaw copy --verify`: reads both clusters and compares them, without writing to either. It
 * uses neither the copier's rules nor its journal, so that it can find the copier's mistakes.
 */
import { plural } from '../../base/format.ts'
import { UserError } from '../../base/user-error.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import { listTopics } from '../../client/admin/topics.ts'
import { orThrow } from '../../client/result.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import type { CopyRequest } from '../copy/copy.ts'
import { findRefusal, isShared, type Registries, withReadOnlyRegistry } from '../copy/registries.ts'
import type { Side, Sides } from '../copy/sides.ts'
import { isJournal } from '../journal-topic.ts'
import { compareAcls } from './acls.ts'
import {
  compareGroupConfigs,
  compareQuotas,
  diffTopicConfigs,
  listPolicies,
  readTopicConfigs,
} from './configs.ts'
import { Findings, type TopicPair } from './findings.ts'
import { comparePositions, listGroupIds, type Positions, readPositions } from './groups.ts'
import { comparePartition, type PartitionJob } from './records.ts'
import {
  compareSubjects,
  type Inventories,
  prepareResolvers,
  readInventories,
  withoutSchemas,
} from './schemas.ts'

export type VerifyRequest = Pick<
  CopyRequest,
  'one' | 'isSample' | 'slice' | 'options' | 'registries' | 'local' | 'reporter'
>

type Job = VerifyRequest & {
  readonly sides: Sides
  readonly findings: Findings
  readonly inventories: Inventories | null
}

/** The report lists this many differences. */
const listedMax = 50

/**
 * Compares what a copy with the same options would copy. Resolves with false if anything differs.
 */
export function verifyCopy(sides: Sides, request: VerifyRequest): Promise<boolean> {
  return withInventories(sides, request, async (inventories) => {
    const findings = new Findings()
    const compared = await compareAll({ ...request, sides, findings, inventories })
    const { reporter } = request
    const { source, target } = sides
    const differences = [...findings.differences]
    if (findings.notes.size > 0) reporter.info(...findings.notes)
    if (differences.length === 0) {
      reporter.info(`verified: ${target.name} matches ${source.name} in ${compared.join(', ')}`)
      return true
    }
    const unlisted = differences.length - listedMax
    reporter.warn(
      `${target.name} differs from ${source.name}:`,
      ...differences.slice(0, listedMax).map((line) => `  ${line}`),
      ...(unlisted > 0 ? [`  and ${unlisted} more`] : []),
    )
    return false
  })
}

async function withInventories<T>(
  { source, target }: Sides,
  { registries, reporter, one }: VerifyRequest,
  work: (inventories: Inventories | null) => Promise<T>,
): Promise<T> {
  if (registries === null || isShared(registries)) return work(null)
  const warn = (text: string) => reporter.warn(text)
  const topics = one === null ? await listUserTopics(source) : [one]
  const ensureShown = async (side: Side, servers: Registries['from'], names: string[]) => {
    const refusal = await findRefusal(side, servers, names)
    if (refusal === null) return
    throw new UserError(`${refusal}\nUse --no-schemas to compare only the records.`)
  }
  await ensureShown(
    source,
    registries.from,
    topics.map(({ topic }) => topic),
  )
  return withReadOnlyRegistry(source, registries.from, warn, async (original) => {
    if (original === null) return work(null)
    await ensureShown(
      target,
      registries.to,
      topics.map(({ name }) => name),
    )
    return withReadOnlyRegistry(target, registries.to, warn, async (copy) =>
      work(await readInventories(original, copy)),
    )
  })
}

/** Returns what was compared, such as `3 topics`. */
async function compareAll(job: Job): Promise<string[]> {
  const { sides, one, isSample, options, local, inventories, findings } = job
  const isAll = one === null
  const topics = isAll ? await listUserTopics(sides.source) : [one]
  // A group can't be past the end of a log that is read after its position.
  const positions =
    (options.groups ?? !isSample) ? await readPositions(sides, topics, findings) : null
  let records = 0
  for (const topic of topics) records += await compareTopic(job, topic, positions)
  const groups = positions === null ? [] : listGroupIds(positions)
  if (positions !== null) {
    const groupConfigs = compareGroupConfigs(sides, isAll ? null : groups, findings)
    await orDifference(groupConfigs, 'the group configs', findings)
  }
  if (isAll && options.quotas !== false) {
    await orDifference(compareQuotas(sides, findings), 'the quotas', findings)
  }
  const skipsAcls = isSample || options.acls === false
  const acls = skipsAcls
    ? 0
    : await orDifference(
        compareAcls(sides, { topics, isAll, local }, findings),
        'the ACLs',
        findings,
      )
  const subjects =
    inventories && (await compareSubjects(inventories, { one, there: sides.target.name }, findings))
  const optional = { group: groups.length, ACL: acls, subject: subjects }
  return [
    plural(topics.length, 'topic'),
    plural(records, 'record'),
    ...Object.entries(optional).flatMap(([noun, count]) => (count ? [plural(count, noun)] : [])),
  ]
}

/** What a cluster refuses to tell isn't verified. */
async function orDifference<T>(
  comparison: Promise<T>,
  subject: string,
  findings: Findings,
): Promise<T | null> {
  try {
    return await comparison
  } catch (error) {
    if (!(error instanceof KafkaError) || error.fate !== 'final') throw error
    findings.differences.add(`${subject} can't be compared: ${error.message}`)
    return null
  }
}

async function listUserTopics({ cluster }: Side): Promise<TopicPair[]> {
  return (await listTopics(cluster))
    .filter(({ name, isInternal }) => !isInternal && !/^(__|_confluent)/.test(name))
    .filter(({ name }) => !isJournal(name) && name !== schemaTopicName)
    .map(({ name }) => ({ topic: name, name }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Returns the number of records that match. */
async function compareTopic(job: Job, pair: TopicPair, positions: Positions | null) {
  const { sides, slice, options, inventories, findings, reporter } = job
  const { topic, name } = pair
  const there = sides.target.name
  const origin = orThrow((await describeTopics(sides.source.cluster, [topic])).get(topic)!)
  const found = (await describeTopics(sides.target.cluster, [name])).get(name)!
  if (!found.ok && found.error.error === 'UNKNOWN_TOPIC_OR_PARTITION') {
    findings.differences.add(`${there} has no topic ${name}`)
    return 0
  }
  const copy = orThrow(found)
  if (origin.topicId && origin.topicId === copy.topicId) {
    throw new UserError(`${topic} would be compared with itself: both sides are the same cluster`)
  }
  const [wanted, present] = [origin.partitions.length, copy.partitions.length]
  if (present !== wanted) {
    findings.differences.add(
      `${name} in ${there} has ${plural(present, 'partition')}, not ${wanted}`,
    )
  }
  const policies = await orDifference(
    compareConfigs(job, pair),
    `the configs of ${topic}`,
    findings,
  )
  const ids = inventories && (await prepareResolvers(inventories, pair, options))
  const resolvers = ids?.resolvers ?? withoutSchemas
  const total = { matched: 0, foreign: 0, compacted: 0 }
  for (let partition = 0; partition < Math.min(wanted, present); partition++) {
    reporter.progress(`comparing ${topic}-${partition}`)
    const partitionJob: PartitionJob = {
      ...{ ...pair, sides, partition, slice, resolvers },
      policies: policies ?? { source: [], target: [] },
    }
    const { matched, foreign, compacted, alignment } = await comparePartition(
      partitionJob,
      findings,
    )
    total.matched += matched
    total.foreign += foreign
    total.compacted += compacted
    if (positions !== null && alignment !== null) {
      comparePositions(positions, partitionJob, alignment, findings)
    }
  }
  ids?.report(there, findings)
  if (total.foreign > 0) {
    findings.notes.add(
      `${name} in ${there} has ${plural(total.foreign, 'record')} that the source doesn't have`,
    )
  }
  if (total.compacted > 0) {
    findings.notes.add(
      `${name} in ${there} lacks ${plural(total.compacted, 'record')} that compaction can remove`,
    )
  }
  return total.matched
}

/** Returns the cleanup policies that any broker of each side applies. */
async function compareConfigs({ sides, options, findings }: Job, { topic, name }: TopicPair) {
  const originals = await readTopicConfigs(sides.source, topic)
  const copies = await readTopicConfigs(sides.target, name)
  const diffs = originals.flatMap((original) =>
    copies.flatMap((copy) => diffTopicConfigs(original, copy)),
  )
  for (const { text, isHarmful } of diffs) {
    const list = isHarmful && options.configCheck !== false ? findings.differences : findings.notes
    list.add(`${name} in ${sides.target.name}: ${text}`)
  }
  return { source: originals.flatMap(listPolicies), target: copies.flatMap(listPolicies) }
}
