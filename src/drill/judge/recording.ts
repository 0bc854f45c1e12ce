/** What was recorded during one run of the service. The judge knows nothing else. */

export interface Content {
  /** Text, or JSON if the record has a schema. */
  readonly key: string | null
  readonly value: string | null
}

export interface Placed extends Content {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Only output records have it. */
  readonly exact?: ExactContent
}

/** Bytes, or the JSON that a schema has decoded them to. */
export interface ExactContent {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly (readonly [name: string, value: Buffer | null])[]
  readonly hasKeySchema: boolean
  /** The name of the value's schema, without its version. */
  readonly schema: string | null
  /** The ID or GUID in the registry, for each part that was decoded. */
  readonly schemaIds?: { readonly [part in 'keySchema' | 'schema']: number | string | undefined }
}

export interface Sent extends Placed {
  /** Its position in the input, which is the same in every run. −1 for an injected bad record. */
  readonly index: number
}

/** The "topic" of the lines that `--check` prints. No real topic can have this name. */
export const checkTopic = '--check output'

export interface Recording {
  readonly sent: readonly Sent[]
  /** What `read_committed` finds in all other topics, in offset order within each partition. */
  readonly written: readonly Placed[]
  /** By `partitionName`. The lowest offset if several groups read the partition. */
  readonly committed: ReadonlyMap<string, number>
  /** The offset ranges that the service has fetched, by `partitionName`. */
  readonly fetched: ReadonlyMap<string, readonly (readonly [from: number, to: number])[]>
  /** False if fetches may be missing, because a broker has lost its timeline. */
  readonly hasAllFetches: boolean
  /** False if the drill itself may have sent a key's records out of order. */
  readonly isInputOrdered: boolean
  /** How often the service exited by itself. */
  readonly exits: number
  /** Why `--check` failed. Null if it succeeded or wasn't given. */
  readonly checkFailure: string | null
}

export const partitionName = (at: Pick<Placed, 'topic' | 'partition'>): string =>
  `${at.topic} ${at.partition}`

export const recordName = (record: Placed): string => `${partitionName(record)}:${record.offset}`

export const isCommitted = ({ committed }: Recording, record: Placed): boolean =>
  (committed.get(partitionName(record)) ?? -1) > record.offset

export const isFetched = ({ fetched }: Recording, record: Placed): boolean =>
  fetched
    .get(partitionName(record))
    ?.some(([from, to]) => from <= record.offset && record.offset < to) ?? false
