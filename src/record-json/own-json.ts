/** Finds what gets lost if a user's own JSON happens to have only the fields of a record. */

/** In 1973 as milliseconds, and in the year 5138 as seconds. */
const secondsMax = 1e11
const ignoredFields = ['topic', 'offset', 'leaderEpoch', 'timestampType']

export type Loss = {
  readonly kind: 'seconds' | 'no value' | 'lost field' | 'ignored field'
  /** Continues a sentence about the object. */
  readonly text: string
}

/** Whether a consumer has printed the object. A filter such as `jq` may have removed fields. */
export function isConsumerOutput(object: Record<string, unknown>): boolean {
  if (!('value' in object)) return false
  if ('timestampType' in object || 'leaderEpoch' in object) return true
  // Other programs use these names too, so the values have to fit as well.
  const { offset, timestamp } = object
  const isPlaced = /^\d+$/.test(String(offset)) && ('topic' in object || 'partition' in object)
  return isPlaced && !isInSeconds(timestamp)
}

export const isInSeconds = (timestamp: unknown): timestamp is number =>
  typeof timestamp === 'number' && timestamp >= 0 && timestamp < secondsMax

/** The worst comes first. `topic` is the topic that receives the record. */
export function findLosses(object: Record<string, unknown>, topic: string): Loss[] {
  const losses: Loss[] = []
  const { timestamp } = object
  if (isInSeconds(timestamp)) {
    const day = new Date(timestamp).toISOString().slice(0, 10)
    losses.push({
      kind: 'seconds',
      text: `has the timestamp ${timestamp}, which is ${day} in milliseconds, so retention will delete the record`,
    })
  }
  if (!('value' in object)) {
    const result =
      'key' in object
        ? 'a tombstone, which deletes its key in a compacted topic'
        : 'an empty record'
    losses.push({ kind: 'no value', text: `has no "value", so it becomes ${result}` })
  }
  const ignored = ignoredFields.find(
    (name) => name in object && !(name === 'topic' && object.topic === topic),
  )
  if (ignored !== undefined) {
    // With a key, it's probably what a filter has left of a consumer's output.
    const kind = 'key' in object ? 'ignored field' : 'lost field'
    losses.push({ kind, text: `has the field "${ignored}", which is not stored` })
  }
  return losses
}
