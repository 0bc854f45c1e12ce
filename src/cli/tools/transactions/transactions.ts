import { fenceProducer } from '../../../client/admin/transactions.ts'
import { illegalArgument, isException, textOf } from '../../../compat/exceptions.ts'
import { kafkaCommit, kafkaVersion } from '../../options/common.ts'
import { type Command, commandTool } from '../../run/command-tool.ts'
import { uncaught } from '../../run/reports.ts'
import { abort } from './abort.ts'
import type { TransactionsOption } from './declaration.ts'
import { transactionsDeclaration } from './declaration.ts'
import { describe } from './describe.ts'
import { describeProducersAt } from './describe-producers.ts'
import { findHangingTransactions } from './find-hanging.ts'
import { list } from './list.ts'
import { inOneLine, orFail } from './shared.ts'

const forceTerminate: Command<TransactionsOption> = ({ options, withCluster }) =>
  withCluster(async (cluster) => {
    const id = options.text('transactionalId')!
    await orFail(`Failed to force terminate transactionalId \`${id}\``, () =>
      fenceProducer(cluster, id),
    )
  })

function failure(error: unknown): unknown {
  if (!isException(error)) return error
  // Kafka's tool does not catch errors from the creation of its admin client.
  if (!error.exception.name.startsWith('java.nio.file.')) return uncaught(error)
  const text = `Failed to load admin client properties: ${textOf(error)}`
  return inOneLine(illegalArgument(text, error.message))
}

export const tool = commandTool(transactionsDeclaration, {
  commands: {
    list,
    describe,
    'describe-producers': describeProducersAt,
    abort,
    'find-hanging': findHangingTransactions,
    forceTerminateTransaction: forceTerminate,
  },
  failure,
  helpCode: 1,
  version: `${kafkaVersion} (Commit:${kafkaCommit})`,
})
