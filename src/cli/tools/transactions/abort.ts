import {
  abortTransaction,
  describeProducers,
  type HangingTransaction,
} from '../../../client/admin/transactions.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import type { Options } from '../../options/options.ts'
import { announce } from '../../output/messages.ts'
import type { Command } from '../../run/command-tool.ts'
import type { Machine } from '../../run/machine.ts'
import type { TransactionsOption } from './declaration.ts'
import { ensurePartition, logRefusedTopic, orFail, placeOf } from './shared.ts'

/** `transactions abort`. */
export const abort: Command<TransactionsOption> = async ({ options, form, withCluster }) => {
  ensureIdentified(options)
  await withCluster(async (cluster, machine) => {
    await ensurePartition(cluster, options, machine)
    const found = await findTransaction(cluster, { options, machine })
    const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = found
    const what = `AbortTransactionSpec(topicPartition=${topic}-${partition}, producerId=${producerId}, producerEpoch=${producerEpoch}, coordinatorEpoch=${coordinatorEpoch})`
    await orFail(`Failed to abort transaction ${what}`, () =>
      logRefusedTopic(topic, machine, abortTransaction(cluster, found)),
    )
    announce(
      { machine, form },
      `Aborted the transaction of producer ${producerId} in ${topic}-${partition}.`,
    )
  })
}

function ensureIdentified(options: Options<TransactionsOption>): void {
  if (options.has('start-offset')) return
  if (!options.has('producer-id')) {
    throw new ToolError(
      'The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with --producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)',
    )
  }
  const missing = (['producer-epoch', 'coordinator-epoch'] as const).find(
    (name) => !options.has(name),
  )
  if (missing !== undefined) {
    throw new ToolError(`Missing required argument --${missing}`)
  }
}

async function findTransaction(
  cluster: Cluster,
  { options, machine }: { options: Options<TransactionsOption>; machine: Machine },
): Promise<HangingTransaction> {
  const at = placeOf(options)
  const startOffset = options.long('start-offset')
  if (startOffset === undefined) {
    return {
      ...at,
      producerId: options.long('producer-id')!,
      producerEpoch: options.integer('producer-epoch')!,
      coordinatorEpoch: options.integer('coordinator-epoch')!,
    }
  }
  const name = `${at.topic}-${at.partition}`
  const what = `Failed to validate producer state for partition ${name}`
  const producers = await orFail(what, () =>
    logRefusedTopic(at.topic, machine, describeProducers(cluster, at)),
  )
  const found = producers.find((each) => each.currentTxnStartOffset === startOffset)
  if (found === undefined) {
    throw new ToolError(
      `Could not find any open transactions starting at offset ${startOffset} on partition ${name}`,
    )
  }
  const { producerId, producerEpoch, coordinatorEpoch } = found
  // The epoch is -1 until the producer's first transaction marker. The broker then accepts any
  // epoch from 0 on.
  return { ...at, producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) }
}
