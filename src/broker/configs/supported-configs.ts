/**
 * Which of Kafka's configurations this broker supports. It obeys a configuration, refuses to start
 * with it, or accepts it without effect and logs a warning. `docs/reference/configuration.md` is
 * generated from these tables. A test compares them with the list of configurations and with the
 * code.
 *
 * A broker configuration that is the default for topics or groups is supported like theirs. It does
 * not have to be in these tables.
 */
import { brokerConfigs, throttleConfigs } from '../../protocol/configs/broker.ts'
import { groupConfigs } from '../../protocol/configs/group.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import {
  noTieredStorage,
  type Reason,
  reasonFor,
  refusedConfigs,
  unusedConfigs,
} from '../../protocol/configs/unsupported.ts'
import type { Configs } from '../../protocol/configs.ts'
import { authorizerConfigs } from './authorizer-configs.ts'

export type ConfigKind = 'broker' | 'topic' | 'group'

export type Support =
  | { readonly fate: 'obeyed' }
  /** The broker does not start with it, and topics and groups cannot have it. */
  | { readonly fate: 'refused'; readonly why: string }
  | { readonly fate: 'unused'; readonly why: string }

/**
 * Ignoring one of these would be dangerous: the broker would accept clients or requests that it
 * should reject. Apache Kafka does not start without the configured class either.
 */
const refused: { readonly [K in ConfigKind]: readonly Reason[] } = {
  broker: [
    {
      why: 'topic and config policy classes cannot be loaded',
      names: ['create.topic.policy.class.name', 'alter.config.policy.class.name'],
    },
    {
      why: 'client quota callback classes cannot be loaded',
      names: ['client.quota.callback.class'],
    },
    {
      why: 'Java classes cannot be loaded',
      names: [
        'group.streams.topology.description.plugin.class',
        'principal.builder.class',
        'sasl.client.callback.handler.class',
        'sasl.login.class',
        'security.providers',
        'ssl.engine.factory.class',
      ],
    },
    { why: 'Kerberos is not supported', names: ['sasl.kerberos.*'] },
    {
      why: 'the broker only obtains its own tokens from a file or with client credentials',
      names: [
        'sasl.oauthbearer.assertion.*',
        'sasl.oauthbearer.jwt.retriever.class',
        'sasl.oauthbearer.jwt.validator.class',
      ],
    },
    { why: noTieredStorage, names: ['remote.log.storage.system.enable'] },
  ],
  ...refusedConfigs,
}

