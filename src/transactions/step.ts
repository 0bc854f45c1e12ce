/**
 * The core of the transaction coordinator. `step` applies one event to one transactional id and
 * returns the effects: records, replies and markers. The broker sends replies and markers only when
 * the records before them are written.
 */
import { unreachable } from '../base/assert.ts'
import { addPartitions, verify } from './add-partitions.ts'
import { persist, reply, type Step, type World } from './effects.ts'
import { abort, completeTransaction, end, fenceAndAbort, sendMarkers } from './end.ts'
import type {
  RequestId,
  TransactionEffect,
  TransactionEvent,
  TransactionRequest,
} from './events.ts'
import { initProducerId } from './init-producer-id.ts'
import { type Transaction, transition } from './state.ts'

export function step(
  transaction: Transaction,
  event: TransactionEvent,
  world: World,
): TransactionEffect[] {
  const effects: TransactionEffect[] = []
  handle({ transaction, world, effects }, event)
  return effects
}

function handle(step: Step, event: TransactionEvent): void {
  switch (event.kind) {
    case 'init':
      return initProducerId(step, event as TransactionRequest<'init'>)
    case 'add-partitions':
      return addPartitions(step, event as TransactionRequest<'add-partitions'>)
    case 'verify':
      return verify(step, event as TransactionRequest<'verify'>)
    case 'end':
      return end(step, event as TransactionRequest<'end'>)
    case 'describe':
      return describe(step, event.requestId as RequestId<'describe'>)
    case 'markers-written':
      return completeTransaction(step, event)
    case 'loaded':
      return sendMarkers(step)
    case 'check-timeout':
      return abortIfTimedOut(step)
    case 'abort':
      return abort(step)
    case 'check-expiration':
      return deleteIfExpired(step)
    default:
      return unreachable(event)
  }
}

function describe(step: Step, requestId: RequestId<'describe'>): void {
  const { metadata } = step.transaction
  reply(step, requestId, {
    error: metadata === null ? 'TRANSACTIONAL_ID_NOT_FOUND' : 'NONE',
    metadata,
  })
}

function abortIfTimedOut(step: Step): void {
  const { metadata } = step.transaction
  if (metadata?.state !== 'Ongoing') return
  const { now } = step.world
  // After the clock was set back, the timeout starts again instead of waiting for it to catch up.
  if (metadata.startedAt > now) persist(step, { ...metadata, startedAt: now, updatedAt: now })
  else if (metadata.startedAt + metadata.timeoutMs < now) fenceAndAbort(step, metadata)
}

function deleteIfExpired(step: Step): void {
  const { metadata } = step.transaction
  const isIdle =
    metadata?.state === 'Empty' ||
    metadata?.state === 'CompleteCommit' ||
    metadata?.state === 'CompleteAbort'
  if (!isIdle) return
  const { now, transactionalIdExpirationMs } = step.world
  if (metadata.updatedAt > now - transactionalIdExpirationMs) return
  transition(metadata, { state: 'Dead' })
  persist(step, null)
}
