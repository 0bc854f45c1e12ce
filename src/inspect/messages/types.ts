/**
 * Records as a console shows them, and the requests for them. `wire.ts` can convert all of these
 * types to JSON. A bigint is a 64-bit integer of Kafka.
 */
import type { ShownTopic } from './existing-topic.ts'

/** A key, a value, or the value of a header. */
export interface PartView {
  /** `json` is an object or an array. `binary` is not valid UTF-8, or has control characters. */
  readonly kind: 'json' | 'text' | 'binary'
  /** The text. For `binary`, the bytes in base64. If `isCut`, only the beginning. */
  readonly text: string
  /** The number of bytes of the complete part. */
  readonly size: number
  readonly isCut: boolean
  /**
   * The name and version of the schema with which the part was written. `text` is then what the
   * bytes mean, which is mostly JSON, and `size` is still the number of the bytes.
   */
  readonly schema?: string
}

export interface HeaderView {
  readonly key: string
  readonly value: PartView | null
  /** Set for a well-known header whose value is a binary number. */
  readonly number?: string
}

export interface MessageView {
  readonly topic: string
  /** Set by a search, so that the record can be read again. */
  readonly topicId?: string | undefined
  readonly partition: number
  readonly offset: bigint
  /** In milliseconds. −1 if the record has none. */
  readonly timestamp: bigint
  /** Whether the broker set the timestamp when it appended the record. */
  readonly isAppendTime: boolean
  /** Set if the record's transaction was aborted, so `read_committed` consumers skip it. */
  readonly isAborted?: true
  /** Its transaction, or an earlier one in the partition, is still open. */
  readonly isUnstable?: true
  readonly leaderEpoch: number
  readonly key: PartView | null
  /** Null for a tombstone. */
  readonly value: PartView | null
  readonly headers: readonly HeaderView[]
}

/** A record must meet all of these conditions. */
export interface MessageFilter {
  /** A text that the key, the value, or the name or value of a header contains. */
  readonly text?: string
  /** Whether `text` ignores upper and lower case. */
  readonly ignoresCase?: boolean
  /** The complete key. */
  readonly key?: string
  /** Conditions as `--where` takes them, such as `$.user.id=5` or `header.trace~^a`. */
  readonly where?: readonly string[]
}

export type Positions = readonly {
  readonly partition: number
  readonly offset: bigint
  /** In a bookmark, the leader's epoch when the offset was reached, which reveals a truncation. */
  readonly leaderEpoch?: number | undefined
}[]

/** The timestamp tells a listed record from another that gets its offset after a truncation. */
export type ShownRecord = Positions[number] & { readonly timestamp?: bigint }

/**
 * The start and the direction of a search. `newest` and `older` go back in time, all others go
 * forward. `live` begins after the last record.
 */
export type SearchStart =
  | 'newest'
  | 'oldest'
  | 'live'
  | { readonly offset: bigint }
  /** In milliseconds. */
  | { readonly time: number }
  /** Continues an earlier search. */
  | { readonly older: Positions }
  | { readonly newer: Positions }

/** Where a search that follows the topic continues, without missing or repeating a record. */
export interface Bookmark {
  /** For `{ newer }`. Any other partition was added later, and is read from its beginning. */
  readonly next: Positions
  /** The partitions that have had no leader since the search began at this time. */
  readonly offline?: { readonly partitions: readonly number[]; readonly since: number } | undefined
}

export interface MessageQuery extends Pick<Bookmark, 'offline'> {
  readonly topic: string
  /** The topic that the query's offsets belong to. By default, the one that has the name now. */
  readonly topicId?: string | undefined
  /** All by default. */
  readonly partitions?: readonly number[]
  readonly from: SearchStart
  /** Only records from this time on, in milliseconds. */
  readonly since?: number
  /** Only records before this time, in milliseconds. */
  readonly until?: number
  /** Keeps reading past the first record from `until` on, because older ones may follow it. */
  readonly allowsUnorderedTimes?: boolean
  /** Only records before these offsets. */
  readonly before?: Positions
  /**
   * The search ends after this number of matches. A search that follows the topic does not end. It
   * returns at most this number of matches at once, the newest, and only counts the others. No
   * limit by default.
   */
  readonly limit?: number
  readonly filter?: MessageFilter
  /** Whether to wait for new records at the end of the topic. `live` implies it. */
  readonly follows?: boolean
  /** Leave out records of transactions that are open or were aborted. */
  readonly isCommittedOnly?: boolean
  /** The maximum number of bytes of each key or value in a view. */
  readonly partBytesMax?: number
}

