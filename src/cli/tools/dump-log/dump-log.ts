import { isException } from '../../../compat/exceptions.ts'
import { javaSplit } from '../../../compat/java/text.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { refuseTogether, requireOptions } from '../../options/checks.ts'
import { defineTool } from '../../run/define-tool.ts'
import type { LazyInvocation } from '../../run/invocation.ts'
import { uncaught } from '../../run/reports.ts'
import type { DumpLogOption } from './declaration.ts'
import { dumpLogDeclaration } from './declaration.ts'
import { printFiles } from './print-files.ts'

export const tool = defineTool(dumpLogDeclaration, { run, failure, endsWithReader: true })

async function run(invocation: LazyInvocation<DumpLogOption>): Promise<number> {
  const { options, machine } = invocation
  refuseTogether(options, 'files', ['topic', 'partition'])
  if (options.has('partition')) requireOptions(options, 'topic')
  const topic = options.text('topic')
  if (topic !== undefined) return (await import('./dump-topic.ts')).dumpTopic(invocation, topic)
  requireOptions(options, 'files')
  await printFiles(javaSplit(options.text('files')!, ','), options, machine)
  return 0
}

/** Kafka's tool catches nothing, so Java prints the exception. */
function failure(error: unknown): unknown {
  const isOurs = isException(error) || error instanceof KafkaError || isOfDisk(error)
  return isOurs ? uncaught(error) : error
}

function isOfDisk(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error
}
