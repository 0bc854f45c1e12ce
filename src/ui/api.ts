/**
 * The messages between the web UI and its server, where `inspect` and `operations` have no type for
 * them. `calls.ts` declares the calls, and `wire.ts` encodes the messages as JSON.
 */

import type { Origin } from '../inspect/messages/dead-letter-formats.ts'
import type { ShownTopic } from '../inspect/messages/existing-topic.ts'
import type { Match } from '../inspect/messages/match.ts'
import type {
  MessageQuery,
  MessageView,
  Positions,
  SearchProgress,
  SearchResult,
  TopicChange,
  Unsearched,
} from '../inspect/messages/types.ts'
import type {
  ClusterView,
  Focus,
  GroupDetail,
  GroupView,
  TopicDetail,
  TopicView,
} from '../inspect/types.ts'
import type { ProducedMessage } from '../operations/messages/produce.ts'
import type { CompatibilityLevel } from '../schemas/compatibility.ts'

/** `locked`: the cluster is not the local one, and nobody has allowed changes yet. */
export type Access = 'full' | 'locked' | 'read-only'

/** The call `clusters` answers with these. */
export interface ClusterChoice {
  /** A name of `jackdaw clusters`, or the home of a local cluster. Empty for the first cluster. */
  readonly id: string
  readonly name: string
}

/** Tells a cluster from one that has taken its URL, its profile's name or its address. */
export interface ClusterIdentity {
  /** A digest of the configured registry, and of the home or else the profile, addresses and route. */
  readonly location: string
  /** Empty until the cluster has answered, and for a home, whose ID changes with every reset. */
  readonly clusterId: string
}

export interface Target extends ClusterIdentity {
  /** For dialogs: the cluster's name, with its home or addresses, and any configured registry. */
  readonly title: string
  /** The `--home` that a suggested command needs. */
  readonly home?: string | undefined
}

export interface Changed<Item> {
  /** New and changed items. */
  readonly set: readonly Item[]
  /** The names of those that are gone. */
  readonly gone: readonly string[]
}

/** Where the replicas of a partition are. */
export interface Place {
  readonly topic: string
  readonly partition: number
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Absent unless a reassignment is adding replicas. */
  readonly reassignment?: { readonly adding: readonly number[] }
}

/** The call `watch` answers with these until the page leaves. */
export interface Update {
  readonly cluster: Omit<ClusterView, 'topics' | 'groups'>
  readonly target: Target
  readonly access: Access
  /** `rates` and `lags` are empty for what is not on the screen. */
  readonly topics: Changed<TopicView>
  readonly groups: Changed<GroupView>
  /**
   * Records per second of all topics but the internal ones, in the last minutes. Absent if they are
   * as before.
   */
  readonly written?: readonly (number | null)[]
  /** Absent if they are as before. Null if there are too many to draw. */
  readonly places?: readonly Place[] | null
  /** For a focus with a topic and groups: that topic's groups. Absent if they are as before. */
  readonly topicGroups?: { readonly topic: string; readonly groups: readonly GroupView[] } | null
  /** The topic and the group of the focus. Absent if they are as before. */
  readonly topic?: TopicDetail | null
  readonly group?: GroupDetail | null
}

export interface WatchInput {
  /** Chosen by the page. The call `focus` names it. */
  readonly viewer: string
  readonly focus: Focus
}

export interface BrokerInput {
  readonly id: number
  readonly action: 'kill' | 'stop' | 'pause' | 'resume' | 'start'
}

export interface CreateTopicInput {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
}

export interface AddUserInput {
  readonly user: string
  /** Empty for a random one. */
  readonly password: string
  /** Whether the dialog offered to add the user, or to change a password. It does nothing else. */
  readonly isNew?: boolean
}

export interface AddedUser {
  readonly madePassword: string | null
  /** Whether the local cluster has no listener at which users log in. */
  readonly lacksListener: boolean
}

export type SettingsInput = { topic: string } | { broker: number } | { group: string }

export interface SettingView {
  readonly name: string
  readonly value: string | null
  /** Whether the topic, broker or group has a value of its own. */
  readonly isOwn: boolean
  readonly isReadOnly: boolean
  readonly documentation: string | null
}

