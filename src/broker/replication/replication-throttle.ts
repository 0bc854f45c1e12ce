/**
 * The replication throttle of a leader or a follower (KIP-73). It limits how fast replicas that are
 * not in sync are copied, so that a reassignment leaves disk and network to clients.
 *
 * `<side>.replication.throttled.rate` of the broker has the limit. The topic's
 * `<side>.replication.throttled.replicas` names the replicas that it applies to.
 */
import type { Clock } from '../../host/clock.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { isThrottledReplica } from '../../protocol/configs/throttled-replicas.ts'
import type { Settings } from '../configs/settings.ts'
import { RateLimit } from './rate-limit.ts'

export interface ThrottleOptions {
  readonly side: 'leader' | 'follower'
  readonly brokerId: number
  readonly clock: Clock
  readonly settings: Settings
  readonly image: () => MetadataImage
}

const lists = {
  leader: 'leader.replication.throttled.replicas',
  follower: 'follower.replication.throttled.replicas',
} as const

export class ReplicationThrottle {
  readonly #options: ThrottleOptions
  readonly #limit: RateLimit

  constructor(options: ThrottleOptions) {
    this.#options = options
    const { settings, side } = options
    this.#limit = new RateLimit({
      ...options,
      name: `${side}.replication.throttled.rate`,
      window: {
        count: settings.get('replication.quota.window.num'),
        lengthMs: settings.get('replication.quota.window.size.seconds') * 1000,
      },
    })
  }

  appliesTo(topic: string, partition: number): boolean {
    if (this.#limit.bytesPerSecond === null) return false
    const { side, brokerId, settings } = this.#options
    const list = settings.topic(topic).get(lists[side])
    return isThrottledReplica(list, { partition, brokerId })
  }

  get isExceeded(): boolean {
    return this.#limit.isExceeded
  }

  record(bytes: number): void {
    this.#limit.record(bytes)
  }
}
