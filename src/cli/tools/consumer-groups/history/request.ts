import { durationText } from '../../../../base/duration.ts'
import { type Admin, type Run, selectGroups } from '../../../groups/requests.ts'
import type { Machine } from '../../../run/machine.ts'
import { durationMs } from '../../../time/duration.ts'

export type HistoryRequest = {
  readonly admin: Admin
  readonly groupIds: readonly string[]
  readonly machine: Machine
  /** How far back to look. Infinity without `--since`. */
  readonly sinceMs: number
}

export async function historyRequest(
  run: Run,
  groupIds?: readonly string[],
): Promise<HistoryRequest> {
  const { options, admin, machine } = run
  const since = options.text('since')
  const sinceMs = since === undefined ? Number.POSITIVE_INFINITY : durationMs(since, 'since')
  return { admin, groupIds: groupIds ?? (await selectGroups(run)), machine, sinceMs }
}

export function nothingText(sinceMs: number): string {
  const span = Number.isFinite(sinceMs) ? ` of the last ${durationText(sinceMs)}` : ''
  return `no events are recorded${span}`
}
