interface Reading {
  readonly state: string
  /** The topics in which a consumer owns a partition. */
  readonly assigned: readonly string[]
  readonly subscribed: readonly string[]
}

/** Whether a running group reads other topics, but not this one. During a rebalance, nobody knows. */
export const isUnsubscribed = (topic: string, { state, assigned, subscribed }: Reading): boolean =>
  state === 'Stable' &&
  assigned.length > 0 &&
  !assigned.includes(topic) &&
  !subscribed.includes(topic)
