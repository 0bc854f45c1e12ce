/** The internal topics of the coordinators, and the configurations that they are created with. */

import { offsetsTopic } from '../../protocol/names.ts'
import type { Settings } from '../configs/settings.ts'

export interface NewTopic {
  readonly name: string
  readonly numPartitions: number
  readonly replicationFactor: number
  readonly configs: readonly { name: string; value: string }[]
}

export const transactionsTopic = '__transaction_state'
export const shareStateTopic = '__share_group_state'

type SizedName =
  | 'offsets.topic.replication.factor'
  | `${'transaction.state.log' | 'share.coordinator.state.topic'}.${'replication.factor' | 'min.isr'}`

/** Null for any other topic. `sized` replaces the settings that follow a local cluster's size. */
export function internalTopic(
  name: string,
  settings: Settings,
  sized?: ReadonlyMap<string, number>,
): NewTopic | null {
  const getSized = (config: SizedName) => sized?.get(config) ?? settings.get(config)
  switch (name) {
    case offsetsTopic:
      return {
        name,
        numPartitions: settings.get('offsets.topic.num.partitions'),
        replicationFactor: getSized('offsets.topic.replication.factor'),
        configs: [
          { name: 'cleanup.policy', value: 'compact' },
          { name: 'compression.type', value: 'producer' },
          { name: 'segment.bytes', value: String(settings.get('offsets.topic.segment.bytes')) },
        ],
      }
    case transactionsTopic:
      return {
        name,
        numPartitions: settings.get('transaction.state.log.num.partitions'),
        replicationFactor: getSized('transaction.state.log.replication.factor'),
        configs: [
          { name: 'cleanup.policy', value: 'compact' },
          { name: 'compression.type', value: 'uncompressed' },
          {
            name: 'segment.bytes',
            value: String(settings.get('transaction.state.log.segment.bytes')),
          },
          {
            name: 'min.insync.replicas',
            value: String(getSized('transaction.state.log.min.isr')),
          },
          { name: 'unclean.leader.election.enable', value: 'false' },
        ],
      }
    case shareStateTopic:
      return {
        name,
        numPartitions: settings.get('share.coordinator.state.topic.num.partitions'),
        replicationFactor: getSized('share.coordinator.state.topic.replication.factor'),
        configs: [
          // The coordinator itself deletes the records that nobody needs.
          { name: 'cleanup.policy', value: 'delete' },
          { name: 'retention.ms', value: '-1' },
          { name: 'compression.type', value: 'producer' },
          {
            name: 'segment.bytes',
            value: String(settings.get('share.coordinator.state.topic.segment.bytes')),
          },
          {
            name: 'min.insync.replicas',
            value: String(getSized('share.coordinator.state.topic.min.isr')),
          },
        ],
      }
    default:
      return null
  }
}
