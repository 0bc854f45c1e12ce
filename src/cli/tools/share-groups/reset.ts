import {
  alterShareGroupOffsets,
  describeShareGroups,
  shareGroupOffsets,
} from '../../../client/admin/share-groups.ts'
import { orThrow } from '../../../client/result.ts'
import { keyOf } from '../../../client/topic-partition.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import type { Run } from '../../groups/requests.ts'
import { findLiveGroups, whoIsThere } from '../../groups/reset/active-groups.ts'
import { warnAboutLeftOut } from '../../groups/reset/left-out.ts'
import { choosePartitions, ensurePartitions } from '../../groups/reset/partitions.ts'
import { plainPlan, preparePreview } from '../../groups/reset/plan.ts'
import { confirmNewGroups, exportText, planTargets } from '../../groups/reset/reset.ts'
import type { Target } from '../../groups/reset/scenarios.ts'
import { resetTime } from '../../groups/reset/time.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { failureCode } from '../../run/invocation.ts'

/** `--reset-offsets`. With `--execute` an unknown group is created. */
export async function resetOffsets(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const group = options.text('group')!
  await confirmNewGroups([group], run)
  await ensureEmpty(group, run)
  const readOffsets = async () =>
    orThrow((await shareGroupOffsets(admin.cluster, [group], admin)).get(group)!)
  const partitions = await choosePartitions(run, readOffsets)
  const leftOut = await ensurePartitions(admin, partitions)
  const targets = await planTargets(group, partitions, {
    ...run,
    groupIds: [group],
    time: () => resetTime(options, machine),
    committed: async () =>
      new Map(
        (await readOffsets()).flatMap(({ startOffset: offset, leaderEpoch, ...at }) =>
          offset === null ? [] : [[keyOf(at), { offset, leaderEpoch }] as const],
        ),
      ),
  })
  if (options.has('from-file') && targets.length === 0) return failureCode({ options, machine })
  const plan = targets.map((target) => ({ ...target, group }))
  const preview = await preparePreview(plan, run, { isShared: true })
  if (options.has('execute')) await alter(run, group, targets)
  const isJson = chosenForm(options, machine) === 'json'
  const text = options.has('export') ? exportText(plan, options) : (preview ?? plainPlan(plan))
  machine.stdout.write(isJson ? jsonLine(plan) : text)
  warnAboutLeftOut(new Map([[group, leftOut]]), run, 'share-groups')
  return 0
}

async function ensureEmpty(group: string, { options, admin, machine }: Run): Promise<void> {
  const waiting = { wait: options.has('wait'), machine, describe: describeShareGroups }
  const view = (await findLiveGroups(admin, [group], waiting)).get(group)
  if (view === undefined) return
  const output = { stderr: `Share group '${group}' is not empty.\n` }
  const hint = whoIsThere(view, waiting).trimEnd()
  throw new ToolError(`${group} still has members, so it wasn't reset`, { output, hint })
}

async function alter(
  { admin: { cluster, timeoutMs } }: Run,
  group: string,
  targets: readonly Target[],
): Promise<void> {
  const result = await alterShareGroupOffsets(cluster, group, targets, { timeoutMs })
  if (!result.ok) throw failed(result.error, targets)
  const refused = targets.filter((target) => !result.value.get(target)!.ok)
  const first = refused[0] && result.value.get(refused[0])!
  if (first?.ok === false) throw failed(first.error, refused)
}

const failed = ({ error, message }: KafkaError, targets: readonly Target[]): KafkaError => {
  const names = targets.map(({ topic, partition }) => `${topic}-${partition}`).join(', ')
  const javaText = `Failed altering group offsets for the following partitions: [${names}]`
  return new KafkaError(error, message, { javaText })
}
