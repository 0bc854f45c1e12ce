import {
  describeTransaction,
  type TransactionDescription,
} from '../../../client/admin/transactions.ts'
import { type Shown, show } from '../../output/show.ts'
import type { Command } from '../../run/command-tool.ts'
import type { TransactionsOption } from './declaration.ts'
import { orFail, shownTable } from './shared.ts'

/** `transactions describe`. */
export const describe: Command<TransactionsOption> = ({ options, withCluster, form }) =>
  withCluster(async (cluster, machine) => {
    const id = options.text('transactional-id')!
    const what = `Failed to describe transaction state of transactional-id \`${id}\``
    const found = await orFail(
      what,
      () => describeTransaction(cluster, id),
      ({ error }) => {
        if (error === 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED') {
          return `FindCoordinator request for transactionalId \`CoordinatorKey(idValue='${id}', type=TRANSACTION)\` failed due to authorization failure`
        }
        const how = describeFailures[error]
        return how && `DescribeTransactions request for transactionalId \`${id}\` failed ${how}`
      },
    )
    await show(shownDescription(found, machine.clock.now()), { form, machine })
  })

const describeFailures: { readonly [error: string]: string } = {
  TRANSACTIONAL_ID_NOT_FOUND: 'because the ID could not be found',
  INVALID_REQUEST: 'due to unexpected error',
}

const none = 'None'

function shownDescription(found: TransactionDescription, now: number): Shown {
  const { startTimeMs: start } = found
  const head = [
    'CoordinatorId',
    'TransactionalId',
    'ProducerId',
    'ProducerEpoch',
    'TransactionState',
    'TransactionTimeoutMs',
    'CurrentTransactionStartTimeMs',
    'TransactionDurationMs',
    'TopicPartitions',
  ]
  const row = [
    String(found.coordinatorId),
    found.transactionalId,
    String(found.producerId),
    String(found.producerEpoch),
    found.state,
    String(found.timeoutMs),
    start === null ? none : String(start),
    start === null ? none : String(now - start),
    found.partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(','),
  ]
  return shownTable(() => found, head, [row])
}
