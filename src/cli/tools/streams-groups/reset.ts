import { describeStreamsGroups } from '../../../client/admin/streams-groups.ts'
import { done } from '../../../client/result.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { executionError, textOf } from '../../../compat/exceptions.ts'
import { refused, usageError } from '../../../compat/tool-error.ts'
import { listUncommitted } from '../../../inspect/lag/uncommitted.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { selectGroups } from '../../groups/list-by-type.ts'
import { type Describe, type Run, readCommittedOffsets } from '../../groups/requests.ts'
import { findLiveGroups } from '../../groups/reset/active-groups.ts'
import { type LeftOut, warnAboutLeftOut } from '../../groups/reset/left-out.ts'
import { ensurePartitions, namedPartitions } from '../../groups/reset/partitions.ts'
import { plainPlan, preparePreview } from '../../groups/reset/plan.ts'
import {
  commit,
  confirmNewGroups,
  exportText,
  planTargets,
  refuseLive,
} from '../../groups/reset/reset.ts'
import type { GroupTarget } from '../../groups/reset/scenarios.ts'
import { resetTimeOnce } from '../../groups/reset/time.ts'
import { deleteInternalTopics, isNamedAsInternal } from '../../groups/streams-topics.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import { isForPerson } from '../../run/audience.ts'
import { failureCode } from '../../run/invocation.ts'
import { applies } from '../../run/terminal-rules.ts'
import { internalTopicsOf } from './internal-topics.ts'
import { describeGroup, inputTopicsOf, readInputOffsets } from './requests.ts'

/** `--reset-offsets`: plans new offsets for each group, and commits them with `--execute`. */
export async function resetOffsets(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const groupIds = await selectGroups(run, 'streams')
  const groups = javaHashMapOrder([...new Set(groupIds)])
  if (applies('refuseEarly', machine)) ensureInternal(options.all('delete-internal-topic'), groups)
  await confirmNewGroups(groups, run)
  const waiting = { wait: options.has('wait'), machine, describe: describeMembers }
  const live = await findLiveGroups(admin, groups, waiting)
  const time = resetTimeOnce(options, machine)
  const plans = new Map<string, GroupTarget[]>()
  for (const group of groups) {
    if (live.has(group)) {
      refuseLive(live.get(group)!, run)
      continue
    }
    const partitions = await choosePartitions(group, run)
    const targets = await planTargets(group, partitions ?? [], { ...run, groupIds, time })
    if (partitions === null || (options.has('from-file') && targets.length === 0)) continue
    plans.set(
      group,
      targets.map((target) => ({ ...target, group })),
    )
  }
  const plan = [...plans.values()].flat()
  const preview = await preparePreview(plan, run)
  let isComplete = plans.size === groups.length
  // Commit only after all groups have a valid plan, and keep the state of a group that is refused.
  for (const [group, targets] of options.has('execute') ? plans : []) {
    await commit(admin, group, targets)
    if (!(await deleteState(group, run))) isComplete = false
  }
  machine.stdout.write(preview ?? planText(plan, groups.length, run))
  warnAboutLeftOut(listLeftOut(plans, admin), run, 'streams-groups')
  if (isForPerson(machine) && options.has('execute') && plans.size > 0) reportLocalState(run)
  return isComplete ? 0 : failureCode({ options, machine })
}

/** Kafka's tool deletes any topic that is named. */
function ensureInternal(topics: readonly string[], groups: readonly string[]): void {
  const other = topics.find((topic) => !groups.some((group) => isNamedAsInternal(topic, group)))
  if (other !== undefined)
    throw refused(`${other} is not an internal topic of ${groups.join(', ')}`)
}

/** The groups in the terms of consumer groups, without their tasks. */
const describeMembers: Describe = async (cluster, groupIds, timeout) => {
  const results = await describeStreamsGroups(cluster, groupIds, timeout)
  return new Map(
    [...results].map(([groupId, result]) => {
      if (!result.ok) return [groupId, result]
      const members = result.value.members.map((member) => ({
        ...member,
        host: member.clientHost,
        assignment: [],
        targetAssignment: null,
        upgraded: null,
      }))
      return [groupId, done({ ...result.value, assignor: '', members })]
    }),
  )
}

/** Looking up the new offsets has cached the topics. */
function listLeftOut(
  plans: ReadonlyMap<string, readonly TopicPartition[]>,
  { cluster }: Run['admin'],
): LeftOut {
  const countPartitions = (topic: string) => cluster.cache.topics.get(topic)?.partitions.length ?? 0
  return new Map(
    [...plans].map(([group, targets]) => [group, listUncommitted(targets, [], countPartitions)]),
  )
}

/** Null if the group does not read all of them. */
async function choosePartitions(group: string, run: Run): Promise<TopicPartition[] | null> {
  const { options, admin, machine } = run
  if (options.has('all-input-topics')) return readInputOffsets(admin, group)
  if (!options.has('input-topic')) {
    if (options.has('from-file')) return []
    throw usageError(
      'One of the reset scopes should be defined: --all-topics, --topic.',
      'add --input-topic NAME or --all-input-topics',
    )
  }
  const partitions = await namedPartitions(run, options.all('input-topic'))
  await ensurePartitions(admin, partitions)
  const committed = await readCommittedOffsets(admin, group)
  // Kafka's tool also refuses an input topic with a partition that has always been empty.
  const inputs = isForPerson(machine) ? inputTopicsOf(await describeGroup(admin, group)) : []
  if (partitions.every((at) => committed.has(keyOf(at)) || inputs.includes(at.topic))) {
    return partitions
  }
  machine.stdout.write(`\nError: One or more topics are not part of the group '${group}'.\n`)
  return null
}

/** Deletes the internal topics that the options name. Returns whether all of them are gone. */
async function deleteState(group: string, { options, admin, machine }: Run): Promise<boolean> {
  const say = (text: string) => machine.stdout.write(text)
  const topics = options.has('delete-all-internal-topics')
    ? internalTopicsOf(await describeGroup(admin, group), say)
    : options.all('delete-internal-topic')
  const [failure] = await deleteInternalTopics(admin, topics)
  if (failure === undefined) return true
  const { error } = failure
  const why =
    error.error === 'UNKNOWN_TOPIC_OR_PARTITION'
      ? 'because the topics do not exist.'
      : `due to ${isForPerson(machine) ? describeError(error) : textOf(executionError(error))}`
  say(`\nError: Deleting internal topics for group '${group}' failed ${why}\n`)
  return false
}

function planText(plan: readonly GroupTarget[], groupCount: number, run: Run): string {
  const { options, machine } = run
  const form = chosenForm(options, machine)
  if (form === 'json') return jsonLine(plan)
  if (options.has('export')) return exportText(plan, options)
  if (groupCount === 0) return '\n'
  if (form === 'table') return plan.length === 0 ? '' : plainPlan(plan)
  const lines = plainLines(plan, [
    ['GROUP', 30, ({ group }) => group],
    ['TOPIC', 30, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    ['NEW-OFFSET', 15, ({ offset }) => offset],
  ])
  return `\n${lines.join('\n')}\n`
}

function reportLocalState({ options, machine }: Run): void {
  const isDeleted =
    options.has('delete-all-internal-topics') || options.has('delete-internal-topic')
  machine.stderr.write(
    isDeleted
      ? 'Delete the application’s state.dir, too, before it starts again.\n'
      : 'The application keeps its state. Use --delete-all-internal-topics to start from scratch.\n',
  )
}
