import { repeated } from '../../../base/repeated.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { javaError } from '../../../compat/exceptions.ts'
import {
  jsonArray,
  jsonField,
  jsonInteger,
  jsonLong,
  jsonObject,
  jsonText,
  notJson,
  tryJson,
} from '../../../compat/java/json.ts'
import { javaHashMapOrder, topicPartitionHash } from '../../../protocol/java-hash-map.ts'

export type DeleteBefore = TopicPartition & { readonly beforeOffset: bigint }

const operation = 'org.apache.kafka.tools.AdminOperationException'
const command = 'org.apache.kafka.tools.AdminCommandFailedException'
const versionEarliest = 1

/** Parses `{"version": 1, "partitions": [{"topic": "t", "partition": 0, "offset": 5}]}`. */
export function parseOffsets(text: string): DeleteBefore[] {
  const json = tryJson(text)
  if (!json.ok) throw notJson(operation, 'The input string is not a valid JSON', json)
  const root = jsonObject(json.value)
  const version = root.version === undefined ? versionEarliest : jsonInteger(root.version)
  if (version !== versionEarliest) {
    throw javaError(operation, `Not supported version field value ${version}`)
  }
  if (root.partitions === undefined) throw javaError(operation, 'Missing partitions field')
  const found = jsonArray(root.partitions).map((each) => {
    const fields = jsonObject(each)
    return {
      topic: jsonText(jsonField(fields, 'topic')),
      partition: jsonInteger(jsonField(fields, 'partition')),
      beforeOffset: jsonLong(jsonField(fields, 'offset')),
    }
  })
  ensureOnce(found)
  return found
}

function ensureOnce(found: readonly TopicPartition[]): void {
  const inOrder = javaHashMapOrder(found, { hash: topicPartitionHash })
  const keys = inOrder.map(keyOf)
  const twice = repeated(keys)
  if (twice.size === 0) return
  throw javaError(
    command,
    `Offset json file contains duplicate topic partitions: ${[...twice].join(',')}`,
  )
}
