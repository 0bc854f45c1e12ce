/** Finds the records of a topic file that retention could delete right after they're written. */
import { type CreatedTopic, createTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { isInSeconds } from '../../record-json/own-json.ts'
import { describeExpired, findExpired, secondsAdvice } from '../expired-records.ts'
import type { Change, TopicNow } from './plan.ts'
import type { Fault } from './topic-file.ts'

interface Known {
  readonly created: ReadonlyMap<string, CreatedTopic>
  readonly existing: ReadonlyMap<string, TopicNow>
  readonly now: number
}

/** Returns a fault for the first such record of each topic. */
export async function listExpiredSeeds(
  cluster: Cluster,
  changes: readonly Change[],
  { created, existing, now }: Known,
): Promise<Fault[]> {
  const found: Fault[] = []
  for (const change of changes) {
    if (change.kind === 'delete' || (change.kind === 'change' && !change.hasRecords)) continue
    const { name: topic, records, configs } = change.topic
    const timestamps = records.map(({ value }) => value.timestamp ?? -1)
    if (timestamps.every((timestamp) => timestamp < 0)) continue
    const restores = change.kind === 'change' && change.configs.some(({ to }) => to === null)
    const defaults = restores ? await readDefaults(cluster) : undefined
    const readConfig = (name: string) => {
      const current = existing.get(topic)?.configs.get(name)
      const isRestored = configs.has(name) && current?.isOwn
      const inherited = isRestored ? defaults?.get(name) : current?.value
      return configs.get(name)?.value ?? created.get(topic)?.configs.get(name) ?? inherited
    }
    const expiry = findExpired(timestamps, readConfig, now)
    if (expiry === null) continue
    // The next run would undo a command, so the setting belongs in the file.
    const advice = isInSeconds(expiry.timestamp)
      ? secondsAdvice
      : 'To keep them, give it the config retention.ms: -1. To use the current time instead, remove their timestamps.'
    found.push({
      path: records[expiry.index]!.path,
      message: `${describeExpired(topic, expiry)}. ${advice}`,
    })
  }
  return found
}

/** The configs that a new topic would get. Undefined if the user may not create one. */
async function readDefaults(cluster: Cluster): Promise<CreatedTopic['configs'] | undefined> {
  const name = 'apply-check-defaults'
  const result = (await createTopics(cluster, [{ name }], { validateOnly: true })).get(name)
  return result?.ok ? result.value.configs : undefined
}
