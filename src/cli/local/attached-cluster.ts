import { AttachedCluster, type AttachedOptions } from '../../cluster/attached.ts'
import { parseFixedPort, parseFixedPorts } from '../../cluster/attached-settings.ts'
import type { Login } from '../../cluster/login.ts'
import { unlessInterrupted } from '../../cluster/start.ts'
import { warnAboutData } from '../output/data-warning.ts'
import type { Context } from '../run/context.ts'
import { commandName } from '../run/machine.ts'
import { sizeNewCluster } from './needed-brokers.ts'

export interface PrivateCluster {
  readonly cluster: AttachedCluster
  /** What a client needs for the listeners with TLS. Null without such listeners. */
  readonly login: Login | null
}

export interface PortOptions {
  readonly port?: string | undefined
  readonly registryPort?: string | undefined
}

export const parsePorts = ({
  port,
  registryPort,
}: PortOptions): Pick<AttachedOptions, 'ports' | 'registryPort'> => ({
  ports: parseFixedPorts(port),
  registryPort: parseFixedPort('--registry-port', registryPort),
})

/**
 * Starts a private cluster, and creates the topics in a file if one is named. A secured cluster
 * also gets a user.
 */
export async function startAttachedCluster(
  { host, machine }: Pick<Context, 'host' | 'machine'>,
  { topicFile, ...options }: AttachedOptions & { readonly topicFile: string | undefined },
): Promise<PrivateCluster> {
  const topics =
    topicFile === undefined
      ? null
      : (await import('../../operations/apply/apply.ts')).applyLater(
          { host },
          topicFile,
          (...lines) => {
            // A temporary cluster is deleted with its half-filled topics.
            if (options.home) warnAboutData(machine, commandName('jackdaw', machine), ...lines)
          },
        )
  const listed = (options.ports?.length ?? 0) > 1 ? options.ports!.length : undefined
  const cluster = await AttachedCluster.start(host, {
    ...options,
    sizeNewCluster: () => listed ?? sizeNewCluster(machine, topics?.brokersNeeded),
  })
  try {
    // The test libraries know this prefix, and keep such lines out of their errors.
    for (const warning of cluster.warnings) machine.stderr.write(`jackdaw: warning: ${warning}\n`)
    const { interrupted } = options
    if (topics) await unlessInterrupted(topics.apply(cluster.home, cluster.brokers), interrupted)
    if (!options.secure) return { cluster, login: null }
    const { setPasswordOver } = await import('../../client/admin/scram.ts')
    return {
      cluster,
      login: await unlessInterrupted(cluster.createLogin(setPasswordOver), interrupted),
    }
  } catch (error) {
    await cluster.end()
    throw error
  }
}
