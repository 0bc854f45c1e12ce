import { Cluster } from '../../client/cluster.ts'
import type { ShareOptions, ShareSettings } from '../../client/share/settings.ts'
import { ShareConsumer } from '../../client/share-consumer.ts'
import { configError, illegalArgument } from '../../compat/exceptions.ts'
import type { Options } from '../options/options.ts'
import { suggest } from '../run/invocation.ts'
import type { Machine } from '../run/machine.ts'
import {
  type ConsumerConfigs,
  consumerConfigsOf,
  throwConsumerConstruction,
} from './consumer-options.ts'
import { contactSettings } from './contact.ts'
import {
  ensureAddressText,
  ensureWritable,
  findAddresses,
  type Server,
  withSettingsOf,
} from './server.ts'
import { clusterOptions } from './settings/cluster-options.ts'
import { warnOfIgnoredConfigs } from './settings/ignored-configs.ts'

/** Consumer settings that a share consumer rejects, each with the group config that replaces it. */
const refusedConfigs: { readonly [name: string]: string | null } = {
  'auto.offset.reset': 'share.auto.offset.reset',
  'enable.auto.commit': null,
  'group.instance.id': null,
  'isolation.level': 'share.isolation.level',
  'partition.assignment.strategy': null,
  'interceptor.classes': null,
  'session.timeout.ms': 'share.session.timeout.ms',
  'heartbeat.interval.ms': 'share.heartbeat.interval.ms',
  'group.protocol': null,
  'group.remote.assignor': null,
}

/**
 * Creates a share consumer from properties, which name its group. It does not connect yet. Close
 * its cluster after it.
 */
export async function openShareConsumer(
  {
    tool,
    server,
    options,
    machine,
  }: { tool: string; server: Server; options: Options; machine: Machine },
  properties: ReadonlyMap<string, string>,
  topic: string,
): Promise<ShareConsumer> {
  ensureAddressText(server)
  ensureWritable(server, 'no group was joined')
  ensureForShareGroup(properties)
  const configs = consumerConfigsOf(withSettingsOf(server, properties), machine)
  const bootstrap = await findAddresses(server, options, machine).catch(throwConsumerConstruction)
  const wanted = shareOptions(configs)
  await warnOfIgnoredConfigs(configs, 'consumer.ShareConsumerConfig', machine)
  const contact = contactSettings(tool, machine)
  const context = { bootstrap, contact, machine, server, home: options.text('home') }
  const connecting = await clusterOptions(configs, context).catch(throwConsumerConstruction)
  if (topic.trim() === '') {
    throw illegalArgument('Topic collection to subscribe to cannot contain null or empty topic')
  }
  const consumer = new ShareConsumer(new Cluster(connecting), wanted)
  consumer.subscribe([topic])
  return consumer
}

/** The command that lets a share group begin at the oldest records of a topic. */
export function rewindCommand(
  { group, topic }: { group: string; topic: string },
  options: Options,
  machine: Machine,
): string {
  const reset = [
    '--reset-offsets',
    '--group',
    group,
    '--topic',
    topic,
    '--to-earliest',
    '--execute',
  ]
  return suggest(['share-groups', ...reset], { options, machine })
}

function ensureForShareGroup(properties: ReadonlyMap<string, string>): void {
  const given = Object.keys(refusedConfigs).filter((name) => properties.has(name))
  if (given.length === 0) return
  const text = `${given.join(', ')} cannot be set when using a share group.`
  const ofGroup = given.map((name) => refusedConfigs[name]).filter((name) => name !== null)
  if (ofGroup.length === 0) throw configError(text)
  throw configError(text, `${text} Set ${ofGroup.join(', ')} for the group instead.`)
}

function shareOptions(configs: ConsumerConfigs): ShareOptions {
  const mode = (name: 'share.acknowledgement.mode' | 'share.acquire.mode') =>
    configs.get(name).toLowerCase()
  return {
    groupId: configs.get('group.id')!,
    acknowledgementMode: mode('share.acknowledgement.mode') as ShareSettings['acknowledgementMode'],
    acquireMode: mode('share.acquire.mode') as ShareSettings['acquireMode'],
    maxPollRecords: configs.get('max.poll.records'),
    fetchMinBytes: configs.get('fetch.min.bytes'),
    fetchMaxBytes: configs.get('fetch.max.bytes'),
    fetchMaxWaitMs: configs.get('fetch.max.wait.ms'),
    checkCrcs: configs.get('check.crcs'),
    allowAutoCreateTopics: configs.get('allow.auto.create.topics'),
    clientRack: configs.get('client.rack'),
    maxPollIntervalMs: configs.get('max.poll.interval.ms'),
  }
}