/** The records that one cause has kept a filter from testing. */
export interface Unsearched {
  readonly count: number
  /** What was wrong with the first one. */
  readonly reason: string
}

export interface UnsearchedCounts {
  /** A registry's failure has left these as bytes. */
  readonly undecoded?: Unsearched | undefined
  /** These have a value that can't be compared or has no readable fields. Lines of advice follow the reason. */
  readonly uncompared?: Unsearched | undefined
}

export interface SearchProgress extends UnsearchedCounts {
  /** The topic that is being searched. */
  readonly topicId: string
  /** The number of records that were tested. */
  readonly tested: number
  readonly fetchedBytes: number
  /** The number of matches, including those that were only counted. */
  readonly found: number
  /** The searched part of the offsets, from 0 to 1. */
  readonly share: number
  /** The time that the search has reached in all partitions, in milliseconds. */
  readonly reached: number | null
  /** Says that a condition has read a time without a zone as local time, which isn't UTC. */
  readonly localTimeNotice?: string | undefined
  /** The zone of local times, for a viewer who may be in another. Set if a condition has a time. */
  readonly timeZone?: string | undefined
  /** The number of corrupt batches, which could not be read. */
  readonly unreadable: number
  /** The partitions without a leader that responds, which could not be searched. */
  readonly withoutLeader: readonly number[]
  /** Why, for each of them. */
  readonly outages?: readonly SearchOutage[]
  /** The number of offsets that were deleted before a search that follows the topic read them. */
  readonly deleted?: number
  /** The partitions whose logs have ended before the offset that such a search had reached. */
  readonly truncated?: readonly number[]
  /** The partitions that such a search has entered by timestamp, because they had been offline. */
  readonly joinedByTime?: readonly number[]
}

/** What has happened to the topic that a search follows. One that has `returned` has its old ID. */
export type TopicChange = 'deleted' | 'recreated' | 'returned'

export interface SearchOutage {
  readonly partition: number
  readonly reason: string
  readonly brokers: readonly number[]
  readonly message: string
}

export interface SearchResult {
  readonly why: 'limit' | 'end' | 'stopped'
  readonly progress: SearchProgress
  /** The positions from which a search for older records can continue. Null if there are none. */
  readonly older: Positions | null
  readonly newer: Positions
  /** Whether a partition was only read up to its first record from `until` on. */
  readonly isCutAtUntil: boolean
}

/** Copies records to another topic, or to the topic from which they came. */
export interface ResendRequest {
  readonly topic: string
  /** As in `MessageQuery`. */
  readonly topicId?: string | undefined
  readonly records: readonly ShownRecord[]
  /** By default, the original topic that the headers of each dead letter name. */
  readonly to?: { readonly topic: string }
  /** The targets that a form has shown. Nothing is sent if one has been recreated since. */
  readonly targets?: readonly ShownTopic[]
  /** Only find out to which topics the records would go. */
  readonly isDryRun?: boolean
}

export interface ResendResult {
  /** The number of written records by topic. With `isDryRun`, the records that would be written. */
  readonly sent: readonly { readonly topic: string; readonly count: number }[]
  /** The number of records without the name of a topic, or whose topic cannot be written to. */
  readonly withoutTarget: number
  /** Sentences about skipped records and topics, and a tombstone that may have left a value. */
  readonly problems: readonly string[]
  /** Set by a dry run if records stay in another partition than the partitioner would choose. */
  readonly placement?: string
  /** The number of chosen records that no longer exist. */
  readonly missing: number
  /** The error that ended the copy early. Null if there was none, or if it was stopped. */
  readonly error: string | null
  /** The number of records without a response. They may have been written or not. */
  readonly uncertain: number
  /** A request that copies the rest. Null if nothing is left. */
  readonly left: ResendRequest | null
}
