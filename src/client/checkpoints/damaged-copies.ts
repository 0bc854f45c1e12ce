/** Decides whether a rollback can do without the brokers whose copy of the checkpoint is damaged. */
import type { prepareRollback } from '../../protocol/apis/prepare-rollback.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'

type Prepared = ResponseOf<typeof prepareRollback>
type Copy = Prepared & { readonly id: number }

/** Returns a warning for each damaged copy, or throws. `latest` is the latest intact one. */
export function checkCopies(copies: readonly Copy[], latest: Prepared): string[] {
  const damaged = copies.filter(
    ({ damagedTakenAt }) => damagedTakenAt >= 0n && damagedTakenAt >= latest.takenAt,
  )
  if (damaged.length === 0) return []
  const intactIds = copies.filter(({ takenAt }) => takenAt === latest.takenAt).map(({ id }) => id)
  const unreplaced = latest.metadata.topics
    .flatMap(({ partitions }) => partitions)
    .filter(({ replicas }) => !replicas.some((id) => intactIds.includes(id)))
  const needed = damaged.filter(
    ({ id, damagedTakenAt }) =>
      damagedTakenAt > latest.takenAt || unreplaced.some(({ replicas }) => replicas.includes(id)),
  )
  if (needed.length > 0) {
    const causes = needed.map(({ damage }) => damage).join(', ')
    throw new KafkaError(
      'INVALID_REQUEST',
      `${causes}, and no other running broker can restore the checkpoint. Nothing was rolled back; set up the data again, and take a new checkpoint`,
    )
  }
  return damaged.map(
    ({ id, damage }) =>
      `${damage}, so broker ${id} copies its records from the other brokers. A new checkpoint replaces that file.`,
  )
}
