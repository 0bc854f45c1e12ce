import { Cluster } from '../../client/cluster.ts'
import type { ConsumerOptions } from '../../client/consumer/settings.ts'
import type { RebalanceListener, Subscription } from '../../client/consumer/subscription.ts'
import { Consumer } from '../../client/consumer.ts'
import { illegalArgument, javaError } from '../../compat/exceptions.ts'
import { javaPattern } from '../../compat/java/regex/pattern.ts'
import type { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import {
  type ConsumerConfigs,
  consumerConfigsOf,
  consumerOptions,
  ensureMember,
  throwConsumerConstruction,
} from './consumer-options.ts'
import { contactSettings, terminalTimeoutsMs } from './contact.ts'
import {
  ensureAddressText,
  ensureWritable,
  findAddresses,
  type Server,
  withSettingsOf,
} from './server.ts'
import { clusterOptions } from './settings/cluster-options.ts'
import { warnOfIgnoredConfigs } from './settings/ignored-configs.ts'

/** A consumer and its configurations. */
export type OpenConsumer = { readonly consumer: Consumer; readonly configs: ConsumerConfigs }

type Use = {
  /** Whether the consumer chooses its partitions itself. */
  readonly isAssigned?: boolean
  readonly isReadOnly?: boolean
  /** How long the user wants to wait for a record. It also limits the wait for a first broker. */
  readonly idleTimeoutMs?: number | undefined
  /** Properties that both the user's and the cluster profile's override. */
  readonly defaults?: readonly (readonly [string, string])[]
  /** The settings that no property of Kafka's stands for. */
  readonly own?: Pick<ConsumerOptions, 'onDeletion' | 'isOnlyMember' | 'readsLag' | 'joinTimeoutMs'>
}

/** Creates a consumer from properties. It does not connect yet. */
export async function openConsumer(
  {
    tool,
    server,
    options,
    machine,
  }: { tool: string; server: Server; options: Options; machine: Machine },
  properties: ReadonlyMap<string, string>,
  {
    isAssigned = false,
    isReadOnly = false,
    defaults = [],
    own = {},
    idleTimeoutMs = Number.POSITIVE_INFINITY,
  }: Use = {},
): Promise<OpenConsumer> {
  ensureAddressText(server)
  if (!isReadOnly) ensureWritable(server, 'no group was joined')
  const configs = consumerConfigsOf(
    new Map([...defaults, ...withSettingsOf(server, properties)]),
    machine,
  )
  const bootstrap = await findAddresses(server, options, machine).catch(throwConsumerConstruction)
  const wanted = consumerOptions(configs, { isAssigned })
  if (wanted.groupId !== null) ensureMember(configs)
  await warnOfIgnoredConfigs(configs, 'consumer.ConsumerConfig', machine)
  const contact = contactSettings(tool, machine)
  contact.firstContactTimeoutMs = Math.min(
    contact.firstContactTimeoutMs,
    Math.max(idleTimeoutMs, terminalTimeoutsMs.firstContact),
  )
  const context = { bootstrap, contact, machine, server, home: options.text('home') }
  const connecting = await clusterOptions(configs, context).catch(throwConsumerConstruction)
  const defaultApiTimeoutMs = configs.get('default.api.timeout.ms')
  const cluster = new Cluster({ ...connecting, defaultApiTimeoutMs, isReadOnly })
  return { consumer: new Consumer(cluster, { ...wanted, ...own }), configs }
}

type Topics = { readonly topic: string | undefined; readonly include?: string | undefined }

/** A topic or a pattern. Throws if Kafka's consumer would. */
export function parseSubscription({ topic, include = '' }: Topics): Subscription {
  if (topic !== undefined && topic.trim() === '') {
    throw illegalArgument('Topic collection to subscribe to cannot contain null or empty topic')
  }
  if (topic === undefined && include === '') {
    throw illegalArgument('Topic pattern to subscribe to cannot be empty')
  }
  return topic === undefined ? { matches: javaPattern(include).matches } : { topics: [topic] }
}

/** Subscribes as a member of the consumer's group. Throws if Kafka's consumer would. */
export function subscribe(consumer: Consumer, topics: Topics, listener?: RebalanceListener): void {
  const wanted = parseSubscription(topics)
  const { groupProtocol, assignors } = consumer.settings
  if (groupProtocol === 'classic' && assignors.length === 0) {
    throw javaError(
      'java.lang.IllegalStateException',
      'Must configure at least one partition assigner class name to partition.assignment.strategy configuration property',
    )
  }
  consumer.subscribe(wanted, listener)
}
