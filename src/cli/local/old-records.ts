import { describeConfigs } from '../../client/admin/configs.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import { listOffsets } from '../../client/admin/offsets.ts'
import { listTopics } from '../../client/admin/topics.ts'
import { Cluster } from '../../client/cluster.ts'
import type { BrokerProcess } from '../../cluster/brokers.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Machine } from '../run/machine.ts'

/** A start does not wait longer for this. */
const timeoutMs = 2000
const shownMax = 10

/**
 * Names the topics that are about to lose all their records, because the cluster did not run for
 * longer than their `retention.ms`.
 */
export async function warnOfOldRecords(
  { machine }: { readonly machine: Machine },
  brokers: readonly BrokerProcess[],
): Promise<void> {
  const bootstrap = brokers.map(({ socket }) => ({ path: socket }))
  const cluster = new Cluster({ bootstrap, defaultApiTimeoutMs: timeoutMs })
  try {
    const names = await findExpiring(cluster, machine.clock.now())
    if (names.length === 0) return
    const configs = machine.commands.of('configs')
    const lines = names
      .slice(0, shownMax)
      .map((name) => `  ${configs} --alter --topic ${name} --add-config retention.ms=-1\n`)
    const more = names.length > shownMax ? `  and ${names.length - shownMax} more topics\n` : ''
    machine.stderr.write(
      'jackdaw: all records in these topics are older than retention.ms and will be deleted ' +
        'within a minute. To keep them, run:\n' +
        `${lines.join('')}${more}`,
    )
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
  } finally {
    cluster.close()
  }
}

/** The topics whose latest record is older than their retention. */
async function findExpiring(cluster: Cluster, now: number): Promise<string[]> {
  const names = (await listTopics(cluster)).map(({ name }) => name)
  if (names.length === 0) return []
  const resources = names.map((name) => ({ type: 'topic', name }) as const)
  const options = { names: ['retention.ms', 'cleanup.policy'] }
  const retentions = new Map<string, number>()
  for (const [{ name }, result] of await describeConfigs(cluster, resources, options)) {
    if (!result.ok) continue
    const configOf = (config: string) => result.value.find((each) => each.name === config)?.value
    const retentionMs = Number(configOf('retention.ms') || -1)
    const deletes = configOf('cleanup.policy')?.includes('delete')
    if (deletes && retentionMs >= 0) retentions.set(name, retentionMs)
  }
  const described = await describeTopics(cluster, [...retentions.keys()])
  const partitions = [...described.values()].flatMap((each) =>
    each.ok
      ? each.value.partitions
          .filter(({ leader }) => leader !== null)
          .map(({ partition }) => ({
            topic: each.value.name,
            partition,
            spec: 'max-timestamp' as const,
          }))
      : [],
  )
  const latest = new Map<string, number>()
  for (const [{ topic }, found] of await listOffsets(cluster, partitions)) {
    if (!found.ok || found.value.offset < 0n) continue
    latest.set(topic, Math.max(latest.get(topic) ?? 0, Number(found.value.timestamp)))
  }
  return [...latest].flatMap(([topic, time]) => (time < now - retentions.get(topic)! ? topic : []))
}