export interface ChangeSettingInput extends ShownTopic {
  readonly name: string
  /** Null gives the topic the broker's default again. */
  readonly value: string | null
  /** The value that the dialog has shown. A script has seen none. */
  readonly shownValue?: string | null
}

/** The beginning of a record, for a list. A topic may have thousands of new ones in a second. */
export interface MessageRow {
  readonly partition: number
  readonly offset: string
  readonly timestamp: number
  /** All digits of a timestamp that is too large for a date. */
  readonly rawTimestamp?: string
  /** Bytes that are no text are hexadecimal digits. */
  readonly key: string | null
  readonly value: string | null
  /** The name and version of the schema of the value. */
  readonly schema?: string
  readonly isAborted?: true
  readonly isUnstable?: true
  /** The fields that `RowsInput` names. Null if the value lacks one, `?` if it's too large. */
  readonly fields?: readonly (string | null)[]
  /** What the search has found in the record. */
  readonly match?: Match
}

/** How to decode keys and values. The default is the server's. */
export interface FormatChoice {
  readonly keyFormat?: string | undefined
  readonly valueFormat?: string | undefined
}

export interface RowsInput extends MessageQuery, FormatChoice {
  /** Paths in values that are JSON, such as `$.customer.city`. */
  readonly fields: readonly string[]
}

export interface SaveInput
  extends Pick<RowsInput, 'topic' | 'topicId' | 'fields' | keyof FormatChoice> {
  readonly format: 'json' | 'csv'
  /** The rows of the list, in its order. */
  readonly records: readonly Pick<MessageView, 'partition' | 'offset' | 'timestamp'>[]
}

/** The last value of `recordLines`. The records that it doesn't count no longer exist. */
export interface Saved {
  readonly saved: number
  readonly aborted: number
  /** As in `MessageView.isUnstable`. */
  readonly unstable: number
  /** The saved records that a registry's failure has left as bytes. */
  readonly undecoded?: Unsearched | undefined
}

/** The call `fields` answers with the paths of the fields of these records. */
export interface FieldsInput {
  readonly topic: string
  readonly records: Positions
}

/** The call `messages` takes a `RowsInput` and answers with these. */
export interface MessageUpdate {
  readonly found: readonly MessageRow[]
  /** So many more matches came in the same moment. */
  readonly skipped?: number
  readonly progress?: SearchProgress
  /** A live search's `Bookmark` after these rows, as `toWire` writes it. */
  readonly bookmark?: string
  /** With `recreated` or `returned`, the search starts again, so all earlier records are obsolete. */
  readonly topicChange?: TopicChange
  /** At the end, without records. */
  readonly result?: SearchResult
}

export interface RecordPlace {
  readonly topic: string
  readonly topicId?: string | undefined
  readonly partition: number
  readonly offset: bigint
}

/** The schema of a key or value. */
export interface SchemaName {
  /** The short name and the version, such as `Order v3`. */
  readonly title: string
  readonly subject: string
  readonly version?: number | undefined
}

/** Key and value are as they were written, so that they can be written again. */
export interface FullRecord extends MessageView {
  /** Where the connection's partitioner puts the key now. Null if the key doesn't decide that. */
  readonly keyPartition: number | null
  /** With a line for each member. Null for a part that is not JSON and has no schema. */
  readonly layouts: { readonly key: string | null; readonly value: string | null }
  readonly schemas: { readonly key: SchemaName | null; readonly value: SchemaName | null }
  /** What restores a decoded part's schema when it's produced again. */
  readonly schemaOrigins: { readonly key: string | null; readonly value: string | null }
  /** The names of the formats that were used instead of a registry's schema. */
  readonly formats: { readonly key: string | null; readonly value: string | null }
  /** Why a part that names a schema is not decoded. */
  readonly problem: string | null
  /** Where a dead letter came from. */
  readonly origin: Origin | null
}

