import { clusterWide, long, string, table } from '../configs.ts'
import { groupsConfigs } from './broker-groups.ts'
import { logConfigs } from './broker-log.ts'
import { networkConfigs } from './broker-network.ts'
import { quorumConfigs } from './broker-quorum.ts'
import { remoteConfigs } from './broker-remote.ts'
import { serverConfigs } from './broker-server.ts'
import { transactionsConfigs } from './broker-transactions.ts'
import { keepBeforeConfig } from './keep-before.ts'
import { atLeast } from './validators.ts'

/**
 * Limits that can only be set dynamically, and that do not exist until then. As in Kafka, they are
 * shown only if they are set.
 */
export const throttleConfigs = table({
  'follower.replication.throttled.rate': long(undefined, clusterWide, atLeast(0)),
  'leader.replication.throttled.rate': long(undefined, clusterWide, atLeast(0)),
  'replica.alter.log.dirs.io.max.bytes.per.second': long(undefined, clusterWide, atLeast(0)),
})

/** Whether a broker's dynamic config also suits another broker of its cluster. */
export const isTransferable = (name: string): boolean =>
  !Object.hasOwn(throttleConfigs, name) &&
  !['cordoned.log.dirs', 'listeners', 'advertised.listeners'].includes(name)

/** Kafka doesn't declare it, so its value would be hidden like a secret. */
export const keepBefore = table({ [keepBeforeConfig]: string(null, clusterWide) })[keepBeforeConfig]

/** All configurations of a broker or controller. */
export const brokerConfigs = {
  ...groupsConfigs,
  ...logConfigs,
  ...networkConfigs,
  ...quorumConfigs,
  ...remoteConfigs,
  ...serverConfigs,
  ...transactionsConfigs,
}
