/** `--ack-pattern`: how each record is acknowledged. */
import { type AcknowledgeType, acknowledgeTypeIds } from '../../../client/share/share-run.ts'
import type { Acknowledged } from '../../../client/share/share-session.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { javaSplit } from '../../../compat/java/text.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { fault } from '../../options/argparse.ts'
import { verifiableShareConsumerDeclaration as declaration } from './declaration.ts'

const types = ['accept', 'release', 'reject', 'renew'] as const

export function parseAckPattern(text: string, { isAuto }: { isAuto: boolean }): AcknowledgeType[] {
  if (text === '') return []
  const pattern = javaSplit(text, ',').map((word) => {
    const type = types.find((name) => name === word.trim().toLowerCase())
    if (type !== undefined) return type
    throw illegalArgument(
      `No enum constant org.apache.kafka.clients.consumer.AcknowledgeType.${word.trim().toUpperCase()}`,
      `--ack-pattern takes accept, release, reject and renew, not "${word}"`,
    )
  })
  if (isAuto) {
    throw fault(
      declaration,
      "--ack-pattern requires --acknowledgement-mode to be 'sync' or 'async', not 'auto'",
    )
  }
  if (pattern.some((type) => type !== 'renew')) return pattern
  throw fault(
    declaration,
    "--ack-pattern must contain at least one non-RENEW type; a pattern of only 'renew' would re-deliver every record indefinitely without ever resolving it",
  )
}

/** The number of records by the name of their acknowledgement, in the order of Kafka's JSON. */
export function countAckTypes({ batches }: Pick<Acknowledged, 'batches'>): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const {
    firstOffset,
    lastOffset,
    acknowledgeTypes: [id],
  } of batches) {
    const name = types.find((type) => acknowledgeTypeIds[type] === id)?.toUpperCase()
    if (name !== undefined)
      counts[name] = (counts[name] ?? 0) + Number(lastOffset - firstOffset) + 1
  }
  return Object.fromEntries(
    javaHashMapOrder(Object.keys(counts)).map((name) => [name, counts[name]!]),
  )
}
