/** The configurations of a Jackdaw broker that Kafka does not have. */
import type { Properties } from '../../protocol/configs/effective.ts'
import { between } from '../../protocol/configs/validators.ts'
import {
  boolean,
  configValue,
  int,
  list,
  readOnly,
  string,
  table,
  type ValueOfConfig,
} from '../../protocol/configs.ts'

export const ownConfigs = table({
  /** Path of a unix socket for clients. */
  'jackdaw.socket': string(null, readOnly),
  /** The ids of the voters of a local quorum. `controller.quorum.voters` is the same for TCP. */
  'jackdaw.voters': list([], readOnly),
  /** Like `kafka-storage format --standalone`: found a quorum, unless there is one already. */
  'jackdaw.standalone': boolean(false, readOnly),
  /** The ids of the local cluster's nodes. A node finds the quorum through them. */
  'jackdaw.peers': list([], readOnly),
  /** Path of the controller's unix socket. {id} in it stands for the id of a node. */
  'jackdaw.controller.socket': string(null, readOnly),
  /** Path of a file that exists for each node of the local cluster. {id} stands for its id. */
  'jackdaw.peer.file': string(null, readOnly),
  /** Path of a file with listeners for nodes outside of the local cluster. It need not exist. */
  'jackdaw.remote.file': string(null, readOnly),
  /** Use the next free port if the one in `listeners` is taken. */
  'jackdaw.port.fallback': boolean(false, readOnly),
  /** The cluster id for a new log directory. The default is a random one. */
  'jackdaw.cluster.id': string(null, readOnly),
  /** Path of the status file, which exists while the broker runs. */
  'jackdaw.card.file': string(null, readOnly),
  /** Path of the file that keeps the history of groups across restarts. Others lie beside it. */
  'jackdaw.history.file': string(null, readOnly),
  /** End the session of a group member on this machine soon after its program has ended. */
  'jackdaw.end.sessions': boolean(false, readOnly),
  /** Pace the responses to a librdkafka consumer that reads a backlog. */
  'jackdaw.backlog.pacing': boolean(true, readOnly),
  /** Answer the empty fetch of a group's member early, so that it closes without a wait. */
  'jackdaw.early.fetch': boolean(false, readOnly),
  /** The folder for a checkpoint, to which a test can roll back the cluster. */
  'jackdaw.checkpoint.folder': string(null, readOnly),
  /** The port of the schema registry. Without it, there is none. */
  'jackdaw.registry.port': int(null, readOnly, between(0, 65_535)),
  /** The address of this port. */
  'jackdaw.registry.host': string('127.0.0.1', readOnly),
  /** Path of the file that names the broker that holds this port. */
  'jackdaw.registry.file': string(null, readOnly),
  /** Path of the program that serves the schemas. */
  'jackdaw.registry.program': string(null, readOnly),
  /** The home of the local cluster, in which this program finds the brokers. */
  'jackdaw.registry.home': string(null, readOnly),
  /** Path of the file that standard output goes to. The broker rotates it. */
  'jackdaw.log.file': string(null, readOnly),
  /** debug, info, warn or error. */
  'jackdaw.log.level': string('info', readOnly),
})

type OwnConfigs = typeof ownConfigs

/** Throws INVALID_CONFIG for an invalid value. */
export function own<K extends keyof OwnConfigs>(
  properties: Properties,
  name: K,
): ValueOfConfig<OwnConfigs[K]> {
  const config = ownConfigs[name]
  const text = properties.get(name)
  const value = text === undefined ? config.default : configValue<unknown>(config, text)
  return value as ValueOfConfig<OwnConfigs[K]>
}

/**
 * Values for configurations that Kafka requires: a combined broker and controller that listens on
 * this machine only.
 */
const defaults = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  listeners: 'PLAINTEXT://127.0.0.1:9092',
  'controller.listener.names': 'CONTROLLER',
}

/**
 * Files from before share groups do not say how many copies their topic has. With Kafka's default,
 * a small cluster could not create it.
 */
const copiesOfShareState = ['replication.factor', 'min.isr'].map(
  (name) => [`share.coordinator.state.topic.${name}`, `transaction.state.log.${name}`] as const,
)

export function withDefaults(properties: Properties): Properties {
  const brokerId = properties.get('broker.id')
  const id = brokerId === undefined ? {} : { 'node.id': brokerId }
  const copies = copiesOfShareState.flatMap(([name, similar]) => {
    const value = properties.get(similar)
    return value === undefined ? [] : [[name, value] as const]
  })
  return new Map([...Object.entries({ ...defaults, ...id }), ...copies, ...properties])
}
