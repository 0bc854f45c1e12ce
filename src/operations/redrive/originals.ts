/** Finds the record that each dead letter was made from. Frameworks often write a lossy copy. */

import { groupBy } from '../../base/group-by.ts'
import type { Cluster } from '../../client/cluster.ts'
import { readOffsets } from '../../client/read-committed.ts'
import { readRecords } from '../../inspect/messages/records-at.ts'
import { messageOf } from '../../inspect/messages/scan.ts'
import type { Positions } from '../../inspect/messages/types.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { topicNameFault } from '../../protocol/names.ts'
import { findBase64Parts } from './base64-parts.ts'
import { encodeKey } from './current-values.ts'
import { copyContent, formatPlace, type Letter, listPartitions } from './letters.ts'
import { type Candidate, isRival, isSame, matchOriginal } from './match-original.ts'
import { isDenied, requiring } from './permission.ts'

type Place = Positions[number]
type Visitor = (place: Place, record: Candidate) => void

/** How far from its offset a record is searched for others that match its letter as well. */
const neighboursMax = 100

/** Gives each letter the key and value of its original, or the reason why it has none. */
export async function attachOriginals(
  cluster: Cluster,
  letters: readonly Letter[],
): Promise<Letter[]> {
  const results = new Map<Letter, Letter>()
  const located = letters.filter((letter) => findPlace(letter) !== null)
  for (const [topic, some] of groupBy(located, ({ failure }) => failure!.origin!.topic)) {
    const need = `READ on ${topic}, which has the original records`
    const attached = await requiring(need, attachFrom(cluster, topic, some)).catch((error) => {
      if (!isDenied(error) || some.some(dependsOnOriginal)) throw error
      return some.map((letter): Letter => ({ ...letter, original: 'denied' }))
    })
    for (const [index, letter] of some.entries()) results.set(letter, attached[index]!)
  }
  return letters.map((letter) => results.get(letter) ?? letter)
}

const dependsOnOriginal = (letter: Letter): boolean =>
  letter.failure!.format.copy !== undefined || findBase64Parts(letter).length > 0

/** What a letter without its original is known to lack. With `bytes`, it may be in Base64. */
export function findLack(letter: Letter): 'headers' | 'record' | 'bytes' | null {
  const { original, failure, key, value } = letter
  if (typeof original === 'object') return null
  if (findBase64Parts(letter).length > 0) return 'bytes'
  if (!failure?.origin || failure.format.copy === undefined) return null
  if (failure.format.copy === 'altered' && (key !== null || value !== null)) return null
  // A null value may stand for one that wasn't copied, so it must not become a tombstone.
  return value === null ? 'record' : 'headers'
}

function findPlace({ failure }: Letter): Place | null {
  const { partition = null, offset = null } = failure?.origin ?? {}
  return partition === null || offset === null ? null : { partition, offset }
}

async function attachFrom(
  cluster: Cluster,
  topic: string,
  letters: readonly Letter[],
): Promise<Letter[]> {
  const read = await openTopic(cluster, topic)
  const records = new Map<string, Candidate>()
  await read(
    letters.map((letter) => findPlace(letter)!),
    (place, record) => records.set(formatPlace(place), { ...record, ...copyContent(record) }),
  )
  const findRecord = (letter: Letter) => records.get(formatPlace(findPlace(letter)!))
  const byLikeness = groupBy(letters, (letter) => {
    const record = findRecord(letter)
    return record && matchOriginal(letter, record)
  })
  const rejected = new Set(byLikeness.get('none'))
  const likely = byLikeness.get('likely') ?? []
  const byEvidence = groupBy(
    likely,
    ({ failure, key }) => failure!.origin!.timestamp ?? encodeKey(key!),
  )
  const similar = byLikeness.get('similar') ?? []
  const similarNear = groupBy(
    similar.flatMap((letter) => listNeighbours(letter).map((place) => ({ letter, place }))),
    ({ place }) => formatPlace(place),
  )
  await read([...likely, ...similar].flatMap(listNeighbours), ({ partition, offset }, record) => {
    for (const { letter } of similarNear.get(formatPlace({ partition, offset })) ?? []) {
      if (!rejected.has(letter) && isRival(letter, findRecord(letter)!, record))
        rejected.add(letter)
    }
    const sameTime = byEvidence.get(record.timestamp) ?? []
    const rivals = [
      ...sameTime.filter((letter) => matchOriginal(letter, record) !== 'none'),
      ...((record.key && byEvidence.get(encodeKey(record.key))) ?? []),
    ]
    for (const letter of rivals) {
      const place = findPlace(letter)!
      if (partition === place.partition && offset !== place.offset) rejected.add(letter)
    }
  })
  return letters.map((letter) => {
    const record = findRecord(letter)
    if (record === undefined) return { ...letter, original: 'gone' }
    if (rejected.has(letter)) return { ...letter, original: 'other-record' }
    const { key, value, headers } = record
    const differs = !isSame(key, letter.key) || !isSame(value, letter.value)
    return { ...letter, key, value, original: { headers, differs } }
  })
}

function listNeighbours(letter: Letter): Place[] {
  const { partition, offset } = findPlace(letter)!
  return Array.from({ length: 2 * neighboursMax + 1 }, (_, index) => ({
    partition,
    offset: offset + BigInt(index - neighboursMax),
  }))
}

/** Returns a function that visits the records that still exist, if the topic does. */
async function openTopic(
  cluster: Cluster,
  topic: string,
): Promise<(places: Positions, visit: Visitor) => Promise<unknown>> {
  const partitions =
    topicNameFault(topic) !== null
      ? []
      : await listPartitions(cluster, topic).catch((error) => {
          if (error instanceof KafkaError && error.error === 'UNKNOWN_TOPIC_OR_PARTITION') return []
          throw error
        })
  if (partitions.length === 0) return async () => {}
  const starts = await readOffsets(cluster, { topic, partitions }, 'earliest')
  const ends = await readOffsets(cluster, { topic, partitions }, 'latest', 'read_uncommitted')
  const isInLog = ({ partition, offset }: Place) =>
    starts.has(partition) && offset >= starts.get(partition)! && offset < ends.get(partition)!
  return (places, visit) =>
    readRecords(cluster, topic, places.filter(isInLog), (matches) => {
      for (const match of matches) {
        const { key, value, headers } = messageOf(topic, match)
        visit(match, { key, value, headers, timestamp: Number(match.timestamp) })
      }
      return true
    })
}
