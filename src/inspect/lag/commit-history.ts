/**
 * Pairs each log with the offset that a group had committed before its end was read. In a live view,
 * a slow broker's log can be older than the last commit, which would understate the lag.
 */
import type { Cluster } from '../../client/cluster.ts'
import { PartitionMap } from '../../client/partition-map.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { findOverdueMs, Pending } from './answers.ts'
import type { Committed } from './group-reader.ts'
import type { Log } from './logs.ts'

/** All times here are those of the monotonic clock. */
type Reading = { readonly at: number; readonly commits: PartitionMap<Committed> }

type Pair<Row> = {
  readonly row: Row
  readonly log: Log | KafkaError
  readonly commit: Committed | undefined
  /** Set if the group may have committed more long before the log's end was read. */
  readonly isCommitOld: boolean
}

/** A group that hasn't been read for this long is forgotten. */
const keptMs = 60_000

export class CommitHistory {
  readonly #cluster: Cluster
  readonly #readings = new Map<string, readonly Reading[]>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  pair<Row extends TopicPartition>(
    group: string,
    committed: readonly Committed[],
    rows: readonly Row[],
    { logs, committedAt }: { logs: PartitionMap<Log | KafkaError>; committedAt: number },
  ): Pair<Row>[] {
    const latest = { at: committedAt, commits: new PartitionMap<Committed>() }
    for (const commit of committed) latest.commits.set(commit, commit)
    const readings = [...(this.#readings.get(group) ?? []), latest]
    let overdueMs: number | undefined
    let unpaired: KafkaError | undefined
    const pairs = rows.map((row): Pair<Row> => {
      const [log, commit] = [logs.get(row)!, latest.commits.get(row)]
      const pair = { row, log, commit, isCommitOld: false }
      if (!(log instanceof KafkaError) && log.endReadAt >= committedAt) return pair
      overdueMs ??= findOverdueMs(this.#cluster)
      if (log instanceof KafkaError) return pair
      const reading = readings.findLast(({ at }) => at <= log.endReadAt)
      // A log's other lookups can take long after its end has come.
      if (reading === undefined || committedAt - log.endReadAt > 2 * overdueMs) {
        unpaired ??= new Pending(this.#cluster)
        return { ...pair, log: unpaired }
      }
      const earlier = reading.commits.get(row)
      const hasMoved = earlier?.offset !== commit?.offset
      return {
        row,
        log,
        commit: earlier,
        isCommitOld: hasMoved && log.endReadAt - reading.at > overdueMs,
      }
    })
    // Only a group with a late log needs its earlier readings.
    const neededFrom = committedAt - 2 * (overdueMs ?? 0)
    const first = readings.findLastIndex(({ at }) => at <= neededFrom)
    this.#readings.set(group, readings.slice(Math.max(0, first)))
    return pairs
  }

  prune(now: number): void {
    for (const [group, readings] of this.#readings) {
      if (now - readings.at(-1)!.at > keptMs) this.#readings.delete(group)
    }
  }
}
