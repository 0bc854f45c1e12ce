import { loadProperties } from '../../../base/properties.ts'
import { thisCommand } from '../../../base/shell-word.ts'
import { brokerIds } from '../../../cluster/brokers.ts'
import { assertNotGone } from '../../../cluster/graduation.ts'
import { kafkaPort } from '../../../cluster/home.ts'
import { placeImageData } from '../../../cluster/image-data.ts'
import { variableConfigs } from '../../../cluster/kafka-variables.ts'
import { prepare } from '../../../cluster/prepare.ts'
import { type RunningBroker, runBroker } from '../../../cluster/run-broker.ts'
import { readKeptOverrides, readRecord } from '../../../cluster/settings/overrides.ts'
import { ownArguments, withHome } from '../../../cluster/start.ts'
import type { DetachedProcess } from '../../../host/processes.ts'
import { readableLog, readyText } from '../../local/broker-output.ts'
import { brokersNamed } from '../../local/ids.ts'
import type { Context } from '../../run/context.ts'

const firstBroker = 1
const everywhere = '0.0.0.0'
/** The default of apache/kafka. Nodes that each chose a random ID couldn't form a cluster. */
const imageClusterId = '5L6g3nShT-eMCtK--X86sw'

export interface BrokerOptions {
  readonly config?: string
  readonly override?: readonly string[]
  /** Whether broker, schema registry and `jackdaw ui` listen on all interfaces. */
  readonly container?: boolean
}

/** Runs a broker in the foreground, with the given configuration file or with that of the home. */
export async function broker(context: Context, options: BrokerOptions): Promise<number> {
  const { machine, host, home } = context
  const { config, override = [], container: isContainer = false } = options
  const variables = variableConfigs(machine.env, (path) =>
    Buffer.from(host.disk.readFile(path)).toString(),
  )
  if (variables.length > 0) {
    const names = variables.map((each) => each.slice(0, each.indexOf('=')))
    machine.stderr.write(`jackdaw: from the environment: ${names.sort().join(', ')}\n`)
  }
  const defaults = isContainer ? forContainer : []
  const warn = (message: string) => machine.stderr.write(`jackdaw: ${message}\n`)
  const given = [...(isContainer ? mountedConfigs(host) : []), ...variables]
  const settings = { env: machine.env, file: config, configs: given, overrides: override }
  const configs = await placeImageData(host.disk, settings, warn)
  const overrides = [...defaults, ...configs, ...override]
  if (config !== undefined) {
    return runBroker(['--config', config, ...overrides.flatMap((each) => ['--override', each])], {
      log: await readableLog(machine),
      onRunning: isContainer ? (broker) => adviseOnAddresses(machine, broker) : undefined,
    })
  }
  const { id, usable } = await withHome(host, home, async () => {
    assertNotGone(host, home)
    const known = brokerIds(host, home)
    const named = configValueIn(configs, 'node.id') ?? configValueIn(configs, 'broker.id')
    const all = known.length > 0 || named === undefined ? known : [Number(named)]
    const id = brokersNamed(all, named === undefined ? [] : [named])[0] ?? firstBroker
    const mayHaveOthers = ['voters', 'bootstrap.servers'].some((name) =>
      configValueIn(configs, `controller.quorum.${name}`),
    )
    const shared = mayHaveOthers ? [`jackdaw.cluster.id=${imageClusterId}`] : []
    const preparation = { all: [id], overrides: [...shared, ...overrides], onChanged: warn }
    return { id, usable: await prepare(host, home, preparation) }
  })
  // As in the images, the variable with the id of the cluster only counts for a new one.
  const ofCluster = configs.filter((each) => !each.startsWith('jackdaw.cluster.id='))
  const args = ownArguments(host, usable, id, hasOtherNodes(configs, id))
  const record = {
    overrides: [...(readKeptOverrides(home, id) ?? []), ...defaults, ...ofCluster, ...override],
    temporary: readRecord(home, id)?.temporary,
  }
  // A container's settings come from its variables at every start, and stay out of its volume.
  if (isContainer)
    return runWithPage(context, [
      ...args,
      ...record.overrides.flatMap((each) => ['--override', each]),
    ])
  return runBroker(args, { log: await readableLog(machine), record })
}

