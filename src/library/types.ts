/// <reference lib="esnext.disposable" />
// This file is also the package's type declaration, so it imports nothing.

export interface KafkaOptions {
  /** The number of brokers, 1 by default. Their ids start at 1, or at `node.id` in `config`. */
  brokers?: number
  /**
   * The port of the first broker. Further brokers take the following ports, and the start fails if
   * one is taken. By default, and with 0, the ports are free ones.
   */
  port?: number
  /** The port of the schema registry, with the same rules. */
  registryPort?: number
  /** Topics to create before `startKafka` resolves. A number is the number of partitions. */
  topics?: { [name: string]: number | TopicOptions } | readonly string[]
  /** Configurations of the brokers, as in server.properties. */
  config?: { [name: string]: string | number | boolean }
  /** Adds listeners with TLS and a login, and creates a user. `login` has the user's settings. */
  secure?: boolean
}

/** What a client needs for the listeners with TLS and a login. */
export interface Login {
  /** The addresses of these listeners, separated by commas. */
  readonly bootstrapServers: string
  /** The path of the certificate that the client has to trust, in PEM. */
  readonly authority: string
  /** The SASL mechanism, such as `SCRAM-SHA-512`. */
  readonly mechanism: string
  readonly username: string
  readonly password: string
}

export interface TopicOptions {
  /** By default `num.partitions` of the broker, which is 1. */
  partitions?: number
  /** By default `default.replication.factor` of the broker, which is 1. */
  replicas?: number
  /** Such as `{ 'cleanup.policy': 'compact' }`. */
  config?: { [name: string]: string | number | boolean }
}

/** An object is written as JSON. */
export type RecordValue = string | Uint8Array | object | null

export interface NewRecord {
  key?: string | Uint8Array | null
  value?: RecordValue
  /** Use a list of pairs to repeat a name. */
  headers?:
    | { [name: string]: string | Uint8Array | null }
    | readonly (readonly [string, string | Uint8Array | null])[]
  /** By default the hash of the key determines the partition, as in Kafka's own clients. */
  partition?: number
  /** In milliseconds since 1970. The current time by default. */
  timestamp?: number
}

export interface KafkaRecord {
  topic: string
  partition: number
  offset: number
  timestamp: number
  /** The key as text. `keyBytes` has the original bytes. */
  key: string | null
  /**
   * The value as text: JSON, if it has a schema in the cluster's registry. `valueBytes` has the
   * original bytes.
   */
  value: string | null
  /** The name and version of the value's schema, such as `Order v1`. */
  schema?: string
  /** The headers as text. If several have the same name, the last one counts. */
  headers: { [name: string]: string | null }
  keyBytes: Uint8Array | null
  valueBytes: Uint8Array | null
  /** The original bytes of `headers`. */
  readonly headerBytes: { [name: string]: Uint8Array | null }
  /** The value, parsed as JSON. Null for a record without a value. */
  json<Value = unknown>(): Value
}

export interface ReadOptions {
  /**
   * The number of records to wait for. Rejects if they do not arrive before the timeout. Without a
   * count, returns the records that are in the topic now.
   */
  count?: number
  /** 10,000 by default. Even with 0, the records that are already stored are read. */
  timeoutMs?: number
  /** Leave out records of transactions that are open or were aborted. */
  committedOnly?: boolean
}

export interface FailureOptions {
  /** The requests that fail, by their name in Kafka's protocol, such as `Produce`. */
  api: string
  /**
   * The error in the response, such as `NOT_ENOUGH_REPLICAS`. Without it, responses are only
   * delayed.
   */
  error?: string
  /** How long the request waits before it's handled. */
  delayMs?: number
  /**
   * Requests wait unhandled until the fault ends, and later requests of their connection wait
   * behind them. If the client disconnects first, all of them are discarded.
   */
  hold?: boolean
  /** The broker processes the request, then closes the connection instead of responding. */
  dropResponse?: boolean
  /** The fault ends after this time. */
  forMs?: number
  /** The number of requests that fail on each broker. The default is 1, or all with `hold`. */
  times?: number
  /** Only requests that name this topic fail. */
  topic?: string
  /** Only requests of clients with this `client.id` fail. */
  client?: string
}

