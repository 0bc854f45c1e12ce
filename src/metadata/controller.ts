/**
 * The active controller: it decides on requests by the rules of KRaft (KIP-500, 631) and returns
 * the records to write. Every record is applied to its own image at once, before it is committed.
 * The caller drops a controller that was deposed or whose write failed.
 */

import { IdleMap } from '../base/idle-map.ts'
import type { Requester } from '../protocol/principal.ts'
import type { AnyApi } from '../protocol/schema.ts'
import { CollidingNames } from './colliding-names.ts'
import { commandOf } from './commands.ts'
import {
  addRecord,
  type Controller,
  type ControllerSettings,
  newSession,
  type Session,
  type Step,
} from './controller-state.ts'
import { emptyDelta } from './delta.ts'
import type { MetadataImage } from './image.ts'
import { elrEnabled } from './image.ts'
import { distrustMetadata } from './lost-metadata.ts'
import { type MetadataRecord, record } from './records.ts'
import { sweep } from './sweep.ts'
import { TokenBucket } from './token-bucket.ts'
import { elrSafetyRecords } from './update-features.ts'

export type ControllerEvent =
  /** The log is empty. These are the cluster's first records. */
  | { kind: 'bootstrap'; records: readonly MetadataRecord[] }
  /** `client` is null for a request of the cluster's own nodes. */
  | { kind: 'command'; api: AnyApi; request: unknown; client?: Requester | null }
  /** Checks sessions and leaders. */
  | { kind: 'sweep' }
  | { kind: 'idle' }
  /** The quorum has gone on from a log that may lack committed records. */
  | { kind: 'metadata-lost'; quorumEpoch: number }
  /** A broker's process has ended, so its session need not expire first. */
  | { kind: 'broker-gone'; id: number }

export type ControllerEffect =
  | { kind: 'persist'; records: readonly MetadataRecord[] }
  /** The caller sends the response when all records written before it are committed. */
  | { kind: 'answer'; response: unknown }
  | { kind: 'arm-sweep'; at: number }

export function newController(options: {
  settings: ControllerSettings
  /** The controller changes this image from now on. */
  image: MetadataImage
  nextOffset: bigint
  now: number
}): Controller {
  const { settings, image, nextOffset, now } = options
  const sessions = new Map<number, Session>()
  const colliding = new CollidingNames(image.topicsByName.keys())
  for (const { id, fenced } of image.brokers.values()) {
    if (!fenced) sessions.set(id, newSession(now))
  }
  return {
    settings,
    image,
    sessions,
    starting: new Map([...image.brokers.keys()].map((id) => [id, now])),
    nextOffset,
    colliding,
    configs: null,
    acls: null,
    mutations: new IdleMap(
      () => new TokenBucket(),
      (bucket, now) => bucket.isFull(now),
    ),
    leaderlessMs: new WeakMap(),
    stillInSync: new WeakMap(),
    balancedAt: now,
    leaderlessCheckedAt: now,
    sweptAt: now,
    tokensCheckedAt: now,
  }
}

export function step(
  controller: Controller,
  event: ControllerEvent,
  { now, wallTime, chance }: Pick<Step, 'now' | 'wallTime' | 'chance'>,
): ControllerEffect[] {
  const { image } = controller
  const client = event.kind === 'command' ? (event.client ?? null) : null
  const at = { now, wallTime, chance, client }
  const step: Step = { controller, image, ...at, records: [], delta: emptyDelta() }
  const effects: ControllerEffect[] = []
  switch (event.kind) {
    case 'bootstrap':
      bootstrap(step, event.records)
      break
    case 'command': {
      const { api, request } = event
      const response = commandOf(api)(step, request)
      effects.push({ kind: 'answer', response })
      break
    }
    case 'sweep':
      effects.push({ kind: 'arm-sweep', at: sweep(step) })
      break
    case 'idle':
      addRecord(step, record('noOp', 0, {}))
      break
    case 'metadata-lost':
      distrustMetadata(step, event.quorumEpoch)
      break
    case 'broker-gone':
      sweep(step, event.id)
      break
  }
  // The records come first, because a response may be sent only after its records are committed.
  if (step.records.length > 0) effects.unshift({ kind: 'persist', records: step.records })
  return effects
}

/**
 * The first records of an empty log: the features with which the cluster was formatted, in one
 * metadata transaction (KIP-778, KIP-868).
 */
function bootstrap(step: Step, records: readonly MetadataRecord[]): void {
  addRecord(step, record('beginTransaction', 0, { name: 'Bootstrap records' }))
  for (const each of records) addRecord(step, each)
  if (elrEnabled(step.image)) for (const each of elrSafetyRecords(step)) addRecord(step, each)
  addRecord(step, record('endTransaction', 0, {}))
}