/** These tune parts that this broker does not have, or that have fixed values here. */
const unused: { readonly [K in ConfigKind]: readonly Reason[] } = {
  broker: [
    {
      why: 'the broker has no thread pools',
      names: [
        'background.threads',
        'group.coordinator.background.threads',
        'group.coordinator.threads',
        'log.cleaner.threads',
        'num.io.threads',
        'num.network.threads',
        'num.recovery.threads.per.data.dir',
        'num.replica.alter.log.dirs.threads',
        'num.replica.fetchers',
        'share.coordinator.threads',
      ],
    },
    {
      why: 'share groups always use the simple assignor and the __share_group_state topic',
      names: ['group.share.assignors', 'group.share.persister.class.name'],
    },
    {
      why: 'dead letters are always written to a topic',
      names: ['group.share.dlq.manager.class.name'],
    },
    { why: 'no warm-up tasks are assigned', names: ['group.streams.max.warmup.replicas'] },
    {
      why: noTieredStorage,
      names: ['follower.fetch.last.tiered.offset.enable', 'remote.*'],
    },
    {
      why: 'there are no metrics to report',
      names: [
        'kafka.metrics.polling.interval.secs',
        'kafka.metrics.reporters',
        'metric.reporters',
        'metrics.num.samples',
        'metrics.recording.level',
        'metrics.sample.window.ms',
        'telemetry.max.bytes',
      ],
    },
    {
      why: 'buffers and queues have fixed sizes',
      names: [
        'group.coordinator.cached.buffer.max.bytes',
        'log.cleaner.io.buffer.load.factor',
        'log.cleaner.io.buffer.size',
        'offsets.load.buffer.size',
        'queued.max.request.bytes',
        'queued.max.requests',
        'replica.socket.receive.buffer.bytes',
        'share.coordinator.cached.buffer.max.bytes',
        'share.coordinator.load.buffer.size',
        'socket.listen.backlog.size',
        'socket.receive.buffer.bytes',
        'socket.send.buffer.bytes',
        'transaction.state.log.load.buffer.size',
      ],
    },
    {
      why: 'the broker has no request purgatories',
      names: [
        'delete.records.purgatory.purge.interval.requests',
        'fetch.purgatory.purge.interval.requests',
        'producer.purgatory.purge.interval.requests',
        'share.fetch.purgatory.purge.interval.requests',
      ],
    },
    {
      why: 'the coordinators and the quorum write without lingering',
      names: [
        'controller.quorum.append.linger.ms',
        'group.coordinator.append.linger.ms',
        'share.coordinator.append.linger.ms',
      ],
    },
    {
      why: 'controller listeners always start first',
      names: ['early.start.listeners'],
    },
    {
      why: 'tokens are refreshed after 80% of their lifetime, and token requests time out after 10 s',
      names: [
        'sasl.login.connect.timeout.ms',
        'sasl.login.read.timeout.ms',
        'sasl.login.refresh.buffer.seconds',
        'sasl.login.refresh.min.period.seconds',
        'sasl.login.refresh.window.factor',
        'sasl.login.refresh.window.jitter',
        'sasl.login.retry.backoff.max.ms',
        'sasl.login.retry.backoff.ms',
      ],
    },
    {
      why: 'a failed JWKS request is retried at the next authentication',
      names: [
        'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms',
        'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms',
      ],
    },
    {
      why: 'regular expressions are re-evaluated as soon as topics or ACLs change',
      names: ['group.consumer.regex.refresh.interval.ms'],
    },
    {
      why: 'the broker has a fixed limit instead',
      names: [
        'controller.quorum.fetch.max.bytes',
        'controller.quorum.fetch.snapshot.max.bytes',
        'controller.socket.timeout.ms',
        'internal.metadata.delete.delay.millis',
        'internal.metadata.log.segment.bytes',
        'internal.metadata.max.batch.size.in.bytes',
        'log.dir.failure.timeout.ms',
        'metadata.max.retention.bytes',
        'metadata.max.retention.ms',
        'offsets.commit.timeout.ms',
        'server.max.startup.time.ms',
        'socket.connection.setup.timeout.max.ms',
        'socket.connection.setup.timeout.ms',
      ],
    },
    {
      why: 'a broker always transfers partition leadership before it stops',
      names: ['controlled.shutdown.enable'],
    },
    {
      why: 'only stable features of Apache Kafka 4.4 are supported',
      names: [
        'transaction.two.phase.commit.enable',
        'unstable.api.versions.enable',
        'unstable.feature.versions.enable',
      ],
    },
    {
      why: 'the controller does not log performance statistics',
      names: [
        'controller.performance.always.log.threshold.ms',
        'controller.performance.sample.period.ms',
      ],
    },
  ],
  ...unusedConfigs,
}

const tables: { readonly [K in ConfigKind]: Configs } = {
  broker: { ...brokerConfigs, ...throttleConfigs },
  topic: topicConfigs,
  group: groupConfigs,
}

/** Whether a listener can have a value of its own, with the prefix `listener.name.LISTENER.` */
export const isPerListener = (name: string): boolean =>
  /^(?:sasl\.|ssl\.|connections\.max\.reauth\.ms$|max\.connections$|max\.connection\.creation\.rate$)/.test(
    name,
  )

/** The broker obeys what it neither refuses nor leaves unused. Null for an unknown name. */
export function supportOf(kind: ConfigKind, name: string): Support | null {
  const shared = kind === 'broker' ? supportOfDefault(name) : null
  if (shared !== null) return shared
  const no = reasonFor(refused[kind], name)
  if (no !== null) return { fate: 'refused', why: no }
  const why = reasonFor(unused[kind], name)
  if (why !== null) return { fate: 'unused', why }
  const isKnown =
    Object.hasOwn(tables[kind], name) ||
    (kind === 'broker' && (authorizerConfigs as readonly string[]).includes(name))
  return isKnown ? { fate: 'obeyed' } : null
}

/** The support of the topic or group configuration that this one is the default for. */
function supportOfDefault(name: string): Support | null {
  for (const kind of ['topic', 'group'] as const) {
    for (const config of Object.values(tables[kind])) {
      const isDefault = config.brokerSynonyms?.some((synonym) => synonym.name === name) ?? false
      if (isDefault) return supportOf(kind, config.name)
    }
  }
  return null
}
