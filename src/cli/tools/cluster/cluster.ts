import { brokerVersions } from '../../../client/admin/api-versions.ts'
import {
  type ClusterDescription,
  describeCluster,
  unregisterBroker,
  unregisterController,
} from '../../../client/admin/cluster.ts'
import { addressOf, addressText } from '../../../client/bootstrap.ts'
import {
  executionError,
  illegalArgument,
  javaError,
  wrapErrors,
} from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import { adminEvent } from '../../output/log.ts'
import { type Shown, show } from '../../output/show.ts'
import { type Command, commandTool } from '../../run/command-tool.ts'
import { type Call, failureCode } from '../../run/invocation.ts'
import { traced } from '../../run/reports.ts'
import type { ClusterOption } from './declaration.ts'
import { clusterDeclaration } from './declaration.ts'

const clusterId: Command<ClusterOption> = ({ withCluster, form }) =>
  withCluster(async (cluster, machine) => {
    const { clusterId: id } = await wrapErrors(describeCluster(cluster))
    const sentence =
      id === null
        ? 'No cluster ID found. The Kafka version is probably too old.'
        : `Cluster ID: ${id}`
    await show(
      {
        json: () => ({ clusterId: id }),
        plain: () => `${sentence}\n`,
        table: () => ({ head: ['CLUSTER ID'], rows: [[id ?? '-']], shapes: ['left'] }),
      },
      { form, machine },
    )
  })

const unregister: Command<ClusterOption> = ({ withCluster, options }) =>
  withCluster(async (cluster, machine) => {
    const id = options.integer('id')!
    try {
      await unregisterBroker(cluster, id)
      machine.stdout.write(`Broker ${id} is no longer registered.\n`)
    } catch (error) {
      throw unregisterFailure({ id, kind: 'broker' }, error, { options, machine })
    }
  })

// Kafka's client logs this refusal with its exception before the tool reports it.
function unregisterFailure(
  { id, kind }: { id: number; kind: 'broker' | 'controller' },
  error: unknown,
  { options, machine }: Call<ClusterOption>,
): unknown {
  if (!(error instanceof KafkaError)) return error
  if (error.error === 'UNSUPPORTED_VERSION') {
    const stdout = `The target cluster does not support the ${kind} unregistration API.\n`
    return new ToolError(error.message, {
      output: { stdout },
      code: failureCode({ options, machine }),
      cause: error,
    })
  }
  const text = `Unregister ${kind} request for ${kind} ID ${id} failed: ${error.message}`
  const log = adminEvent(machine.clock, text, {
    of: 'org.apache.kafka.clients.admin.KafkaAdminClient',
  })
  return traced(executionError(error), { log })
}

const unregisterControllerCommand: Command<ClusterOption> = ({ withCluster, options }) =>
  withCluster(async (cluster, machine) => {
    const id = options.integer('id')!
    try {
      await unregisterController(cluster, id)
      machine.stdout.write(`Controller ${id} is no longer registered.\n`)
    } catch (error) {
      throw unregisterFailure({ id, kind: 'controller' }, error, { options, machine })
    }
  })

const apiVersions: Command<ClusterOption> = ({ withCluster, form, gaps }) =>
  withCluster(async (cluster, machine) => {
    const { formatApiVersions } = await import('../../output/api-versions.ts')
    const nodes = await wrapErrors(brokerVersions(cluster))
    await show(
      formatApiVersions(
        nodes.sort((a, b) => a.node.id - b.node.id),
        gaps,
      ),
      { form, machine },
    )
  })

const listEndpoints: Command<ClusterOption> = async ({ withCluster, options, form }) => {
  const includeFenced = options.has('include-fenced-brokers')
  const isController = options.has('bootstrap-controller')
  if (isController && includeFenced) {
    throw illegalArgument(
      'The option --include-fenced-brokers is only supported with --bootstrap-server option',
    )
  }
  await withCluster(async (cluster, machine) => {
    const description = await wrapErrors(describeCluster(cluster, { includeFenced }))
    await show(endpoints(description, isController ? 'controller' : 'broker'), { form, machine })
  })
}

function endpoints({ nodes }: ClusterDescription, type: 'broker' | 'controller'): Shown {
  const state = (isFenced: boolean) =>
    type === 'controller' ? 'unknown' : isFenced ? 'fenced' : 'unfenced'
  return {
    json: () => nodes.map(({ isFenced, ...node }) => ({ ...node, state: state(isFenced), type })),
    plain: () => {
      const lines = plainLines(nodes, [
        ['ID', 10, ({ id }) => id],
        ['HOST', { min: 'HOST'.length }, ({ host }) => host],
        ['PORT', 10, ({ port }) => port],
        ['RACK', { min: 10 }, ({ rack }) => String(rack)],
        ['STATE', 10, ({ isFenced }) => state(isFenced)],
        ['ENDPOINT_TYPE', 15, () => type],
      ])
      return `${lines.join('\n')}\n`
    },
    // A broker on a unix socket has no port, and most brokers have no rack.
    table: () => ({
      head: ['ID', 'ADDRESS', 'RACK', 'STATE', 'TYPE'],
      rows: nodes.map((node) => [
        String(node.id),
        addressText(addressOf(node.host, node.port)),
        node.rack ?? '-',
        state(node.isFenced),
        type,
      ]),
      shapes: ['right', 'left', 'left', 'left', 'left'],
    }),
  }
}

export const tool = commandTool(clusterDeclaration, {
  commands: {
    'cluster-id': clusterId,
    unregister,
    'unregister-controller': unregisterControllerCommand,
    'list-endpoints': listEndpoints,
    'api-versions': apiVersions,
  },
  failure: (error) => traced(error),
  helpCode: 1,
  configFile: (options, { stdout }) => {
    const file = options.text('config')
    if (file === undefined) return options.text('command-config')
    if (options.has('command-config')) {
      throw javaError(
        'net.sourceforge.argparse4j.inf.ArgumentParserException',
        '--config and --command-config cannot be specified together.',
      )
    }
    stdout.write(
      'Option --config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    )
    return file
  },
})
