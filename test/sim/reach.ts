/**
 * The situations that the worlds must reach, or their invariants would prove little. Most are
 * recognized by a broker's log message and its cause, so they cost production nothing. The clients
 * of a world report the others.
 */
import { KafkaError } from '../../src/protocol/errors.ts'

interface Sign {
  /** A part of the log message. */
  readonly message: string
  /** The error in the message's fields. */
  readonly cause?: string
}

const coordinatorWrite = 'a write of the coordinator of'

export const situations = {
  "a coordinator's write timed out": { message: coordinatorWrite, cause: 'REQUEST_TIMED_OUT' },
  "a coordinator's write was refused for too few replicas": {
    message: coordinatorWrite,
    cause: 'NOT_ENOUGH_REPLICAS',
  },
  'a coordinator lost its partition during a write': { message: 'unloading with pending writes' },
  'a coordinator postponed a write of its own': { message: 'postponing a write' },
  'a load waited for the high watermark': { message: 'waiting for the high watermark' },
  'a load waited for longer than a write may take': { message: 'the load has stalled' },
  'a load ended with too few in-sync replicas': { message: 'answering only reads' },
  'an unreplicated state was loaded again': { message: 'enough replicas are in sync again' },
  'a load failed on the disk': { message: 'cannot load ', cause: 'KAFKA_STORAGE_ERROR' },
  'a marker was refused for too few replicas': {
    message: 'repeating a marker',
    cause: 'NOT_ENOUGH_REPLICAS',
  },
  'a marker reached a former leader': {
    message: 'repeating a marker',
    cause: 'NOT_LEADER_OR_FOLLOWER',
  },
  'a marker found no leader': { message: 'repeating a marker', cause: 'LEADER_NOT_AVAILABLE' },
  'a share partition gave up on its coordinator': { message: 'no share coordinator' },
  "the controller didn't answer a change of the ISR": {
    message: 'the controller did not answer',
    cause: 'REQUEST_TIMED_OUT',
  },
  'the controller refused a change of the ISR': {
    message: 'the controller did not accept the in-sync set',
  },
  "a follower's fetch timed out": {
    message: 'a fetch from the leader failed',
    cause: 'REQUEST_TIMED_OUT',
  },
  'a follower truncated its log': { message: 'truncating' },
  'a follower was ahead of its leader in epochs': {
    message: 'a replica cannot follow its leader',
    cause: 'UNKNOWN_LEADER_EPOCH',
  },
  "a follower couldn't append": {
    message: 'a replica cannot follow its leader',
    cause: 'KAFKA_STORAGE_ERROR',
  },
  'a log directory failed': { message: 'the log directory is offline' },
  'the quorum failed on a node': { message: 'the metadata quorum has failed on this node' },
  'a heartbeat timed out': { message: 'a heartbeat failed', cause: 'REQUEST_TIMED_OUT' },
  'a broker was fenced': { message: 'a broker is fenced' },
  'a broker stopped without the controller': { message: 'stopping without a controlled shutdown' },
  'a rollback reached the controller after its client had left': {
    message: 'refusing a rollback whose client has left',
  },
  'a failover happened while a rollback waited': { message: 'a failover during a rollback' },
  'a member continued the partition of another one': null,
  'a reader went on in a recreated topic': null,
  'a topic was deleted behind the back of a broker': null,
  'a purge overtook a reader': null,
  'a record was left without its partition': null,
  'a rollback stopped halfway': null,
  'the power failed while a replica was catching up': null,
  'the power failed just after a replica had joined the ISR': null,
  'the power failed after a rollback': null,
  'a registration failed and survived': null,
  'the registry restarted during a registration': null,
  'the schemas were read from a compacted log': null,
  'a producer gave up on a record': null,
  'a producer gave up on the end of a transaction': null,
  "a producer's stale epoch was refused": null,
  'an older client repeated a finished EndTxn': null,
  'a commit came after the timeout of its transaction': null,
} as const satisfies Record<string, Sign | null>

export type Situation = keyof typeof situations

const signs = Object.entries(situations).flatMap(([name, sign]) =>
  sign === null ? [] : [{ name: name as Situation, ...(sign as Sign) }],
)

/** What the seeds that have played in this thread have reached. */
export const reached = new Set<Situation>()

export function noteLogLine(fields: object, message: string): void {
  const { error } = fields as { error?: unknown }
  const cause = error instanceof KafkaError ? error.error : error
  for (const sign of signs) {
    if (message.includes(sign.message) && (sign.cause ?? cause) === cause) reached.add(sign.name)
  }
}
