import { listPartitionReassignments, movePartitions } from '../../../client/admin/cluster.ts'
import { keyOf } from '../../../client/topic-partition.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import type { Run } from '../../run/admin-tool.ts'
import type { ReassignPartitionsOption } from './declaration.ts'
import { dirMovesOf, startDirMoves } from './log-dir-moves.ts'
import { ensureMovable, parseTargets, readPlan } from './plan-file.ts'
import { assignmentJson, ensureBrokers, readReplicas } from './replicas.ts'
import { names, placeOf, pluralSuffix, startOf } from './run.ts'
import { setDirThrottle, setThrottle } from './throttles.ts'

const verifyWarning =
  'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.\n'

const goingOn =
  'Cannot execute because there is an existing partition assignment.  Use --additional to override this and create a new partition assignment in addition to the existing one. The --additional flag can also be used to change the throttle by resubmitting the current reassignment.'

/** `--execute`. */
export async function execute({
  options,
  cluster,
  machine: { stdout },
}: Run<ReassignPartitionsOption>): Promise<unknown> {
  const targets = readPlan(options.text('reassignment-json-file')!, parseTargets)
  const [rate, ioRate] = [
    options.long('throttle')!,
    options.long('replica-alter-log-dirs-throttle')!,
  ]
  const start = startOf(options, stdout)
  ensureMovable(targets)
  const dirMoves = dirMovesOf(targets)
  const active = await listPartitionReassignments(cluster)
  if (active.length > 0 && !options.has('additional')) {
    throw new ToolError(goingOn, { output: { stdout: `${goingOn}\n` } })
  }
  await ensureBrokers(cluster, targets)
  const current = await readReplicas(cluster, targets)
  const before = await assignmentJson(cluster, current)
  stdout.write(
    `Current partition replica assignment\n\n${before}\n\nSave this to use as the --reassignment-json-file option during rollback\n`,
  )
  if (rate >= 0n || ioRate >= 0n) stdout.write(verifyWarning)
  if (rate >= 0n) {
    await setThrottle(cluster, { active, current, targets, rate })
    stdout.write(`The inter-broker throttle limit was set to ${rate} B/s\n`)
  }
  if (ioRate >= 0n) {
    const brokers = dirMoves.map(({ brokerId }) => brokerId)
    await setDirThrottle(cluster, brokers, ioRate)
    stdout.write(`The replica-alter-dir throttle limit was set to ${ioRate} B/s\n`)
  }
  const allowsOtherCounts = !options.has('disallow-replication-factor-change')
  const results = [...(await movePartitions(cluster, targets, { allowsOtherCounts }))]
  const faults = results.flatMap(([target, result]) =>
    result.ok ? [] : [`${keyOf(target)}: ${result.error.message}`],
  )
  if (faults.length > 0) {
    const text = `Error reassigning partition(s):\n${faults.sort().join('\n')}`
    throw new ToolError(text, { output: { stdout: `${text}\n` } })
  }
  stdout.write(
    `Successfully started partition reassignment${pluralSuffix(targets)} for ${names(targets).join(',')}\n`,
  )
  if (dirMoves.length > 0) await startDirMoves(cluster, dirMoves, start)
  return { before: JSON.parse(before), started: targets.map(placeOf) }
}
