/** Samples as `LagSampler` would take them. */
import type { GroupDescription } from '../../../src/client/admin/describe-groups.ts'
import { computeLag } from '../../../src/inspect/lag/compute.ts'
import type { LagRow, SampledGroup } from '../../../src/inspect/lag/sampler.ts'

export function buildRow(given: Partial<LagRow> = {}): LagRow {
  const row = {
    ...{ group: 'g', topic: 't', partition: 0, currentOffset: 0n, leaderEpoch: null },
    ...{ logStartOffset: 0n, lastStableOffset: given.logEndOffset ?? 0n, logEndOffset: 0n },
    ...{ timeLagMs: 0, oldestAt: null, error: null, leaderId: 1 },
    ...{ retentionMs: null, retentionBytes: null, sizeBytes: null },
    ...{ consumerId: null, host: null, clientId: null },
    ...given,
  }
  return { unread: computeLag(row), ...row }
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
