/** The building blocks of `rules.ts`: what a client needs for a request, and the refusals. */
import type { Access } from '../../metadata/authorizer.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type AclOperation, type AclResourceType, clusterResource } from '../../protocol/acls.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import type { AnyApi, RequestOf, SentResponseOf } from '../../protocol/schema.ts'
import type { Settings } from '../configs/settings.ts'
import { errorResponse } from '../faults/error-response.ts'

/** A request, and what a rule may look at. */
export interface Asked<A> {
  readonly request: RequestOf<A>
  readonly access: Access
  readonly apiVersion: number
  readonly image: MetadataImage
  readonly settings: Pick<Settings, 'get'>
  /** Whether a listener of the quorum has received it. */
  readonly isFromQuorum: boolean
}

/**
 * A rule passes on only what it has authorized. If another error takes precedence over a refusal,
 * as a malformed entry's does in Kafka, the rule writes that error itself.
 *
 * Null: the request is allowed as it is. `refused`: the response to a request that is not handled.
 * `request`: only this part is handled, and `complete` adds the rest to the response.
 */
export type Verdict<A> =
  | null
  | { readonly refused: SentResponseOf<A> | null }
  | {
      readonly request: RequestOf<A>
      readonly complete: (response: SentResponseOf<A>) => SentResponseOf<A> | null
    }

export type Rule<A> = (asked: Asked<A>) => Verdict<A>

/** A rule that allows or refuses the whole request. */
export type Gate<A> = (asked: Asked<A>) => null | { readonly refused: SentResponseOf<A> | null }

// biome-ignore lint/suspicious/noExplicitAny: a table has rules of every API
export type AnyRule = Rule<any>

// biome-ignore lint/suspicious/noExplicitAny: a request of any API
export type AnyAsked = Asked<any>

export const errorFor: { readonly [T in AclResourceType]: ErrorName } = {
  TOPIC: 'TOPIC_AUTHORIZATION_FAILED',
  GROUP: 'GROUP_AUTHORIZATION_FAILED',
  CLUSTER: 'CLUSTER_AUTHORIZATION_FAILED',
  TRANSACTIONAL_ID: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  DELEGATION_TOKEN: 'DELEGATION_TOKEN_AUTHORIZATION_FAILED',
  USER: 'DELEGATION_TOKEN_AUTHORIZATION_FAILED',
}

/** The response of an API to a request that is refused as a whole. */
export type Refuse<A> = (request: RequestOf<A>, errorCode: number) => SentResponseOf<A>

/** The error is in the response's own field, and there are no results. */
export const atTop =
  <A extends AnyApi>(api: A): Refuse<A> =>
  (_, errorCode) =>
    errorResponse(api, {}, errorCode) as SentResponseOf<A>

/** The error is in every place that has one, for all that the request names. */
export const everywhere =
  <A extends AnyApi>(api: A): Refuse<A> =>
  (request, errorCode) =>
    errorResponse(api, request as never, errorCode) as SentResponseOf<A>

/** The client needs this operation on one resource for the whole request. */
export function needs<A>(
  operation: AclOperation,
  resourceType: AclResourceType,
  nameOf: (request: RequestOf<A>) => string,
  refuse: Refuse<A>,
): Gate<A> {
  const errorCode = code(errorFor[resourceType])
  return ({ access, request }) =>
    access.allows(operation, resourceType, nameOf(request))
      ? null
      : { refused: refuse(request, errorCode) }
}

export const needsCluster = <A>(operation: AclOperation, refuse: Refuse<A>): Gate<A> =>
  needs(operation, 'CLUSTER', () => clusterResource, refuse)

/** The first verdict counts, so a rule that allows only a part of the request must come last. */
export const inOrder =
  <A>(...rules: readonly [...Gate<A>[], Rule<A>]): Rule<A> =>
  (asked) => {
    for (const rule of rules) {
      const verdict = rule(asked)
      if (verdict !== null) return verdict
    }
    return null
  }

type ListIn<T> = {
  [K in keyof T]-?: NonNullable<T[K]> extends readonly unknown[] ? K : never
}[keyof T]
type ItemOf<T, K extends keyof T> = NonNullable<T[K]> extends readonly (infer Item)[] ? Item : never

interface Lists<List, Results> {
  readonly list: List
  readonly results: Results
  /**
   * Where the refused items stand in the response. `in-place` requires a handler that returns one
   * result for each item, in order.
   */
  readonly position?: 'first' | 'last' | 'in-place'
}

/** Decides on each item of a list in the request. The refused ones are not handled. */
export function forEach<
  A extends AnyApi,
  List extends ListIn<RequestOf<A>>,
  Results extends ListIn<SentResponseOf<A>>,
>(
  api: A,
  { list, results, position = 'last' }: Lists<List, Results>,
  rule: {
    /** Null: the client may use the item. */
    readonly errorOf: (item: ItemOf<RequestOf<A>, List>, asked: Asked<A>) => ErrorName | null
    readonly refused: (
      item: ItemOf<RequestOf<A>, List>,
      error: ErrorName,
    ) => ItemOf<SentResponseOf<A>, Results>
  },
): Rule<A> {
  type Item = ItemOf<RequestOf<A>, List>
  return (asked) => {
    const items = (asked.request[list] ?? []) as unknown as readonly Item[]
    const errors = items.map((item) => rule.errorOf(item, asked))
    if (errors.every((error) => error === null)) return null
    const allowed = items.filter((_, index) => errors[index] === null)
    const refusals = errors.map((error, index) => error && rule.refused(items[index]!, error))
    const refused: unknown[] = refusals.filter((refusal) => refusal !== null)
    // Without an error for the request as a whole, there is nothing else to find out.
    if (allowed.length === 0 && !('errorCode' in api.response.fields)) {
      return { refused: { throttleTimeMs: 0, [results]: refused } as never }
    }
    const merge = (handled: readonly unknown[]): unknown[] => {
      if (position === 'first') return [...refused, ...handled]
      if (position === 'last') return [...handled, ...refused]
      let next = 0
      return refusals.flatMap((refusal) => refusal ?? handled[next++] ?? [])
    }
    return {
      request: { ...asked.request, [list]: allowed },
      complete: (response) => ({ ...response, [results]: merge((response[results] ?? []) as []) }),
    }
  }
}

/** For `errorOf`: the item is one resource, on which the client needs this operation. */
export const unlessAllowed =
  <Item>(
    operation: AclOperation,
    resourceType: AclResourceType,
    nameOf: (item: Item) => string,
  ): ((item: Item, asked: { readonly access: Access }) => ErrorName | null) =>
  (item, { access }) =>
    access.allows(operation, resourceType, nameOf(item)) ? null : errorFor[resourceType]

interface RequestedTopic {
  readonly name: string
  readonly partitions: readonly { readonly partitionIndex: number }[]
}

/** For `refused`: the error is on each partition of the topic. */
export const onEachPartition =
  <Extra extends object>(extra: Extra) =>
  ({ name, partitions }: RequestedTopic, error: ErrorName) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode: code(error),
      ...extra,
    })),
  })

type Filter<A> = (response: SentResponseOf<A>, asked: Asked<A>) => SentResponseOf<A>

/** Removes from the response what the client may not see, before the refused items are added. */
export const filtered =
  <A>(filter: Filter<A>, rule: Rule<A> = () => null): Rule<A> =>
  (asked) => {
    const verdict = rule(asked)
    if (verdict === null) {
      return { request: asked.request, complete: (response) => filter(response, asked) }
    }
    if ('refused' in verdict) return verdict
    const { request, complete } = verdict
    return { request, complete: (response) => complete(filter(response, asked)) }
  }
