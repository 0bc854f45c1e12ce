import { brokerVersions } from '../../../client/admin/api-versions.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { javaError, textOf } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { formatApiVersions } from '../../output/api-versions.ts'
import { shows } from '../../output/display.ts'
import { show } from '../../output/show.ts'
import { type Act, adminTool } from '../../run/admin-tool.ts'
import { traced } from '../../run/reports.ts'
import type { BrokerApiVersionsOption } from './declaration.ts'
import { brokerApiVersionsDeclaration } from './declaration.ts'

const act: Act<BrokerApiVersionsOption> = async ({ cluster, machine, form, gaps }) => {
  if (!shows('remarks', machine)) await ensureSomebody(cluster)
  await show(formatApiVersions(await brokerVersions(cluster), gaps), { form, machine })
}

/** Kafka's tool reports that it tried all addresses. A person gets the reason instead. */
async function ensureSomebody(cluster: Cluster): Promise<void> {
  try {
    await cluster.any()
  } catch (cause) {
    if (!(cause instanceof KafkaError) || cause.error !== 'NETWORK_EXCEPTION') throw cause
    const tried = cluster.settings.bootstrap.map((address, index) => {
      const place = 'path' in address ? address.path : `${address.host}:${address.port}`
      return `${place} (id: ${-1 - index} rack: null isFenced: false)`
    })
    const text = `Request METADATA failed on brokers [${tried.join(', ')}]`
    throw javaError('java.lang.RuntimeException', text)
  }
}

export const tool = adminTool(brokerApiVersionsDeclaration, { act, failure })

// Kafka's tool has its own client, which does not wrap errors in the addresses.
function failure(error: unknown): ToolError {
  const isWrapped = textOf(error)?.startsWith('Failed to create new') && error instanceof ToolError
  return traced(isWrapped ? error.cause : error)
}
