/** Every client reads these settings, so that all commands agree on a key's partition. */
import type { Partitioning } from '../../../client/producer/key-partition.ts'
import { findPartitioner } from './librdkafka-partitioners.ts'

export const roundRobin = 'org.apache.kafka.clients.producer.RoundRobinPartitioner'

export const readPartitioning = (properties: ReadonlyMap<string, string>): Partitioning => ({
  ignoreKeys: properties.get('partitioner.ignore.keys')?.trim().toLowerCase() === 'true',
  roundRobin: properties.get('partitioner.class')?.trim() === roundRobin,
  partitioner: findPartitioner(properties),
})

/** Whether `readPartitioning` follows this setting. It can't run a partitioner class of your own. */
export const decidesPartition = (name: string, properties: ReadonlyMap<string, string>): boolean =>
  name === 'partitioner.ignore.keys' ||
  (name === 'partitioner.class' && readPartitioning(properties).roundRobin === true)
