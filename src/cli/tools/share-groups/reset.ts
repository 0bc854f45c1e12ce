import {
  alterShareGroupOffsets,
  describeShareGroups,
  shareGroupOffsets,
} from '../../../client/admin/share-groups.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import type { Run } from '../../groups/requests.ts'
import { findLiveGroups, whoIsThere } from '../../groups/reset/active-groups.ts'
import { choosePartitions, ensurePartitions } from '../../groups/reset/partitions.ts'
import { plainPlan } from '../../groups/reset/plan.ts'
import { playScenario, type Target } from '../../groups/reset/scenarios.ts'
import { sceneOf } from '../../groups/reset/scene.ts'
import { resetTime } from '../../groups/reset/time.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'

/** `--reset-offsets`. With `--execute` an unknown group is created. */
export async function resetOffsets(run: Run): Promise<undefined> {
  const { options, admin, machine } = run
  const group = options.text('group')!
  await ensureEmpty(group, run)
  const partitions = await choosePartitions(run, async () => {
    const results = await shareGroupOffsets(admin.cluster, [group], admin)
    const offsets = results.get(group)!
    if (!offsets.ok) throw offsets.error
    return offsets.value
  })
  await ensurePartitions(admin, partitions)
  const scene = sceneOf({
    admin,
    machine,
    time: () => resetTime(options, machine),
    committed: async () => new Map(),
  })
  const targets = (await playScenario(options, partitions, scene)) ?? []
  if (options.has('execute')) {
    await confirmNewNames('group', [group], { cluster: admin.cluster, machine })
    await alter(run, group, targets)
  }
  const plan = targets.map((target) => ({ ...target, group }))
  const isJson = chosenForm(options, machine) === 'json'
  machine.stdout.write(isJson ? jsonLine(plan) : plainPlan(plan))
}

async function ensureEmpty(group: string, { options, admin, machine }: Run): Promise<void> {
  const waiting = { wait: options.has('wait'), machine, describe: describeShareGroups }
  const view = (await findLiveGroups(admin, [group], waiting)).get(group)
  if (view === undefined) return
  if (machine.stderr.isTerminal) machine.stderr.write(whoIsThere(view))
  throw new ToolError(`Share group '${group}' is not empty.`)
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
