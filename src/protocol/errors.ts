import { type ErrorName, errorTexts } from './error-texts.ts'

export type { ErrorName } from './error-texts.ts'

/** What a client does after an error. `refresh` fetches the metadata before it retries. */
export type Fate = 'retry' | 'refresh' | 'final'

/** All other errors are final. */
const fates: { readonly [name in ErrorName]?: Fate } = {
  CORRUPT_MESSAGE: 'retry',
  UNKNOWN_TOPIC_OR_PARTITION: 'refresh',
  LEADER_NOT_AVAILABLE: 'refresh',
  NOT_LEADER_OR_FOLLOWER: 'refresh',
  REQUEST_TIMED_OUT: 'retry',
  REPLICA_NOT_AVAILABLE: 'refresh',
  NETWORK_EXCEPTION: 'refresh',
  COORDINATOR_LOAD_IN_PROGRESS: 'retry',
  COORDINATOR_NOT_AVAILABLE: 'retry',
  NOT_COORDINATOR: 'retry',
  NOT_ENOUGH_REPLICAS: 'retry',
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: 'retry',
  NOT_CONTROLLER: 'retry',
  CONCURRENT_TRANSACTIONS: 'retry',
  KAFKA_STORAGE_ERROR: 'refresh',
  FETCH_SESSION_ID_NOT_FOUND: 'retry',
  INVALID_FETCH_SESSION_EPOCH: 'retry',
  LISTENER_NOT_FOUND: 'refresh',
  FENCED_LEADER_EPOCH: 'refresh',
  UNKNOWN_LEADER_EPOCH: 'retry',
  OFFSET_NOT_AVAILABLE: 'retry',
  PREFERRED_LEADER_NOT_AVAILABLE: 'refresh',
  ELIGIBLE_LEADERS_NOT_AVAILABLE: 'refresh',
  ELECTION_NOT_NEEDED: 'refresh',
  UNSTABLE_OFFSET_COMMIT: 'retry',
  THROTTLING_QUOTA_EXCEEDED: 'retry',
  UNKNOWN_TOPIC_ID: 'refresh',
  INCONSISTENT_TOPIC_ID: 'refresh',
  FETCH_SESSION_TOPIC_ID_ERROR: 'retry',
  SHARE_SESSION_NOT_FOUND: 'retry',
  INVALID_SHARE_SESSION_EPOCH: 'retry',
  SHARE_SESSION_LIMIT_REACHED: 'retry',
}

const coordinatorMove = ['COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR'] as const

/** Errors that call for the same reaction. An error can be in several classes. */
const errorClasses = {
  denied: [
    'TOPIC_AUTHORIZATION_FAILED',
    'GROUP_AUTHORIZATION_FAILED',
    'CLUSTER_AUTHORIZATION_FAILED',
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    'DELEGATION_TOKEN_AUTHORIZATION_FAILED',
  ],
  /** A broker that accepts the connection but doesn't respond causes the timeout. */
  noResponse: ['NETWORK_EXCEPTION', 'REQUEST_TIMED_OUT'],
  /** Another broker may be the coordinator. */
  coordinatorMove,
  coordinatorChange: [...coordinatorMove, 'COORDINATOR_LOAD_IN_PROGRESS'],
  /** Kafka's tools don't retry THROTTLING_QUOTA_EXCEEDED either, which can last for minutes. */
  controllerChange: ['NOT_CONTROLLER'],
  leaderChange: [
    'LEADER_NOT_AVAILABLE',
    'NOT_LEADER_OR_FOLLOWER',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'OFFSET_NOT_AVAILABLE',
  ],
  replicaOffline: ['REPLICA_NOT_AVAILABLE', 'KAFKA_STORAGE_ERROR'],
  /** The broker may not have heard of a new topic yet. */
  unknownTopic: ['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'],
  rebalance: ['REBALANCE_IN_PROGRESS'],
  /** The member got another epoch while its request was running. */
  staleMember: ['STALE_MEMBER_EPOCH'],
  pendingTransaction: ['CONCURRENT_TRANSACTIONS', 'UNSTABLE_OFFSET_COMMIT'],
  lostSession: [
    'FETCH_SESSION_ID_NOT_FOUND',
    'FETCH_SESSION_TOPIC_ID_ERROR',
    'INVALID_FETCH_SESSION_EPOCH',
    'SHARE_SESSION_NOT_FOUND',
    'INVALID_SHARE_SESSION_EPOCH',
  ],
  /** Clients provoke these to find out what a broker supports, and what type a group has. */
  discovery: ['UNSUPPORTED_VERSION', 'GROUP_ID_NOT_FOUND'],
} as const satisfies Record<string, readonly ErrorName[]>

export type ErrorClass = keyof typeof errorClasses

export const isErrorIn = (name: string, ...classes: readonly ErrorClass[]): boolean =>
  classes.some((key) => (errorClasses[key] as readonly string[]).includes(name))

const names = Object.keys(errorTexts) as ErrorName[]
const codes = new Map(names.map((name, index) => [name, index - 1]))

export function code(name: ErrorName): number {
  return codes.get(name)!
}

/** As in Kafka's clients, an unknown code becomes UNKNOWN_SERVER_ERROR. */
export function errorName(code: number): ErrorName {
  return names[code + 1] ?? 'UNKNOWN_SERVER_ERROR'
}

export const fateOf = (name: ErrorName): Fate => fates[name] ?? 'final'

export const isErrorName = (text: string): text is ErrorName => Object.hasOwn(errorTexts, text)

/** A failure that has an error code in the protocol. */
export class KafkaError extends Error {
  override name = 'KafkaError'
  readonly error: ErrorName
  /** The text of Kafka's own clients, if it is another one. Kafka's tools print it. */
  readonly javaText: string | null

  constructor(
    error: ErrorName,
    message?: string | null,
    { javaText, ...options }: ErrorOptions & { javaText?: string } = {},
  ) {
    super(message ?? errorTexts[error], options)
    this.error = error
    this.javaText = javaText ?? null
  }

  get code(): number {
    return code(this.error)
  }

  get fate(): Fate {
    return fateOf(this.error)
  }
}

/** For the `catch` of a request whose result a caller can do without. */
export function ignoreKafkaError(error: unknown): null {
  if (error instanceof KafkaError) return null
  throw error
}
