/** All simulations. Each plays one seed, and returns null or the failure with its time. */
import { playGroupsSeed } from './groups-play.ts'
import { playLogsSeed } from './logs/logs-play.ts'
import { playRaftSeed } from './raft-play.ts'
import type { Trace } from './trace.ts'
import { playDamageSeed } from './world/damage-play.ts'
import { playDeletionsSeed } from './world/deletions-play.ts'
import { playDisastersSeed } from './world/disasters-play.ts'
import { playElectionsSeed } from './world/elections-play.ts'
import { playHandoversSeed } from './world/handovers-play.ts'
import { playOffsetsSeed } from './world/offsets-play.ts'
import { playOutagesSeed } from './world/outages-play.ts'
import { playSeed } from './world/play.ts'
import { playPowerSeed } from './world/power-play.ts'
import { playReadersSeed } from './world/readers-play.ts'
import { playRegistrySeed } from './world/registry-play.ts'
import { playReplicasSeed } from './world/replicas-play.ts'
import { playRollbacksSeed } from './world/rollbacks-play.ts'
import { playSharesSeed } from './world/shares-play.ts'
import { playTransactionsSeed } from './world/transactions-play.ts'

export type Sim =
  | 'raft'
  | 'brokers'
  | 'groups'
  | 'readers'
  | 'deletions'
  | 'shares'
  | 'transactions'
  | 'offsets'
  | 'outages'
  | 'logs'
  | 'replicas'
  | 'handovers'
  | 'registry'
  | 'rollbacks'
  | 'damage'
  | 'disasters'
  | 'elections'
  | 'power'

type Play = (seed: number, trace?: Trace) => string | null | Promise<string | null>

export const plays: Record<Sim, Play> = {
  /** Raft cores. */
  raft: playRaftSeed,
  /** Whole brokers with a producer. */
  brokers: playSeed,
  /** The core of one group. */
  groups: playGroupsSeed,
  /** Whole brokers with a consumer group. */
  readers: playReadersSeed,
  /** Whole brokers with readers and a writer whose topic is deleted. */
  deletions: playDeletionsSeed,
  /** Whole brokers with a share group. */
  shares: playSharesSeed,
  /** Whole brokers with transactions. */
  transactions: playTransactionsSeed,
  /** Whole brokers with committed offsets whose topics are deleted and created again. */
  offsets: playOffsetsSeed,
  /**
   * Whole brokers with consumers that lose their coordinator, the log of a leader, or responses.
   */
  outages: playOutagesSeed,
  /** The logs of one broker during compaction. */
  logs: playLogsSeed,
  /** Whole brokers: in-sync replicas and leaders. */
  replicas: playReplicasSeed,
  /** Whole brokers that take over before they are ready, and batches that are split. */
  handovers: playHandoversSeed,
  /** Whole brokers with the schema registry. */
  registry: playRegistrySeed,
  /** Whole brokers with rollbacks and reverts whose client may give up. */
  rollbacks: playRollbacksSeed,
  /** Whole brokers, one of which has a damaged file after a full outage. */
  damage: playDamageSeed,
  /** Whole brokers after many elections, with any damage on any number of them. */
  disasters: playDisastersSeed,
  /** Whole brokers of a local cluster that crash and are partitioned during elections. */
  elections: playElectionsSeed,
  /** Whole brokers that all lose their power while replicas move, return or are rolled back. */
  power: playPowerSeed,
}
