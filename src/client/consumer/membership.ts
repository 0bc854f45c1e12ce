import { KafkaError } from '../../protocol/errors.ts'
import type { Assignor } from '../assignors/assignor.ts'
import { range } from '../assignors/range.ts'
import { roundRobin } from '../assignors/round-robin.ts'
import { cooperativeSticky, sticky } from '../assignors/sticky.ts'
import type { Cluster } from '../cluster.ts'
import { ClassicMember } from './classic-member.ts'
import { ConsumerMember } from './consumer-member.ts'
import type { MemberCallbacks, Membership } from './group.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { ConsumerSettings } from './settings.ts'

export function membershipOf(
  cluster: Cluster,
  settings: ConsumerSettings,
  group: { coordinator: GroupCoordinator; callbacks: MemberCallbacks },
): Membership {
  const ofGroup = { ...settings, groupId: settings.groupId! }
  if (settings.groupProtocol === 'consumer') return new ConsumerMember(cluster, ofGroup, group)
  const chosen = settings.assignors.map((name) => {
    const assignor = assignors.get(name)
    if (assignor !== undefined) return assignor
    const names = [...assignors.keys()].join(', ')
    throw new KafkaError(
      'INVALID_CONFIG',
      `unknown assignor ${name}; the supported ones are ${names}`,
    )
  })
  return new ClassicMember(cluster, ofGroup, { ...group, assignors: chosen })
}

/** By the names in the JoinGroup request. */
export const assignors: ReadonlyMap<string, Assignor> = new Map(
  [range, roundRobin, sticky, cooperativeSticky].map((each) => [each.name, each]),
)
