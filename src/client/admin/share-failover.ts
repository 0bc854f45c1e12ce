/**
 * To describe a share group's offsets, its coordinator asks other brokers. If one of them is dead,
 * the coordinator reports an error for the partition, or waits for 30 s even after the failover.
 */

import { errorName, fateOf, KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import type { Call } from '../retry.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { within } from '../within.ts'
import type { AtCoordinator } from './at-coordinators.ts'

const pollIntervalMs = 2000

/** Closes the connection if a broker is fenced before the response, so that the call is retried. */
export async function sendUnlessFenced<T>(
  cluster: Cluster,
  { connection, coordinator }: AtCoordinator,
  send: () => Promise<T>,
): Promise<T> {
  const { imitatesKafka, host } = cluster.settings
  if (imitatesKafka) return send()
  const listBrokers = async (on: Connection) =>
    (await cluster.metadata([], { on })).brokers.map(({ nodeId }) => nodeId)
  const before = listBrokers(connection)
  const responses = Promise.all([before, send()])

  async function closeIfFenced(): Promise<void> {
    try {
      const now = await listBrokers(await cluster.broker(coordinator.id, 'coordinator'))
      const isAnyFenced = (await before).some((id) => !now.includes(id))
      if (isAnyFenced && !connection.hasPendingWrite) connection.close()
    } catch (error) {
      // If the coordinator itself has failed, so does the request.
      if (!(error instanceof KafkaError)) throw error
    }
  }

  for (;;) {
    const outcome = await within(host.clock, pollIntervalMs, responses)
    if (outcome.ended) return outcome.value[1]
    await Promise.race([responses, closeIfFenced()])
  }
}

/** Whether a failover may end one of these errors of the call. */
export async function awaitsFailover(
  cluster: Cluster,
  call: Call,
  { connection }: AtCoordinator,
  partitions: readonly (TopicPartition & { readonly errorCode: number })[],
): Promise<boolean> {
  const failed = partitions.filter(
    ({ errorCode }) => errorCode !== 0 && fateOf(errorName(errorCode)) !== 'final',
  )
  if (failed.length === 0 || !cluster.outages.awaitsFailover(call)) return false
  await cluster.metadata([...new Set(failed.map(({ topic }) => topic))], { on: connection })
  return failed.some((at) => cluster.outages.hasSuccessor(at))
}
