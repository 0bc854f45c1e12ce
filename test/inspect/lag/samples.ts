/** Samples as `LagSampler` would take them. */
import type { GroupDescription } from '../../../src/client/admin/describe-groups.ts'
import { computeLag } from '../../../src/inspect/lag/compute.ts'
import type { LagRow, SampledGroup } from '../../../src/inspect/lag/sampler.ts'

const blankRow = {
  ...{ group: 'g', topic: 't', partition: 0, currentOffset: 0n, leaderEpoch: null },
  ...{ logStartOffset: 0n, lastStableOffset: 0n, logEndOffset: 0n, unread: null },
  ...{ timeLagMs: 0, oldestAt: null, error: null, leaderId: 1 },
  ...{ retentionMs: null, retentionBytes: null, sizeBytes: null },
  ...{ consumerId: null, host: null, clientId: null },
}

export function buildRow(given: Partial<LagRow> = {}): LagRow {
  // The workloads build millions of rows, and a second spread is several times slower.
  const row = Object.assign({ ...blankRow, lastStableOffset: given.logEndOffset ?? 0n }, given)
  return 'unread' in given ? row : Object.assign(row, { unread: computeLag(row) })
}

const member = {
  ...{ memberId: 'm', instanceId: null, clientId: 'c', host: '/127.0.0.1', assignment: [] },
  ...{ targetAssignment: null, memberEpoch: null, upgraded: null },
}

export function buildGroup(rows: readonly LagRow[], { hasMembers = true } = {}): SampledGroup {
  const group = rows[0]?.group ?? 'g'
  const state = hasMembers ? 'Stable' : 'Empty'
  const description: GroupDescription = {
    ...{ groupId: group, type: 'classic', state, protocolType: 'consumer', assignor: 'range' },
    coordinator: { id: 1, host: 'b1', port: 9092, rack: null },
    members: hasMembers ? [member] : [],
    ...{ groupEpoch: null, targetAssignmentEpoch: null },
  }
  return { group, state, type: 'classic', description, error: null, rows }
}
