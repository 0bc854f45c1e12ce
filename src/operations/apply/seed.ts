/**
 * Writes the first records of topics. A later run leaves a topic with any record alone, so the user
 * is told about each one that this run leaves half filled.
 */
import { exactText } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { writeRecords } from '../../client/write-records.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { noticeSignals } from '../../host/postponed-signals.ts'
import type { Suggest } from '../../inspect/connect-options.ts'
import type { WantedTopic } from './topic-file.ts'

export interface SeedOptions {
  readonly suggest: Suggest
  /** Gets a warning and a hint for each such topic, after a failure or just before a signal's exit. */
  readonly onPartial: (warning: string, hint: string) => void
}

export async function seedTopics(
  cluster: Cluster,
  topics: readonly WantedTopic[],
  { suggest, onPartial }: SeedOptions,
): Promise<void> {
  const seeded = topics.filter(({ records }) => records.length > 0)
  if (seeded.length === 0) return
  const begun = new Map<string, { total: number; stored: number; refused: number }>()
  function* begin({ name, records }: WantedTopic) {
    begun.set(name, { total: records.length, stored: 0, refused: 0 })
    for (const { value } of records) yield value
  }
  const report = () => {
    for (const [topic, { total, stored, refused }] of begun) {
      // A single record is either stored, or written by the next run.
      if (total === 1 || stored === total || refused === total) continue
      const has = stored > 0 && refused > 0 ? 'has' : 'may have'
      onPartial(
        `topic ${topic} ${has} only part of its records: ${exactText(stored)} of ${exactText(total)} are confirmed`,
        `Run "${suggest(['topics', 'delete', topic])}", and apply the file again.`,
      )
    }
  }
  const records = seeded.map((topic) => ({ topic: topic.name, records: begin(topic) }))
  const write = () =>
    writeRecords(cluster, records, {
      onDelivered({ topic, count }) {
        begun.get(topic)!.stored += count
      },
      onFailure({ topic, count, fate }) {
        if (fate !== 'unknown') begun.get(topic)!.refused += count
      },
      toError: ({ topic, error }) =>
        new ClusterError(`topic ${topic}: records not written: ${error.message}`),
    })
  await noticeSignals(write, report).finally(report)
}
