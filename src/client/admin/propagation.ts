/** Calls that follow a change. Brokers learn of it only after the controller has answered. */
import { type Acl, everyAcl } from '../../protocol/acls.ts'
import type { Cluster } from '../cluster.ts'
import type { OffsetToCommit } from '../committed.ts'
import { orThrow, type Result } from '../result.ts'
import { NotYet } from '../unavailable.ts'
import { describeAcls } from './acls.ts'
import { describeTopics, type TopicDescription } from './describe-topics.ts'
import { alterGroupOffsets } from './group-offsets.ts'
import { alterShareGroupOffsets } from './share-groups.ts'

/** Waits until the topic has at least `count` partitions. */
export function awaitTopic(cluster: Cluster, name: string, count = 1): Promise<TopicDescription> {
  return cluster.retrying({ callName: 'describeTopics' }, async (attempt) => {
    attempt.begin()
    const topic = orThrow((await describeTopics(cluster, [name])).get(name)!)
    // A producer takes the partitions from the cache.
    await cluster.metadata([name])
    const cached = cluster.cache.topics.get(name)?.partitions.length ?? 0
    if (Math.min(topic.partitions.length, cached) >= count) return topic
    throw new NotYet(`not all partitions of ${name} are available yet`)
  })
}

export async function awaitAcls(
  cluster: Cluster,
  isComplete: (acls: readonly Acl[]) => boolean,
): Promise<void> {
  for (const atBroker of await cluster.listBrokers()) {
    await cluster.retrying({ callName: 'describeAcls' }, async (attempt) => {
      attempt.begin()
      if (isComplete(await describeAcls(cluster, everyAcl, { atBroker }))) return
      throw new NotYet(`broker ${atBroker} doesn't have the new ACLs yet`)
    })
  }
}

/** Sets all the offsets or throws. The coordinator may not know the topics yet. */
export function commitToNewTopics(
  cluster: Cluster,
  { id, isShare }: { readonly id: string; readonly isShare: boolean },
  offsets: readonly OffsetToCommit[],
): Promise<void> {
  const alter = isShare ? alterShareGroupOffsets : alterGroupOffsets
  return cluster.retrying({ callName: 'alterGroupOffsets' }, async (attempt) => {
    attempt.begin()
    const results: Result<Map<unknown, Result<null>>> = await alter(cluster, id, offsets)
    for (const result of orThrow(results).values()) orThrow(result)
  })
}
