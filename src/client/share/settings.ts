import { type ConsumerSettings, consumerSettings } from '../consumer/settings.ts'

/** Names and defaults are those of Kafka's configurations. */
export type ShareSettings = Pick<
  ConsumerSettings,
  | 'fetchMinBytes'
  | 'fetchMaxBytes'
  | 'fetchMaxWaitMs'
  | 'checkCrcs'
  | 'allowAutoCreateTopics'
  | 'clientRack'
  | 'maxPollIntervalMs'
> & {
  groupId: string
  /**
   * With `implicit`, the next `poll` or `commit` accepts the records that have no acknowledgement.
   * With `explicit`, each record needs one before the next `poll`.
   */
  acknowledgementMode: 'implicit' | 'explicit'
  /** Only `record_limit` makes a broker cut a batch to keep to `maxPollRecords` (KIP-1206). */
  acquireMode: 'batch_optimized' | 'record_limit'
  maxPollRecords: number
}

export type ShareOptions = Pick<ShareSettings, 'groupId'> & Partial<ShareSettings>

export function shareSettings(
  options: ShareOptions,
  client: { defaultApiTimeoutMs: number },
): ShareSettings {
  return {
    ...consumerSettings({}, client),
    acknowledgementMode: 'implicit',
    acquireMode: 'batch_optimized',
    maxPollRecords: 500,
    ...options,
  }
}
