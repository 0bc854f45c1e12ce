import { listOffsets } from '../../../client/admin/offsets.ts'
import type { Cluster } from '../../../client/cluster.ts'
import type { Consumer } from '../../../client/consumer.ts'
import type { Cancel } from '../../../host/clock.ts'
import type { Machine } from '../../run/machine.ts'

const noticeMs = 1000

export interface Waiting {
  readonly cluster: Cluster
  readonly consumer: Consumer
  /** That the user has named. */
  readonly group: string | undefined
  readonly hasRecords: () => boolean
}

/** Tells a person why nothing is printed: the consumer is past the records that are there. */
export function tellWait(
  { cluster, consumer, group, hasRecords }: Waiting,
  { clock, stderr }: Pick<Machine, 'clock' | 'stderr'>,
): Cancel {
  const look = async () => {
    const assigned = consumer.assignment().map((at) => ({ ...at, spec: 'earliest' as const }))
    if (hasRecords() || assigned.length === 0) return
    // The consumer itself reports what it cannot reach.
    const firsts = await listOffsets(cluster, assigned).catch(() => null)
    if (firsts === null || hasRecords()) return
    let older = 0n
    for (const [at, first] of firsts) {
      const position = consumer.position(at)
      if (!first.ok || position === null) return
      older += position - first.value.offset
    }
    stderr.write(`${waitText(Number(older), group)}\n`)
  }
  return clock.schedule(noticeMs, () => void look())
}

export function waitText(older: number, group: string | undefined): string {
  if (older === 0) return 'waiting for the first record; press Ctrl-C to stop'
  const them = older === 1 ? 'the existing record' : `the ${older} existing records`
  return group === undefined
    ? `waiting for new records; use --from-beginning to read ${them}`
    : `waiting for new records; group ${group} is already past ${them}`
}
