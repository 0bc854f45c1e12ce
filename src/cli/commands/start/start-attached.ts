import { StringDecoder } from 'node:string_decoder'
import { deferred } from '../../../base/deferred.ts'
import { ClusterError } from '../../../cluster/brokers.ts'
import { AttachedCommands } from '../../../library/attached-commands.ts'
import {
  type PortOptions,
  type PrivateCluster,
  parsePorts,
  startAttachedCluster,
} from '../../local/attached-cluster.ts'
import { newBrokerIds } from '../../local/start.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Machine, type Signal } from '../../run/machine.ts'

export interface AttachedStartOptions extends PortOptions {
  readonly brokers?: string
  readonly override?: readonly string[]
  /** The folder of the cluster, which is kept. Without it, the cluster gets a temporary folder. */
  readonly home?: string
  readonly restart?: boolean
  /** Adds listeners with TLS and a login, and prints the login of a user. */
  readonly secure?: boolean
  readonly registry?: boolean
  /** A file with topics that are created before the address is printed. */
  readonly apply?: string
  readonly attached?: boolean
  /** The bootstrap servers of a running cluster to use instead of a new one. */
  readonly existing?: string
}

/**
 * For tests in any language: the test reads the address from one line, and can write commands. The
 * cluster stops when the test closes our standard input or dies.
 */
export async function startAttached(
  context: Context,
  options: AttachedStartOptions,
  ids: readonly string[],
): Promise<number> {
  const { machine, host, home } = context
  const { brokers, override = [], home: named, restart, secure, registry, apply } = options
  if (!options.attached) {
    const option = options.existing === undefined ? '--registry-port' : '--existing'
    throw new ClusterError(`${option} requires --attached`)
  }
  if (ids.length > 0 || restart) {
    throw new ClusterError('--attached cannot be used with broker IDs or --restart')
  }
  if (options.existing !== undefined) return attachExisting(machine, options.existing, options)
  const introduced = deferred<AttachedCommands>()
  const ended = answerLines(machine, async (line) => (await introduced.promise).run(line))
  const { cluster, login } = await startAttachedCluster(
    { host, machine },
    {
      brokers: brokers === undefined ? undefined : newBrokerIds(brokers).length,
      overrides: override,
      home: named === undefined ? undefined : home,
      topicFile: apply,
      secure,
      registry,
      ...parsePorts(options),
    },
  )
  try {
    machine.stdout.write(`${JSON.stringify(introduction({ cluster, login }))}\n`)
    introduced.resolve(new AttachedCommands(cluster))
    const signal = await ended
    return signal === null ? 0 : exitCodeOf[signal]
  } finally {
    await cluster.end()
  }
}

async function attachExisting(
  machine: Machine,
  addresses: string,
  {
    brokers,
    override = [],
    home,
    secure,
    registry,
    apply,
    port,
    registryPort,
  }: AttachedStartOptions,
): Promise<number> {
  const given = [brokers, override[0], home, secure, registry, apply, port, registryPort]
  if (given.some((set) => set !== undefined)) {
    throw new ClusterError("--existing can't be used with options that configure a new cluster")
  }
  const { ExistingKafka } = await import('../../../library/existing-kafka.ts')
  const kafka = await ExistingKafka.connect(addresses, machine.env.SCHEMA_REGISTRY_URL || null)
  const { bootstrapServers, registryUrl } = kafka
  const schemaRegistryUrl = registryUrl ?? undefined
  const line = JSON.stringify({ bootstrapServers, schemaRegistryUrl, brokers: kafka.brokers })
  machine.stdout.write(`${line}\n`)
  const commands = new AttachedCommands(kafka)
  const signal = await answerLines(machine, (request) => commands.run(request))
  return signal === null ? 0 : exitCodeOf[signal]
}

const introduction = ({ cluster, login }: PrivateCluster) => ({
  bootstrapServers: cluster.bootstrapServers,
  ...(cluster.registryUrl !== null && { schemaRegistryUrl: cluster.registryUrl }),
  brokers: cluster.brokers.map(({ id, pid, address, socket }) => ({ id, pid, address, socket })),
  home: cluster.home.root,
  ...(cluster.warnings.size > 0 && { warnings: [...cluster.warnings] }),
  ...(login === null ? {} : { login }),
})

/** Answers each line of standard input with a line of JSON. Resolves with null at its end. */
async function answerLines(
  { stdin, stdout, onSignal }: Machine,
  answer: (line: string) => Promise<object>,
): Promise<Signal | null> {
  let hasEnded = false
  const answerLine = async (line: string) => {
    const outcome = await answer(line.trim())
    // If standard input has ended, nobody reads the answer.
    if (!hasEnded) stdout.write(`${JSON.stringify(outcome)}\n`)
  }
  const ended = await new Promise<Signal | null>((resolve) => {
    onSignal(resolve)
    const decoder = new StringDecoder('utf8')
    // The parts of a line whose end has not arrived.
    let parts: string[] = []
    stdin.start({
      chunk(bytes) {
        const [first, ...others] = decoder.write(Buffer.from(bytes)).split('\n')
        parts.push(first!)
        for (const next of others) {
          void answerLine(parts.join(''))
          parts = [next]
        }
      },
      end: () => resolve(null),
    })
  })
  hasEnded = true
  return ended
}
