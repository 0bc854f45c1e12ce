/** Steps for tests that script a world instead of playing a seed. */
import type { SimBroker } from './broker.ts'
import type { ClusterWorld } from './world.ts'

/** Cuts a broker off from its peers, but not from its clients. Returns the function that heals. */
export function isolate({ brokers, net }: ClusterWorld, broker: SimBroker): () => void {
  const peers = brokers.filter((other) => other !== broker)
  for (const peer of peers) net.cut(broker.machine, peer.machine)
  return () => {
    for (const peer of peers) net.heal(broker.machine, peer.machine)
  }
}

/** The broker that leads the partition in the latest epoch. */
export function findLeader({ brokers }: ClusterWorld, topic: string, partition = 0): SimBroker {
  const epochOn = ({ node }: SimBroker) => {
    const hosted = node?.replicas.get(topic, partition)
    return hosted?.leading ? hosted.state.leaderEpoch : -1
  }
  return brokers.toSorted((one, other) => epochOn(other) - epochOn(one))[0]!
}

/** Whether every broker knows that every partition has all of its replicas in sync. */
export function isWhole({ brokers }: ClusterWorld): boolean {
  return brokers.every(
    ({ node, isReady }) =>
      isReady &&
      [...node!.image.topicsByName.values()].every(({ partitions }) =>
        partitions.every(
          ({ isr, replicas, leader }) => leader > 0 && isr.length === replicas.length,
        ),
      ),
  )
}

/** All brokers lose their unflushed writes, and start again. */
export async function cutAllPower(world: ClusterWorld): Promise<void> {
  for (const { id } of world.brokers) world.history.damagedIds.add(id)
  for (const broker of world.brokers) broker.cutPower({ losesAll: true })
  for (const broker of world.brokers) broker.start()
  await world.until(60_000, 'the cluster is whole again', () => isWhole(world))
}
