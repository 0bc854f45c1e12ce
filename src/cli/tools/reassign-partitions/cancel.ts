import { listPartitionReassignments, movePartitions } from '../../../client/admin/cluster.ts'
import { keyOf } from '../../../client/topic-partition.ts'
import type { Run } from '../../run/admin-tool.ts'
import type { ReassignPartitionsOption } from './declaration.ts'
import { dirMovesOf, readDirMoveStates, startDirMoves } from './log-dir-moves.ts'
import { commandFailed, parseTargets, readPlan } from './plan-file.ts'
import { names, placeOf, pluralSuffix, startOf } from './run.ts'
import { clearThrottles } from './throttles.ts'

/** `--cancel`. */
export async function cancel({
  options,
  cluster,
  machine: { stdout },
}: Run<ReassignPartitionsOption>): Promise<unknown> {
  const targets = readPlan(options.text('reassignment-json-file')!, parseTargets)
  const start = startOf(options, stdout)
  const active = new Set((await listPartitionReassignments(cluster)).map(keyOf))
  const moving = targets.filter((target) => active.has(keyOf(target)))
  const ends = moving.map((target) => ({ ...target, replicas: null }))
  const faults = [...(await movePartitions(cluster, ends))].flatMap(([target, result]) =>
    result.ok ? [] : [`${keyOf(target)}: ${result.error.message}`],
  )
  if (faults.length > 0) {
    const text = `Error cancelling partition reassignment${pluralSuffix(faults)} for:\n${faults.sort().join('\n')}`
    throw commandFailed(text)
  }
  stdout.write(
    moving.length === 0
      ? 'None of the specified partition reassignments are active.\n'
      : `Successfully cancelled partition reassignment${pluralSuffix(moving)} for: ${names(moving).join(',')}\n`,
  )
  const back = [...(await readDirMoveStates(cluster, dirMovesOf(targets)))].flatMap(
    ([move, state]) => (state.kind === 'active' ? { ...move, path: state.current } : []),
  )
  if (back.length > 0) await startDirMoves(cluster, back, start)
  // Kafka's tool does not end this line.
  else stdout.write('None of the specified partition moves are active.')
  if (!options.has('preserve-throttles')) {
    await clearThrottles(cluster, targets, (text) => stdout.write(text))
  }
  return { cancelled: moving.map(placeOf) }
}
