import { listTransactions, type TransactionListing } from '../../../client/admin/transactions.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { adminEvent } from '../../output/log.ts'
import { type Shown, show } from '../../output/show.ts'
import { isKafkaScript } from '../../run/audience.ts'
import type { Command } from '../../run/command-tool.ts'
import type { Machine } from '../../run/machine.ts'
import type { TransactionsOption } from './declaration.ts'
import { orFail, shownTable } from './shared.ts'

/** `transactions list`. */
export const list: Command<TransactionsOption> = ({ options, withCluster, form, gaps }) =>
  withCluster(async (cluster, machine) => {
    const durationMs = options.long('duration-filter') ?? -1n
    const pattern = options.text('transactional-id-pattern') ?? null
    const what = 'Failed to list transactions'
    const onError = (id: number | null, error: unknown) => {
      const part = id === null ? 'some transactions' : `the transactions of broker ${id}`
      gaps.add({ part }, error)
    }
    const listings = listTransactions(cluster, { durationMs, pattern, onError }).catch((error) => {
      throw logInvalidPattern(error, cluster, machine)
    })
    const found = await orFail(what, () => listings)
    await show(shownListings(found), { form, machine })
  })

/** In a script for Kafka, logs and reports an invalid pattern as its admin client does. */
function logInvalidPattern(error: unknown, { cache }: Cluster, machine: Machine): unknown {
  if (!(error instanceof KafkaError) || error.error !== 'INVALID_REGULAR_EXPRESSION') return error
  if (!isKafkaScript(machine)) return error
  const sent = `sent to broker ${Math.min(...cache.brokers.keys())} failed`
  const event = `The \`ListTransactions\` request ${sent} because of an unexpected error ${error.error}`
  machine.stderr.write(adminEvent(machine.clock, event, { of: 'ListTransactionsHandler' }))
  return new KafkaError(
    error.error,
    `ListTransactions request ${sent} with an unexpected exception`,
  )
}

function shownListings(found: readonly TransactionListing[]): Shown {
  const rows = found.map(({ transactionalId, coordinator, producerId, state }) => [
    transactionalId,
    String(coordinator),
    String(producerId),
    state,
  ])
  return shownTable(
    () => found,
    ['TransactionalId', 'Coordinator', 'ProducerId', 'TransactionState'],
    rows,
    'No matching transactions.\n',
  )
}
