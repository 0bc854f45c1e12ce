import { Cluster } from '../../client/cluster.ts'
import { configError, isException, javaError } from '../../compat/exceptions.ts'
import { adminConfigs } from '../../protocol/configs/admin.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Options } from '../options/options.ts'
import { withSpinner } from '../output/spinner.ts'
import { warnAsAdmin } from '../output/warnings.ts'
import type { Machine } from '../run/machine.ts'
import { contactSettings } from './contact.ts'
import { findAddresses, isOfParser, type Server, withSettingsOf } from './server.ts'
import { ClientConfigs } from './settings/client-configs.ts'
import { clusterOptions } from './settings/cluster-options.ts'
import { readProperties } from './settings/file.ts'
import { warnOfIgnoredConfigs } from './settings/ignored-configs.ts'
import { withClientLogin } from './settings/login-file.ts'
import { resolveVariables } from './settings/providers.ts'

const kafkaException = 'org.apache.kafka.common.KafkaException'

type AdminOptions = {
  readonly tool: string
  readonly server: Server
  readonly machine: Machine
  /** The client's properties, if they don't come from --command-config. */
  readonly file?: string | undefined
  readonly isReadOnly?: boolean
  /** The timeout for each call, if the user has set it with an option. */
  readonly userTimeoutMs?: number | undefined
}

/** Creates a client from the addresses and --command-config. It does not connect yet. */
export async function openAdmin(
  options: Options,
  {
    tool,
    server,
    machine,
    file = options.text('command-config'),
    isReadOnly = false,
    userTimeoutMs,
  }: AdminOptions,
): Promise<Cluster> {
  const properties = withSettingsOf(server, file === undefined ? new Map() : readProperties(file))
  properties.delete('bootstrap.servers')
  const configs = new ClientConfigs(
    adminConfigs,
    withClientLogin(resolveVariables(properties, machine), machine),
  )
  try {
    const addresses = await findAddresses(server, options, machine)
    ensureTimeouts(configs)
    await warnOfIgnoredConfigs(configs, 'admin.AdminClientConfig', machine)
    return new Cluster({
      ...(await clusterOptions(configs, {
        bootstrap: addresses,
        machine,
        server,
        home: options.text('home'),
        contact: {
          ...contactSettings(tool, machine, userTimeoutMs),
          warn: warnAsAdmin(tool, machine, configs.get('client.id') || 'adminclient-1'),
        },
      })),
      defaultApiTimeoutMs: configs.get('default.api.timeout.ms'),
      retries: configs.get('retries'),
      isReadOnly,
      viaControllers: server.kind === 'given' && server.viaControllers === true,
    })
  } catch (error) {
    if (!(error instanceof KafkaError || isException(error))) throw error
    if (isOfParser(error)) throw configError(error.message)
    const isConfig = error instanceof KafkaError && error.error === 'INVALID_CONFIG'
    const cause = isConfig ? configError(error.message) : error
    throw javaError(kafkaException, 'Failed to create new KafkaAdminClient', { cause })
  }
}

/** The timeout for all attempts must not be shorter than that for one request. */
function ensureTimeouts(configs: ClientConfigs<typeof adminConfigs>): void {
  if (!configs.has('default.api.timeout.ms')) return
  if (configs.get('default.api.timeout.ms') >= configs.get('request.timeout.ms')) return
  throw configError(
    'The specified value of default.api.timeout.ms must be no smaller than the value of request.timeout.ms.',
  )
}

/** Creates a client, runs `work` with a spinner, and closes the client. */
export async function withCluster<T>(
  options: Options,
  at: AdminOptions,
  work: (cluster: Cluster, machine: Machine) => Promise<T>,
): Promise<T> {
  return withAdmin(await openAdmin(options, at), at.machine, work)
}

export async function withAdmin<T>(
  cluster: Cluster,
  machine: Machine,
  work: (cluster: Cluster, machine: Machine) => Promise<T>,
): Promise<T> {
  try {
    return await withSpinner(machine, 'waiting for the cluster', (quiet) => work(cluster, quiet))
  } finally {
    cluster.close()
  }
}
