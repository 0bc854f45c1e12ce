/** Applies the rule of an API to a request, before and after its handler. */

import { consumerGroupDescribe } from '../../protocol/apis/consumer-group-describe.ts'
import { consumerGroupHeartbeat } from '../../protocol/apis/consumer-group-heartbeat.ts'
import { shareGroupDescribe } from '../../protocol/apis/share-group-describe.ts'
import { shareGroupHeartbeat } from '../../protocol/apis/share-group-heartbeat.ts'
import { streamsGroupDescribe } from '../../protocol/apis/streams-group-describe.ts'
import { streamsGroupHeartbeat } from '../../protocol/apis/streams-group-heartbeat.ts'
import { code } from '../../protocol/errors.ts'
import { type AnyApi, isOwnApi } from '../../protocol/schema.ts'
import { errorResponse } from '../faults/error-response.ts'
import { type GroupProtocol, isProtocolEnabled } from '../groups/protocols.ts'
import type { AnyAsked } from './rule.ts'
import { rules } from './rules.ts'

/** While the protocol of such an API is turned off, every client is told so, whatever its ACLs. */
const protocols = new Map<number, GroupProtocol>([
  [consumerGroupHeartbeat.key, 'consumer'],
  [consumerGroupDescribe.key, 'consumer'],
  [shareGroupHeartbeat.key, 'share'],
  [shareGroupDescribe.key, 'share'],
  [streamsGroupHeartbeat.key, 'streams'],
  [streamsGroupDescribe.key, 'streams'],
])

/** Handles what the client may do, and refuses the rest in the response. */
export function authorizeAndHandle(
  api: AnyApi,
  asked: AnyAsked,
  // biome-ignore lint/suspicious/noExplicitAny: requests and responses of any API
  handle: (request: any) => any,
  // biome-ignore lint/suspicious/noExplicitAny: requests and responses of any API
): any {
  // The owner's requests are not authorized, so this one is another client's.
  if (isOwnApi(api)) return errorResponse(api, {}, code('CLUSTER_AUTHORIZATION_FAILED'))
  const protocol = protocols.get(api.key)
  if (protocol !== undefined && !isProtocolEnabled(asked, protocol)) {
    return errorResponse(api, asked.request, code('UNSUPPORTED_VERSION'))
  }
  const verdict = rules.get(api.key)!(asked)
  if (verdict === null) return handle(asked.request)
  if ('refused' in verdict) return verdict.refused
  const response = handle(verdict.request)
  return response instanceof Promise ? response.then(verdict.complete) : verdict.complete(response)
}