/** Closes a client's connections once. The client can reconnect immediately. */
export interface DisconnectOptions {
  /** The `client.id`. */
  disconnect: string
  /** Only closes connections that have fetched from this topic or produced to it. */
  topic?: string
}

/** Disconnects a broker or slows the network down. Set exactly one of `cutOff` and `slowMs`. */
export interface NetworkFailureOptions {
  /**
   * The id of a broker that loses its connections to all other brokers. Its clients still reach it.
   */
  cutOff?: number
  /** With `everybody`, clients cannot reach the broker either. */
  from?: 'brokers' | 'everybody'
  /** Delays everything that brokers send, to clients and to each other, by this time. */
  slowMs?: number
  /** Only this broker is slow. By default all are. */
  broker?: number
  /** The failure ends by itself after this time. */
  forMs?: number
}

export interface NetworkFailure {
  end(): Promise<void>
}

export interface Failure {
  /** The number of requests that have failed so far, or of connections that were closed. */
  hits(): Promise<number>
  /** The number of requests that a `hold` is holding now. */
  held(): Promise<number>
  end(): Promise<void>
}

/** A running cluster. It ends with this process at the latest, and its files are deleted then. */
export interface Kafka {
  /**
   * Whether this is the cluster that JACKDAW_EXISTING_CLUSTER names. Nothing is deleted there: a
   * revert or rollback only hides records from `records`. Whatever needs control over the brokers
   * fails with an error whose `code` is `EXISTING_CLUSTER`.
   */
  readonly isExisting: boolean
  /** The addresses of all brokers, separated by commas. */
  readonly bootstrapServers: string
  /** The same addresses as a list. */
  readonly brokers: string[]
  /**
   * The address of the cluster's schema registry, for `schema.registry.url` and its like. The
   * registry starts with the first request.
   */
  readonly schemaRegistryUrl: string
  /**
   * The folder with the data and logs. With JACKDAW_HOME set to it, the `jackdaw` command finds
   * this cluster. Empty for an existing cluster.
   */
  readonly home: string
  /** Null without the option `secure`. `bootstrapServers` above never asks for a login. */
  readonly login: Login | null
  createTopics(topics: NonNullable<KafkaOptions['topics']>): Promise<void>
  /** Resolves when all replicas in sync have the records. */
  produce(
    topic: string,
    records: string | NewRecord | readonly (string | NewRecord)[],
  ): Promise<void>
  /** Returns the records of a topic from its beginning, sorted by partition and offset. */
  records(topic: string, options?: ReadOptions): Promise<KafkaRecord[]>
  /** Kills brokers, as a crash would. Without ids, kills all of them. */
  kill(...brokers: number[]): Promise<void>
  /**
   * Starts brokers that were killed or stopped, each on its previous port. Without ids, starts all
   * of them.
   */
  start(...brokers: number[]): Promise<void>
  /** Suspends a broker. It keeps its connections, but does not answer. */
  pause(broker: number): Promise<void>
  resume(broker: number): Promise<void>
  /** Fails, delays or holds requests, drops their responses, or disconnects a client. */
  fail(failure: FailureOptions | DisconnectOptions): Promise<Failure>
  /** Disconnects a broker from the others or from everybody, or slows the network down. */
  fail(failure: NetworkFailureOptions): Promise<NetworkFailure>
  // TypeScript explains a wrong call with the last signature. This one knows all names of fields.
  fail(failure: FailureOptions | DisconnectOptions | NetworkFailureOptions): Promise<NetworkFailure>
  /**
   * Saves topics, records, configurations and committed offsets for `revert` and `rollback`.
   * Replaces an earlier checkpoint.
   */
  checkpoint(): Promise<void>
  /**
   * Undoes everything since the checkpoint without moving the logs' offsets back, so clients can
   * stay connected. Topics that were created since are emptied.
   */
  revert(): Promise<void>
  /** Restores the checkpoint, as often as needed. Clients stay connected. */
  rollback(): Promise<void>
  /** Stops brokers in an orderly way. Without ids, stops the whole cluster and deletes its data. */
  stop(...brokers: number[]): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

/** Starts a private cluster on free ports, unless JACKDAW_EXISTING_CLUSTER names one to use. */
export type StartKafka = (options?: KafkaOptions) => Promise<Kafka>
