/** Decides which requests a fault applies to. */

import type { MetadataImage } from '../../metadata/image.ts'
import { alterFaults, type FaultAction } from '../../protocol/apis/alter-faults.ts'
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { vote } from '../../protocol/apis/vote.ts'
import type { AnyApi, RequestOf } from '../../protocol/schema.ts'
import type { FetchSessions } from '../fetching/fetch-sessions.ts'

export interface FaultFilter {
  readonly action: FaultAction
  readonly apiKey: number
  readonly topic: string | null
  readonly clientId: string | null
  /** Matches the requests of follower replicas instead of those of clients. */
  readonly followers: boolean
}

export interface FaultyRequest {
  readonly broker: { readonly image: MetadataImage; readonly fetchSessions: FetchSessions }
  readonly api: AnyApi
  readonly request: unknown
  readonly call: {
    readonly clientId: string | null
    readonly isOwner: boolean
    readonly served: ReadonlyMap<number, unknown>
    readonly disconnected: AbortSignal
  }
}

/** A tool needs these on the unix socket to remove a fault. */
const neededToRemove: readonly number[] = [apiVersions.key, metadata.key, alterFaults.key]

export function matches(
  filter: FaultFilter,
  { broker, api, request, call }: FaultyRequest,
): boolean {
  const { action, apiKey, topic, clientId, followers } = filter
  if (apiKey !== api.key || isFromFollower(request) !== followers) return false
  // The metadata quorum replicates over the listener that serves Vote.
  if (followers && call.served.has(vote.key)) return false
  if (action !== 'respond' && call.isOwner && neededToRemove.includes(apiKey)) return false
  if (clientId !== null && clientId !== call.clientId) return false
  if (topic === null) return true
  const names = [topic, broker.image.topicsByName.get(topic)?.id]
  if (containsName(request, names)) return true
  // An incremental Fetch (KIP-227) omits unchanged partitions, so an error has none to go with.
  if (apiKey !== fetch.key || action === 'respond') return false
  const { sessionId } = request as RequestOf<typeof fetch>
  return containsName(broker.fetchSessions.listTopics(sessionId), names)
}

interface FollowerFields {
  readonly replicaId?: number
  readonly replicaState?: { readonly replicaId?: number }
}

function isFromFollower(request: unknown): boolean {
  const { replicaId, replicaState } = request as FollowerFields
  return (replicaId ?? -1) >= 0 || (replicaState?.replicaId ?? -1) >= 0
}

/** Groups, transactions and members are often named after the topic that they use. */
const otherNames = /^(group|coordinatorKeys$|key$)|(transactional|member|instance|client)Ids?$/i

/** Whether a field at any depth has one of these values. */
function containsName(value: unknown, names: readonly (string | undefined)[]): boolean {
  if (typeof value === 'string') return names.includes(value)
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false
  if (Array.isArray(value)) return value.some((element) => containsName(element, names))
  return Object.entries(value).some(
    ([key, field]) => !(otherNames.test(key) && isText(field)) && containsName(field, names),
  )
}

const isText = (field: unknown): boolean =>
  typeof (Array.isArray(field) ? field[0] : field) === 'string'
