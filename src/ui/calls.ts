/**
 * Every call from the page to its server, with its input and its answer. The page's `call` and
 * `stream` and the server's handlers all take their types from here.
 */

import type { UserView } from '../inspect/access/access.ts'
import type { Rule } from '../inspect/access/rules.ts'
import type { DeadLetterTopic } from '../inspect/groups/dead-letters.ts'
import type { ForgottenGivenUp, OffsetRange, SentGivenUp } from '../inspect/groups/deliveries.ts'
import type { Timeline } from '../inspect/groups/timeline.ts'
import type { ShownTopic } from '../inspect/messages/existing-topic.ts'
import type { Positions, ResendRequest, ResendResult } from '../inspect/messages/types.ts'
import type { Answer } from '../inspect/why/cause.ts'
import type { Lanes } from '../inspect/why/lanes.ts'
import type { Passage } from '../inspect/why/passages.ts'
import type { GivenUpChoice, SendGivenUpRequest } from '../operations/groups/given-up.ts'
import type { GroupPreview } from '../operations/groups/removal.ts'
import type { ResetPreview, ResetRequest } from '../operations/groups/reset.ts'
import type { MorePartitions, RecordsPreview, RecordsRequest } from '../operations/removal.ts'
import type * as api from './api.ts'

interface Read<Input, Value> {
  readonly kind: 'read'
  readonly input: Input
  readonly value: Value
}

/** A read with any number of values. */
interface Stream<Input, Value> {
  readonly kind: 'stream'
  readonly input: Input
  readonly value: Value
}

/** Requires permission. Its input carries what the user was shown. */
interface Change<Input, Value = void> {
  readonly kind: 'change'
  readonly input: Input
  readonly value: Value
}

type OfGroup = { readonly group: string }

export interface CallTypes {
  clusters: Read<null, readonly api.ClusterChoice[]>
  unlock: Read<null, void>
  watch: Stream<api.WatchInput, api.Update>
  focus: Read<api.WatchInput, void>
  broker: Change<api.BrokerInput>
  startCluster: Change<null>

  createTopic: Change<api.CreateTopicInput>
  removeTopic: Change<ShownTopic>
  addPartitions: Change<MorePartitions>
  previewRecords: Read<RecordsRequest, RecordsPreview>
  removeRecords: Change<RecordsPreview>
  settings: Read<api.SettingsInput, readonly api.SettingView[]>
  changeSetting: Change<api.ChangeSettingInput>

  messages: Stream<api.RowsInput, api.MessageUpdate>
  /** Sentences that may explain a complete search without a match. */
  explainNoMatch: Read<api.RowsInput, readonly string[]>
  recordLines: Stream<api.SaveInput, string | api.Saved>
  fields: Read<api.FieldsInput, readonly string[]>
  record: Read<api.RecordPlace & api.FormatChoice, api.FullRecord>
  /** The server's own, from its command line. */
  formats: Read<null, api.FormatChoice>
  topicSchemas: Read<{ readonly topic: string }, api.TopicSchemas>
  produce: Change<api.ProduceInput, api.Produced>
  /** With `to`, the records go to that topic instead of their origins. */
  previewSendBack: Read<
    ShownTopic & { readonly records: Positions; readonly to?: string | undefined },
    ResendResult
  >
  resend: Change<ResendRequest, ResendResult>

  timeline: Read<OfGroup, Timeline>
  lanes: Read<OfGroup, Lanes>
  previewGroup: Read<OfGroup, GroupPreview>
  removeGroup: Change<GroupPreview>
  previewReset: Read<ResetRequest, ResetPreview>
  reset: Change<ResetPreview>
  deadLetterTopic: Read<OfGroup, DeadLetterTopic | null>
  chooseGivenUp: Read<OfGroup & { readonly ranges?: readonly OffsetRange[] }, GivenUpChoice>
  sendGivenUp: Change<SendGivenUpRequest, SentGivenUp>
  forgetGivenUp: Change<GivenUpChoice, ForgottenGivenUp>

  registry: Read<null, api.RegistryView>
  subjects: Read<api.SubjectsInput, readonly string[]>
  summaries: Read<api.SummariesInput, readonly api.SubjectView[]>
  schema: Read<api.SchemaInput, api.SchemaView>
  trySchema: Read<api.NewSchemaInput, api.Trial>
  registerSchema: Change<api.RegisterInput, { readonly version: number }>
  deleteSubject: Change<api.ShownSubject, readonly number[]>
  setCompatibility: Change<api.CompatibilityInput>

  users: Read<null, readonly UserView[]>
  addUser: Change<api.AddUserInput, api.AddedUser>
  removeUser: Change<{ readonly user: string }>
  rules: Read<null, readonly Rule[] | null>
  addRules: Change<readonly Rule[]>
  removeRule: Change<Rule>

  why: Read<{ readonly asked: string | null }, Answer>
  passages: Read<api.RecordPlace, readonly Passage[]>
}

export type CallName<Kind = string> = {
  [Name in keyof CallTypes]: CallTypes[Name]['kind'] extends Kind ? Name : never
}[keyof CallTypes]
export type CallInput<Name extends CallName> = CallTypes[Name]['input']
export type CallValue<Name extends CallName> = CallTypes[Name]['value']

/** One line of an answer. An error is the last one. */
export type Line<Value> =
  | { readonly value: Value }
  | { readonly error: string; readonly isOtherCluster?: true }

/** The request header in which the page sends the `ClusterIdentity` that it shows, as a query. */
export const identityHeader = 'jackdaw-cluster'
