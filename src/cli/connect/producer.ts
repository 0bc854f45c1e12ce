import { Cluster } from '../../client/cluster.ts'
import type { ProducerSettings } from '../../client/producer/settings.ts'
import { Producer } from '../../client/producer.ts'
import { javaError } from '../../compat/exceptions.ts'
import type { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import { contactSettings } from './contact.ts'
import {
  type ProducerConfigs,
  producerConfigsOf,
  producerOptions,
  throwProducerConstruction,
} from './producer-options.ts'
import {
  ensureAddressText,
  ensureWritable,
  findAddresses,
  type Server,
  withSettingsOf,
} from './server.ts'
import { clusterOptions } from './settings/cluster-options.ts'
import { warnOfIgnoredConfigs } from './settings/ignored-configs.ts'

/** A producer and its configurations. */
export type OpenProducer = { readonly producer: Producer; readonly configs: ProducerConfigs }

interface ProducerEvents extends Partial<Pick<ProducerSettings, 'onDelivered' | 'onFailure'>> {
  /** Called before the client warns of trouble with the cluster. */
  readonly onWarning?: () => void
}

/**
 * Creates a producer from properties. It does not connect yet. `sized` says which buffer sizes the
 * user has set. The others are increased for pipes. `isFeed` says that the input can't be read again.
 */
export async function openProducer(
  {
    tool,
    server,
    options,
    machine,
  }: { tool: string; server: Server; options: Options; machine: Machine },
  properties: ReadonlyMap<string, string>,
  { onWarning, ...events }: ProducerEvents,
  { sized = { batch: true, memory: true }, hasDefaultRetries = false, isFeed = false } = {},
): Promise<OpenProducer> {
  ensureAddressText(server)
  ensureWritable(server, 'nothing was written')
  const configs = producerConfigsOf(withSettingsOf(server, properties), machine)
  await warnOfIgnoredConfigs(configs, 'producer.ProducerConfig', machine)
  const bootstrap = await findAddresses(server, options, machine).catch(throwProducerConstruction)
  const usual = contactSettings(tool, machine)
  const warn: typeof usual.warn = (...warning) => {
    onWarning?.()
    usual.warn(...warning)
  }
  const contact = { ...usual, warn }
  const context = { bootstrap, contact, machine, server, home: options.text('home') }
  const connecting = await clusterOptions(configs, context).catch(throwProducerConstruction)
  const producer = new Producer(new Cluster(connecting), {
    ...producerOptions(configs, { sized }),
    isLocal: server.kind === 'local',
    awaitsFailover: hasDefaultRetries,
    feedMemory:
      isFeed && !configs.has('delivery.timeout.ms') ? Number(configs.get('buffer.memory')) : null,
    transactionalId: configs.get('transactional.id'),
    transactionTimeoutMs: configs.get('transaction.timeout.ms'),
    ...events,
  })
  return { producer, configs }
}

/** For tools without transactions. Kafka's producer would refuse their first record. */
export function ensureNoTransactions(configs: ProducerConfigs): void {
  if (!configs.has('transactional.id')) return
  throw javaError(
    'java.lang.IllegalStateException',
    "Cannot perform a 'send' before completing a call to initTransactions when transactions are enabled.",
  )
}
