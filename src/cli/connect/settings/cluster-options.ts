import { type ClientOptions, systemHost } from '../../../client/settings.ts'
import { configError, javaError } from '../../../compat/exceptions.ts'
import type { ToolError } from '../../../compat/tool-error.ts'
import type { Address } from '../../../host/net.ts'
import type { Route } from '../../../host/routes/route.ts'
import { warnOnce } from '../../output/log.ts'
import { isForPerson } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { type Contact, withStartAdvice } from '../contact.ts'
import { offerLocalEvidence } from '../local-evidence.ts'
import type { Server } from '../server.ts'
import type { ClientConfigs, CommonConfigs } from './client-configs.ts'
import { readPartitioning } from './partitioning.ts'
import type { Protection } from './security/protection.ts'
import { describeMisnamedProtocol, describeUnusedSecurity } from './unused-security.ts'

type ConnectContext = {
  readonly bootstrap: readonly Address[]
  readonly contact: Contact
  /** Receives warnings about the security settings. */
  readonly machine?: Machine
  readonly server?: Server
  /** The value of --home. */
  readonly home?: string | undefined
}

/** Translates connection configurations into the options of our client. */
export async function clusterOptions(
  configs: ClientConfigs<CommonConfigs>,
  { bootstrap, contact, ...context }: ConnectContext,
): Promise<ClientOptions> {
  ensureReporters(configs.get('metric.reporters'))
  const given = context.server?.kind === 'given' ? context.server : undefined
  const routes = given?.route && (await import('./route-flags.ts'))
  const route = await routes?.openRoute(given?.route, context.machine)
  const { machine } = context
  // With TLS, one address can serve all brokers and tell them apart by name.
  const needsOwnPorts = !/ssl$/i.test(configs.get('security.protocol'))
  return {
    ...(route && { host: { ...systemHost, net: route.net } }),
    ...(route &&
      machine &&
      needsOwnPorts && {
        onBrokers(brokers) {
          const text = routes!.findSharedTarget(route, brokers)
          if (text !== null) warnOnce(machine, text, 'org.apache.kafka.clients.NetworkClient')
        },
      }),
    ...(await loadProtection(configs, { contact, ...context }, route)),
    ...(machine &&
      !route &&
      offerLocalEvidence(machine, context.home, {
        bootstrap,
        isLocal: context.server?.kind === 'local',
      })),
    readOnlyProfile: given?.readOnlyProfile,
    bootstrap,
    ...contact,
    ...(machine &&
      given &&
      !route && {
        warn: withStartAdvice(contact.warn, bootstrap, { home: context.home, machine }),
      }),
    ...addUserTimeouts(configs, contact),
    partitioning: readPartitioning(configs.properties),
    clientId: configs.get('client.id'),
    requestTimeoutMs: configs.get('request.timeout.ms'),
    retryBackoffMs: Number(configs.get('retry.backoff.ms')),
    retryBackoffMaxMs: Number(configs.get('retry.backoff.max.ms')),
    reconnectBackoffMs: Number(configs.get('reconnect.backoff.ms')),
    reconnectBackoffMaxMs: Number(configs.get('reconnect.backoff.max.ms')),
    socketConnectionSetupTimeoutMs: Number(configs.get('socket.connection.setup.timeout.ms')),
    socketConnectionSetupTimeoutMaxMs: Number(
      configs.get('socket.connection.setup.timeout.max.ms'),
    ),
    metadataMaxAgeMs: Number(configs.get('metadata.max.age.ms')),
  }
}

const timeoutNames = [
  'request.timeout.ms',
  'default.api.timeout.ms',
  'socket.connection.setup.timeout.ms',
]

/** The client never gives up before a timeout that the user has set. */
function addUserTimeouts({ properties }: ClientConfigs<CommonConfigs>, contact: Contact) {
  const setMs = Math.max(...timeoutNames.map((name) => Number(properties.get(name)) || 0))
  return {
    userTimeoutMs: Math.max(contact.userTimeoutMs, setMs),
    firstContactTimeoutMs: Math.max(contact.firstContactTimeoutMs, setMs),
  }
}

const reporter = 'org.apache.kafka.common.metrics.JmxReporter'

function ensureReporters(names: readonly string[]): void {
  for (const name of names) if (name !== reporter) throw classMissing(name)
}

/** The exception of Kafka's clients for a class that does not exist. */
export function classMissing(name: string): ToolError {
  const cause = javaError('java.lang.ClassNotFoundException', name)
  const text = `Class ${name} cannot be found`
  return javaError('org.apache.kafka.common.KafkaException', text, { cause })
}

/** TLS and SASL are loaded only if they are used. */
async function loadProtection(
  configs: ClientConfigs<CommonConfigs>,
  { contact, machine, server }: Omit<ConnectContext, 'bootstrap'>,
  route: Route | undefined,
): Promise<Protection> {
  const flags = (server?.kind === 'given' && server.login) || {}
  const protocol = configs.get('security.protocol').toUpperCase()
  const [isTls, isSasl] = [protocol.endsWith('SSL'), protocol.startsWith('SASL')]
  if (!isSasl && Object.values(flags).some(Boolean)) {
    throw configError(`a login needs security.protocol=SASL_SSL, not ${protocol}`)
  }
  const logger = 'org.apache.kafka.common.network.ChannelBuilders'
  if (machine !== undefined) {
    const unused = isForPerson(machine) ? describeUnusedSecurity(configs.properties) : null
    for (const text of [unused, describeMisnamedProtocol(configs.properties)])
      if (text !== null) warnOnce(machine, text, logger)
  }
  if (protocol === 'PLAINTEXT') return {}
  const { protectionOf } = await import('./security/protection.ts')
  const warn = (text: string) => contact.warn?.(text, undefined)
  const { login, warnings, isVerified, ...protection } = protectionOf(configs, {
    isTls,
    isSasl,
    flags,
    warn,
    route,
  })
  if (machine !== undefined) for (const text of warnings) warnOnce(machine, text, logger)
  await login?.prepare?.()
  return protection
}
