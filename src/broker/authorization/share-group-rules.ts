/** Who may see and change the offsets of share groups. */
import { zeroUuid } from '../../base/uuid.ts'
import { alterShareGroupOffsets } from '../../protocol/apis/alter-share-group-offsets.ts'
import { deleteShareGroupOffsets } from '../../protocol/apis/delete-share-group-offsets.ts'
import { describeShareGroupOffsets } from '../../protocol/apis/describe-share-group-offsets.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import { forEach, inOrder, needs, unlessAllowed } from './rule.ts'

const refusal = (error: ErrorName) => ({ errorCode: code(error), errorMessage: errorTexts[error] })
const refusedGroup = () => ({ ...refusal('GROUP_AUTHORIZATION_FAILED'), responses: [] })
const groupIdOf = ({ groupId }: { readonly groupId: string }) => groupId
const topicNameOf = ({ topicName }: { readonly topicName: string }) => topicName
const topics = { list: 'topics', results: 'responses' } as const

/** The handler checks the topics, because a request need not name them. */
export const mayDescribeShareOffsets = forEach(
  describeShareGroupOffsets,
  { list: 'groups', results: 'groups' },
  {
    errorOf: unlessAllowed('DESCRIBE', 'GROUP', groupIdOf),
    refused: ({ groupId }, error) => ({ groupId, topics: [], ...refusal(error) }),
  },
)

export const mayAlterShareOffsets = inOrder<typeof alterShareGroupOffsets>(
  needs('READ', 'GROUP', groupIdOf, refusedGroup),
  forEach(alterShareGroupOffsets, topics, {
    errorOf: unlessAllowed('READ', 'TOPIC', topicNameOf),
    refused: ({ topicName, partitions }, error) => ({
      topicName,
      topicId: zeroUuid,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        ...refusal(error),
      })),
    }),
  }),
)

export const mayDeleteShareOffsets = inOrder<typeof deleteShareGroupOffsets>(
  needs('DELETE', 'GROUP', groupIdOf, refusedGroup),
  forEach(deleteShareGroupOffsets, topics, {
    errorOf: unlessAllowed('READ', 'TOPIC', topicNameOf),
    refused: ({ topicName }, error) => ({ topicName, topicId: zeroUuid, ...refusal(error) }),
  }),
)
