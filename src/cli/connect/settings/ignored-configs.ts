/**
 * Configurations of Kafka's clients that these tools ignore. The value, if there is one, describes
 * how the tools behave. All other configurations are supported or refused.
 */

import { noSuchSetting } from '../../../compat/setting-faults.ts'
import type { Configs } from '../../../protocol/configs.ts'
import { report } from '../../output/log.ts'
import { isForPerson } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import type { ClientConfigs } from './client-configs.ts'
import { decidesPartition } from './partitioning.ts'

export const ignoredConfigs: { readonly [name: string]: string | null } = {
  'bootstrap.resolve.timeout.ms': '0',
  'buffer.memory.allocation.strategy': null,
  'client.dns.lookup': 'use_all_dns_ips',
  'compression.lz4.level': null,
  'connections.max.idle.ms': null,
  'enable.metrics.push': 'false',
  'metadata.cluster.check.enable': 'false',
  'metadata.max.idle.ms': null,
  'metadata.recovery.rebootstrap.trigger.ms': null,
  'metadata.recovery.strategy': 'rebootstrap',
  'metrics.num.samples': null,
  'metrics.recording.level': null,
  'metrics.sample.window.ms': null,
  'partitioner.availability.timeout.ms': '0',
  'partitioner.rack.aware': 'false',
  'receive.buffer.bytes': null,
  'security.providers': '',
  'send.buffer.bytes': null,
  'transaction.two.phase.commit.enable': 'false',
}

/**
 * Warns of ignored configurations whose value would make a difference in Kafka's clients. A person
 * is also warned of unknown names, which are mostly typing errors.
 */
export async function warnOfIgnoredConfigs(
  configs: ClientConfigs<Configs>,
  logger: string,
  machine: Machine,
): Promise<void> {
  const unknown = isForPerson(machine)
    ? configs.unknown().filter((name) => !decidesPartition(name, configs.properties))
    : []
  if (unknown.length > 0) {
    const known = await loadClientSettings()
    const foreign = unknown.filter((name) => known.includes(name))
    const faults = unknown
      .filter((name) => !foreign.includes(name))
      .map((name) => noSuchSetting(name, configs.properties, known))
    for (const text of new Set(faults)) machine.stderr.write(`${text}\n`)
    if (foreign.length > 0) {
      machine.stderr.write(
        `ignoring settings that belong to other clients: ${foreign.join(', ')}\n`,
      )
    }
  }
  const names = configs.withoutEffect(ignoredConfigs)
  if (names.length === 0) return
  const message = `These configurations '[${names.join(', ')}]' were supplied but have no effect with these tools.`
  report(machine, 'WARN', message, { logger: `org.apache.kafka.clients.${logger}` })
}

/** The names of all settings of Kafka's clients. */
async function loadClientSettings(): Promise<string[]> {
  const [{ adminConfigs }, { producerConfigs }, { consumerConfigs }] = await Promise.all([
    import('../../../protocol/configs/admin.ts'),
    import('../../../protocol/configs/producer.ts'),
    import('../../../protocol/configs/consumer.ts'),
  ])
  return Object.keys({ ...adminConfigs, ...producerConfigs, ...consumerConfigs })
}