/** The variables may name other listeners. */
const forContainer = [
  `listeners=PLAINTEXT://${everywhere}:${kafkaPort}`,
  `jackdaw.registry.host=${everywhere}`,
  'jackdaw.registry.port=8081',
]

/** Where users of apache/kafka mount a properties file. The variables take precedence. */
const mountedFile = '/mnt/shared/config/server.properties'

function mountedConfigs({ disk }: Context['host']): string[] {
  if (disk.stat(mountedFile) === null) return []
  const properties = loadProperties(disk.readFile(mountedFile), mountedFile)
  return [...properties].map(([name, value]) => `${name}=${value}`)
}

/** Runs the broker, and `jackdaw ui` as a process of its own, which never delays a record. */
async function runWithPage({ machine, host, home }: Context, args: string[]): Promise<number> {
  const [file, command] = thisCommand() as [string, string]
  let page: Promise<DetachedProcess> | undefined
  const code = await runBroker(args, {
    onRunning(broker) {
      // Programs that start containers wait for these lines of Kafka.
      machine.stdout.write(readyText(broker, machine))
      adviseOnAddresses(machine, broker)
      if (broker.isSocketRedirected) {
        machine.stderr.write(
          'jackdaw: the schema registry and the web UI are unavailable, because they require an inter-broker listener without TLS or SASL\n',
        )
        return
      }
      // The web UI uses the broker's socket, so its token would bypass authentication and ACLs.
      const isSecured =
        broker.authorizer !== undefined || Object.keys(broker.authenticating ?? {}).length > 0
      const address = machine.env.JACKDAW_UI_HOST || (isSecured ? '127.0.0.1' : everywhere)
      if (isSecured && !machine.env.JACKDAW_UI_HOST) {
        machine.stderr.write(
          'jackdaw: the cluster is secured, so the web UI is only reachable inside the container. Set JACKDAW_UI_HOST=0.0.0.0 to expose it.\n',
        )
      }
      page = host.processes.startForeground({
        file,
        args: [command, 'ui', '--no-open', '--home', home.root, '--host', address],
        env: { ...machine.env, JACKDAW_NO_START: '1' },
      })
    },
  })
  const running = await page
  if (running !== undefined) await host.processes.signal(running.pid, 'SIGTERM')
  return code
}

function adviseOnAddresses(machine: Context['machine'], broker: RunningBroker): void {
  const { addresses = {}, hasAdvertisedListeners, roles } = broker
  const local = Object.entries(addresses).filter(([, at]) => at.startsWith('localhost:'))
  if (hasAdvertisedListeners || local.length === 0 || !roles.includes('broker')) return
  const value = local.map(([name, at]) => `${name}://${at.replace('localhost', 'NAME')}`).join(',')
  machine.stderr.write(
    `jackdaw: the broker advertises ${local.map(([, at]) => at).join(', ')}, which other containers can't use. For them, set KAFKA_ADVERTISED_LISTENERS=${value}, where NAME is this container's name.\n`,
  )
}

/** Whether the configurations name other nodes, as those of several containers do. */
function hasOtherNodes(configs: readonly string[], id: number): boolean {
  if (configValueIn(configs, 'process.roles') === 'broker') return true
  const voters = configValueIn(configs, 'controller.quorum.voters') ?? ''
  return voters.split(',').some((each) => each !== '' && Number.parseInt(each, 10) !== id)
}

const configValueIn = (configs: readonly string[], name: string): string | undefined =>
  configs.findLast((each) => each.startsWith(`${name}=`))?.slice(name.length + 1)