/** Text, or bytes in hexadecimal digits. */
export interface Written {
  readonly text: string
  readonly isHex: boolean
  /** Encodes the text as `--key-format` and `--value-format` do. */
  readonly format?: string
  /** Present if the text is JSON to encode with the topic's subject. */
  readonly schema?: {
    readonly message?: string | undefined
    /** From the `PartSchema` that the form has shown. A script has seen none. */
    readonly guid?: string | undefined
    /** From `FullRecord.schemaOrigins`. A copy keeps its version instead of taking the latest. */
    readonly origin?: string | undefined
    /** A copy's text before any edit. With `origin`, it gives the original bytes. */
    readonly originalText?: string | undefined
  }
}

/** The latest version of the subject for a topic's keys or values. */
export interface PartSchema {
  readonly title: string
  /** A recreated subject repeats the version numbers, and a new registry the IDs. */
  readonly guid: string
  /** One for each Protobuf message, and one for other schemas. */
  readonly examples: readonly { readonly message?: string | undefined; readonly text: string }[]
}

export type TopicSchemas = { readonly [side in 'key' | 'value']: PartSchema | null }

/** Why a key or value doesn't fit its schema or format. */
export interface PartFault {
  readonly side: 'key' | 'value'
  /** Such as `items[3].price`. */
  readonly path: string | null
  readonly text: string
  /** Set if the form has shown another version. */
  readonly latest?: PartSchema
}

export type Produced = ProducedMessage | { readonly faults: readonly PartFault[] }

export interface ProduceInput {
  readonly topic: string
  /** The topic that the form has shown. */
  readonly topicId?: string | undefined
  readonly partition: number | null
  readonly key: Written | null
  readonly value: Written | null
  readonly headers: readonly { readonly key: string; readonly value: Written | null }[]
}

export interface RegistryView {
  /** Whether it's another local cluster's, which the command line doesn't name. */
  readonly isBorrowed: boolean
  /** Whether ACLs may keep subjects from this caller. */
  readonly mayHide: boolean
}

/** A subject of the schema registry: a name, under which each change of a schema is a version. */
export interface SubjectView {
  readonly subject: string
  /** AVRO, JSON or PROTOBUF */
  readonly type: string
  readonly versions: readonly number[]
  /** The schema ID of the latest version. A recreated subject may repeat the version numbers. */
  readonly latestId: number
  readonly compatibility: string
}

export type ShownSubject = Pick<SubjectView, 'subject' | 'versions' | 'latestId'>

export interface CompatibilityInput {
  readonly subject: string
  readonly level: CompatibilityLevel
  /** The level that the dialog has shown. A script has seen none. */
  readonly shownLevel?: string
}

/** The call `subjects` answers with the names, and `summaries` with more about some of them. */
export interface SubjectsInput {
  /** Only the subjects of this topic. */
  readonly topic?: string
}

export interface SummariesInput {
  readonly subjects: readonly string[]
}

export interface SchemaInput {
  readonly subject: string
  readonly version: number | 'latest'
  /** The version to compare with. */
  readonly other?: number
}

export interface SchemaView {
  readonly version: number
  readonly id: number
  readonly type: string
  readonly references: readonly {
    readonly name: string
    readonly subject: string
    readonly version: number
  }[]
  readonly text: string
  /** The changes from the version `other`, and their compatibility. Null without `other`. */
  readonly comparison: Comparison | null
}

export interface Comparison {
  /** Lines begin with `- `, `+ ` or two blanks. `…` stands for unchanged lines. */
  readonly changes: readonly string[]
  readonly verdicts: readonly ReaderVerdict[]
}

export interface ReaderVerdict {
  /** Whether one version can read records of the other. */
  readonly text: string
  /** Why it cannot, and what would help. */
  readonly faults: readonly string[]
  /** Set if the versions couldn't be compared. */
  readonly isUnknown?: true
}

export interface NewSchemaInput {
  readonly subject: string
  readonly type: string
  readonly text: string
}

export interface RegisterInput extends NewSchemaInput, Pick<Trial, 'latestId'> {}

/** What the registry would say about a new version. */
export interface Trial {
  /** The schema ID of the version that it was compared with. Null for a new subject. */
  readonly latestId: number | null
  /** Which field breaks which version, and what would help. Empty if the schema fits. */
  readonly faults: readonly string[]
  /** The version that is the same schema. */
  readonly same: number | null
  /** Compared with the latest version. No verdicts for a schema that the registry would refuse. */
  readonly comparison: Comparison
}
