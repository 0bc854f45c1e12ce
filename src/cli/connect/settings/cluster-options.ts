import type { ClientOptions } from '../../../client/settings.ts'
import { javaError } from '../../../compat/exceptions.ts'
import type { ToolError } from '../../../compat/tool-error.ts'
import type { Address } from '../../../host/net.ts'
import type { Contact } from '../../output/warnings.ts'
import type { ClientConfigs, CommonConfigs } from './client-configs.ts'
import type { Protection } from './security/protection.ts'

/** Translates connection configurations into the options of our client. */
export async function clusterOptions(
  configs: ClientConfigs<CommonConfigs>,
  { bootstrap, contact }: { bootstrap: readonly Address[]; contact: Contact },
): Promise<ClientOptions> {
  ensureReporters(configs.get('metric.reporters'))
  return {
    ...(await loadProtection(configs)),
    bootstrap,
    ...contact,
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
async function loadProtection(configs: ClientConfigs<CommonConfigs>): Promise<Protection> {
  const protocol = configs.get('security.protocol').toUpperCase()
  if (protocol === 'PLAINTEXT') return {}
  const { protectionOf } = await import('./security/protection.ts')
  return protectionOf(configs, {
    isTls: protocol.endsWith('SSL'),
    isSasl: protocol.startsWith('SASL'),
  })
}
