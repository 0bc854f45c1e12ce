/** The topic in a request. Newer versions of an API have topic ids instead of names (KIP-516). */

import { zeroUuid } from '../../base/uuid.ts'
import type { TopicRef } from '../../groups/events.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { txnOffsetCommit } from '../../protocol/apis/txn-offset-commit.ts'
import type { AnyApi } from '../../protocol/schema.ts'

/** The name of the topic. Null: no topic has this id. */
export function requestedTopic(
  image: MetadataImage,
  { name, topicId }: { name: string; topicId: string },
  byId: boolean,
): string | null {
  if (!byId) return name
  return topicId === zeroUuid ? null : (image.topicsById.get(topicId)?.name ?? null)
}

/** The first versions with topic IDs instead of names. OffsetFetch follows OffsetCommit. */
const idsSince = { offsetCommit: 10, txnOffsetCommit: 6 }

export const hasTopicIds = (apiVersion: number, api?: AnyApi): boolean =>
  apiVersion >= (api === txnOffsetCommit ? idsSince.txnOffsetCommit : idsSince.offsetCommit)

export function topicRef(
  { name, topicId }: { name: string; topicId: string },
  apiVersion: number,
  api?: AnyApi,
): TopicRef {
  return hasTopicIds(apiVersion, api) ? { topicId } : { name }
}
