/** Runs the nodes of a block as `docker compose up` would, on Jackdaw or on Apache Kafka. */
import { join } from 'node:path'
import { apacheJava } from '../../support/apache-cluster.ts'
import { apacheClasspath, serverLogging } from '../../support/apache-tools.ts'
import { type ComposeNetwork, killGroup, type Place, sh } from '../../support/compose-network.ts'
import { type Command, type Running, run, runChecked } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import type { Node } from './blocks.ts'

const timeoutMs = 90_000

const parse = ({ environment }: Node): Record<string, string> =>
  Object.fromEntries(
    [...environment.matchAll(/(\w+)=(\S*)/g)].map(([, name, value]) => [
      name,
      value === 'unset' ? undefined : value!.replaceAll('\\s', ' '),
    ]),
  )

export async function createProject(nodes: readonly Node[], network: ComposeNetwork) {
  const services = nodes.map(({ service = 'kafka', hostname, ports = [] }, index) => ({
    names: [service],
    hostname: hostname ?? `c0ffee${index + 1}`,
    ports,
  }))
  const { host, containers } = await network.open([
    ...services,
    { names: ['client'], hostname: 'client' },
  ])
  const data = join(network.volume, 'data')
  const running = new Map<number, Running>()

  const jackdaw = (index: number, args: string[]): Command =>
    containers[index]!.enter({
      command: join(process.env.JACKDAW_BIN ?? join(projectRoot, 'bin'), 'jackdaw'),
      args,
      env: {
        JACKDAW_HOME: join(network.volume, 'home'),
        JACKDAW_NO_START: '1',
        JACKDAW_IMAGE_LOG_DIR: data,
        XDG_STATE_HOME: join(network.volume, 'state'),
        XDG_RUNTIME_DIR: network.volume,
        NODE_OPTIONS: '',
        ...parse(nodes[index]!),
      },
    })

  function upWith(index: number, args: readonly string[]): Running {
    running.set(index, network.start(jackdaw(index, ['broker', '--container', ...args])))
    return running.get(index)!
  }

  return {
    places: { host, container: containers.at(-1)! },
    /** The image's own data directory. */
    data,
    containers,
    /** Like `docker compose exec`. */
    exec: (index: number, ...args: string[]) => run(jackdaw(index, args), { timeoutMs }),
    up: (index: number): Running => upWith(index, []),
    upWith,
    async upOnKafka(index: number): Promise<Running> {
      const file = join(network.volume, 'server.properties')
      const { properties, format } = translateForKafka(parse(nodes[index]!), index === 0)
      await sh(containers[index]!, `printf '%s\\n' log.dirs='${data}' ${properties} > '${file}'`)
      const logging = [`-Dlog4j2.configurationFile=${serverLogging()}`]
      const java = (...args: string[]) =>
        containers[index]!.enter(apacheJava({ classpath: apacheClasspath()!, logging }, args))
      await runChecked(java('kafka.tools.StorageTool', 'format', '-c', file, ...format), {
        timeoutMs,
      })
      return network.start(java('kafka.Kafka', file))
    },
    /** Like `docker compose down`. Only what a test has mounted remains. */
    async down(index: number, { keepsData = false } = {}): Promise<void> {
      const { child, finished } = running.get(index)!
      process.kill(-child.pid!, 'SIGTERM')
      await finished
      await sh(containers[index]!, `rm -rf '${network.volume}'/${keepsData ? 'home' : '*'}`)
    },
    /** Like removing the container with its volume. */
    async remove(index: number): Promise<void> {
      await killGroup(running.get(index)!)
      await sh(containers[index]!, `rm -rf '${network.volume}'/*`)
    },
  }
}

export type Project = Awaited<ReturnType<typeof createProject>>

/** What the images' scripts do. Where Jackdaw needs no format option, Kafka gets the obvious one. */
function translateForKafka(env: Record<string, string>, isFirst: boolean) {
  const { STORAGE_FORMAT_ARGS: given, KAFKA_INITIAL_CONTROLLERS: controllers, ...rest } = env
  const { CLUSTER_ID: id, KAFKA_KRAFT_CLUSTER_ID: bitnamiId, ...settings } = rest
  const properties = Object.entries(settings)
    .map(([name, value]) => [name.replace(/^KAFKA_(CFG_)?/, ''), value] as const)
    .map(([name, value]) => `${name.toLowerCase().replaceAll('_', '.')}=${value}`)
    .join(' ')
  const obvious = isFirst ? '--standalone' : '--no-initial-controllers'
  const quorum = given ?? (controllers ? `--initial-controllers=${controllers}` : obvious)
  const isStatic = properties.includes('controller.quorum.voters=')
  return {
    properties,
    format: ['-t', id ?? bitnamiId ?? '5L6g3nShT-eMCtK--X86sw', ...(isStatic ? [] : [quorum])],
  }
}

export const awaitStart = (node: Running): Promise<void> =>
  node.outputs((text) => text.includes('Kafka Server started'), timeoutMs)

export async function kcat(place: Place, line: string, stdin = ''): Promise<string> {
  const command = place.enter({ command: 'kcat', args: line.split(' ') })
  return String((await runChecked(command, { stdin, timeoutMs })).stdout)
}

export interface Listing {
  brokers: { id: number; name: string }[]
  topics: { topic: string; partitions: { partition: number; isrs: unknown[] }[] }[]
}

export const listCluster = async (place: Place, bootstrap: string): Promise<Listing> =>
  JSON.parse(await kcat(place, `-b ${bootstrap} -L -J`))
