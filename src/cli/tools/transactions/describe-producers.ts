import { type ActiveProducer, describeProducers } from '../../../client/admin/transactions.ts'
import { type Shown, show } from '../../output/show.ts'
import type { Command } from '../../run/command-tool.ts'
import type { TransactionsOption } from './declaration.ts'
import { ensurePartition, logRefusedTopic, orFail, placeOf, shownTable } from './shared.ts'

/** `transactions describe-producers`. */
export const describeProducersAt: Command<TransactionsOption> = ({ options, withCluster, form }) =>
  withCluster(async (cluster, machine) => {
    await ensurePartition(cluster, options, machine)
    const at = placeOf(options)
    const brokerId = options.integer('broker-id') ?? null
    const where = brokerId === null ? 'leader' : `broker ${brokerId}`
    const what = `Failed to describe producers for partition ${at.topic}-${at.partition} on ${where}`
    const found = await orFail(what, () =>
      logRefusedTopic(at.topic, machine, describeProducers(cluster, at, brokerId)),
    )
    await show(shownProducers(found), { form, machine })
  })

const none = 'None'

function shownProducers(found: readonly ActiveProducer[]): Shown {
  const head = [
    'ProducerId',
    'ProducerEpoch',
    'LatestCoordinatorEpoch',
    'LastSequence',
    'LastTimestamp',
    'CurrentTransactionStartOffset',
  ]
  const rows = found.map((each) => [
    String(each.producerId),
    String(each.producerEpoch),
    String(each.coordinatorEpoch),
    String(each.lastSequence),
    String(each.lastTimestamp),
    each.currentTxnStartOffset < 0n ? none : String(each.currentTxnStartOffset),
  ])
  return shownTable(
    () => found,
    head,
    rows,
    'No idempotent producer has written to this partition recently.\n',
  )
}
