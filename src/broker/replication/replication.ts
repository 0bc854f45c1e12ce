/**
 * Replication between brokers: fetches from the leaders, proposes ISR changes to the controller,
 * and keeps replicas in the log directories where they belong.
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { PartitionEffect } from '../../partition/partition.ts'
import type { Settings } from '../configs/settings.ts'
import { DirectoryMoves } from '../directories/directory-moves.ts'
import { DirectoryReports } from '../directories/directory-reports.ts'
import type { Logger } from '../logger.ts'
import type { NodeConnections } from '../network/node-connections.ts'
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts'
import type { HostedReplica } from './hosted-replica.ts'
import { InSyncProposals } from './in-sync-proposals.ts'
import { type FetcherOptions, ReplicaFetcher } from './replica-fetcher.ts'
import { ReplicationThrottle } from './replication-throttle.ts'

export interface ReplicationOptions {
  readonly brokerId: number
  readonly connections: NodeConnections
  readonly clock: Clock
  readonly logger: Logger
  readonly settings: Settings
  readonly image: () => MetadataImage
  readonly quorum: () => MetadataQuorum
  readonly logs: LogManager
  readonly hosted: () => Iterable<HostedReplica>
  /** Whether further replicas are about to be created. */
  readonly isCreating: () => boolean
  readonly beforeTruncation: FetcherOptions['beforeTruncation']
}

export class Replication {
  readonly leaderThrottle: ReplicationThrottle
  readonly directoryMoves: DirectoryMoves
  readonly #followerThrottle: ReplicationThrottle
  readonly #proposals: InSyncProposals
  readonly #options: ReplicationOptions
  readonly #fetchers = new Map<number, ReplicaFetcher>()
  readonly #directoryReports: DirectoryReports
  #cancelCheck: Cancel = () => {}

  constructor(options: ReplicationOptions) {
    this.#options = options
    this.#directoryReports = new DirectoryReports(options)
    this.directoryMoves = new DirectoryMoves({
      ...options,
      report: () => this.#directoryReports.changed(),
    })
    this.leaderThrottle = new ReplicationThrottle({ ...options, side: 'leader' })
    this.#followerThrottle = new ReplicationThrottle({ ...options, side: 'follower' })
    this.#proposals = new InSyncProposals({
      ...options,
      perform: (hosted, effects) => this.perform(hosted, effects),
    })
  }

  start(): void {
    const { clock, settings } = this.#options
    const lagTimeMaxMs = Number(settings.get('replica.lag.time.max.ms'))
    const check = () => {
      for (const hosted of this.#options.hosted()) {
        this.perform(hosted, hosted.step({ kind: 'check-in-sync' }, clock.monotonic()))
      }
      this.#cancelCheck = clock.schedule(lagTimeMaxMs / 2, check)
    }
    this.#cancelCheck = clock.schedule(lagTimeMaxMs / 2, check)
    this.#directoryReports.start()
  }

  close(): void {
    this.#cancelCheck()
    this.#proposals.close()
    this.#directoryReports.close()
    this.directoryMoves.close()
    for (const fetcher of this.#fetchers.values()) fetcher.close()
    this.#options.connections.close()
  }

  /** Carries out effects of the partition core. */
  perform(hosted: HostedReplica, effects: readonly PartitionEffect[]): void {
    for (const effect of effects) {
      switch (effect.kind) {
        case 'began-following':
          this.#stopFetching(hosted)
          this.directoryMoves.resume(hosted)
          this.#fetcher(effect.leaderId).add(hosted)
          break
        case 'began-leading':
          this.directoryMoves.resume(hosted)
          this.#stopFetching(hosted)
          break
        case 'resigned':
          this.#stopFetching(hosted)
          break
        case 'propose':
          this.#proposals.propose(hosted, effect)
          break
        case 'high-watermark':
          break
      }
    }
  }

  /**
   * Called when the metadata of the partition have changed. A move may have waited for the
   * controller to record the new directory. The recorded directory of a new replica, or after a
   * cancelled move, may be wrong.
   */
  assigned(hosted: HostedReplica): void {
    if (hosted.move !== null) hosted.notify()
    // A report looks at all replicas, so ask for one only if it is needed.
    if (this.#directoryReports.isMisplaced(hosted)) this.#directoryReports.changed()
  }

  /** Before metadata.version 3.7-IV2 the controller could not record log directories. */
  featuresChanged(): void {
    this.#directoryReports.changed()
  }

  #fetcher(leaderId: number): ReplicaFetcher {
    const known = this.#fetchers.get(leaderId)
    if (known !== undefined) return known
    const { brokerId, connections, clock, logger, settings, quorum, isCreating } = this.#options
    const fetcher = new ReplicaFetcher({
      brokerId,
      leaderId,
      brokerEpoch: () => quorum().brokerEpoch,
      connections,
      clock,
      logger,
      settings,
      throttle: this.#followerThrottle,
      isCreating,
      beforeTruncation: this.#options.beforeTruncation,
    })
    this.#fetchers.set(leaderId, fetcher)
    return fetcher
  }

  #stopFetching(hosted: HostedReplica): void {
    for (const fetcher of this.#fetchers.values()) fetcher.remove(hosted)
  }
}
