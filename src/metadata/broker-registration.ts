/** Registers and unregisters brokers and controllers (KIP-631, 919, 1312). */

import type { brokerRegistration } from '../protocol/apis/broker-registration.ts'
import type { controllerRegistration } from '../protocol/apis/controller-registration.ts'
import type { unregisterBroker } from '../protocol/apis/unregister-broker.ts'
import type { unregisterController } from '../protocol/apis/unregister-controller.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import { leaveInSyncSets, leaveUncleanly } from './broker-changes.ts'
import {
  addRecord,
  brokerConfigs,
  newSession,
  nextRecordOffset,
  type Step,
} from './controller-state.ts'
import { attempt, fault, noFault, refuse } from './faults.ts'
import { recordVersions } from './features.ts'
import { type BrokerImage, elrEnabled } from './image.ts'
import { record } from './records.ts'

type Request = RequestOf<typeof brokerRegistration>

export function registerBroker(
  step: Step,
  request: Request,
): SentResponseOf<typeof brokerRegistration> {
  let brokerEpoch = -1n
  const { errorCode } = attempt(() => {
    brokerEpoch = register(step, request)
  })
  return { throttleTimeMs: 0, errorCode, brokerEpoch }
}

function register(step: Step, request: Request): bigint {
  const { image, controller } = step
  const { brokerId, incarnationId } = request
  const { clusterId } = controller.settings
  if (request.clusterId !== clusterId) {
    refuse(
      'INCONSISTENT_CLUSTER_ID',
      `Expected cluster ID ${clusterId}, but got cluster ID ${request.clusterId}`,
    )
  }
  const existing = image.brokers.get(brokerId)
  const known = existing?.incarnationId === incarnationId
  if (existing !== undefined && !known && isStillThere(step, existing, request)) {
    refuse('DUPLICATE_BROKER_REGISTRATION', 'Another broker is registered with that broker id.')
  }
  checkDirectories(step, request)
  checkFeatures(step, request)
  const { registerBroker: version, directories } = recordVersions(image)
  const epoch = known ? existing.epoch : nextRecordOffset(step)
  let uncleanEpoch = known ? existing.uncleanEpoch : undefined
  if (existing !== undefined && !known) {
    controller.starting.set(brokerId, step.now)
    const clean = request.previousBrokerEpoch === existing.epoch
    // A sole broker keeps its metadata beside its logs, so they can't show that those are outdated.
    if (!clean && (image.brokers.size > 1 || brokerId !== controller.settings.nodeId)) {
      uncleanEpoch = existing.epoch
    }
    if (clean || !elrEnabled(image)) leaveInSyncSets(step, brokerId)
    else leaveUncleanly(step, brokerId)
  }
  addRecord(
    step,
    record('registerBroker', version, {
      brokerId,
      incarnationId,
      brokerEpoch: epoch,
      endPoints: request.listeners,
      features: request.features,
      rack: request.rack,
      fenced: known ? existing.fenced : true,
      inControlledShutdown: known ? existing.inControlledShutdown : false,
      uncleanEpoch: uncleanEpoch ?? -1n,
      ...(directories ? { logDirs: request.logDirs } : {}),
    }),
  )
  if (!known) controller.sessions.set(brokerId, newSession(step.now))
  return epoch
}

/**
 * Apache Kafka lets a new process wait until the session of the old one has expired. A process that
 * has locked the same log directories need not wait: the locks prove that the old process has
 * ended.
 */
function isStillThere(
  { controller, now, ...step }: Step,
  existing: BrokerImage,
  request: Request,
): boolean {
  if (existing.fenced || existing.inControlledShutdown) return false
  if (request.logDirs.some((each) => existing.logDirs.includes(each))) return false
  const session = controller.sessions.get(existing.id)
  if (session === undefined) return false
  const timeoutMs = brokerConfigs({ controller, now, ...step }).get('broker.session.timeout.ms')
  return now - session.lastContactAt < timeoutMs
}

const reservedDirectory = /^A{20}A[A-Za-f]/

function checkDirectories({ image }: Step, { brokerId, logDirs }: Request): void {
  if (!recordVersions(image).directories) return
  const error = 'INVALID_REGISTRATION'
  if (logDirs.length === 0) refuse(error, 'No directories specified in request')
  if (logDirs.some((each) => reservedDirectory.test(each))) {
    refuse(error, 'Reserved directory ID in request')
  }
  if (new Set(logDirs).size !== logDirs.length) {
    refuse(error, 'Duplicate directory ID in request')
  }
  for (const { id, logDirs: taken } of image.brokers.values()) {
    const shared = taken.find((each) => id !== brokerId && logDirs.includes(each))
    if (shared !== undefined) {
      refuse(error, `Broker ${id} is already registered with directory ${shared}`)
    }
  }
}

function checkFeatures({ image }: Step, { brokerId, features }: Request): void {
  for (const [name, level] of image.features) {
    const range = features.find((each) => each.name === name)
    if (range === undefined && level === 0) continue
    if (
      range !== undefined &&
      range.minSupportedVersion <= level &&
      level <= range.maxSupportedVersion
    ) {
      continue
    }
    refuse(
      'UNSUPPORTED_VERSION',
      `Unable to register because broker ${brokerId} does not support finalized version ${level} of ${name}.`,
    )
  }
}

export function registerController(
  step: Step,
  request: RequestOf<typeof controllerRegistration>,
): SentResponseOf<typeof controllerRegistration> {
  const { controllerId, incarnationId, zkMigrationReady, listeners, features } = request
  const answered = attempt(() => {
    if (!recordVersions(step.image).controllers) {
      refuse(
        'UNSUPPORTED_VERSION',
        'The current MetadataVersion is too old to support controller registrations.',
      )
    }
    addRecord(
      step,
      record('registerController', 0, {
        controllerId,
        incarnationId,
        zkMigrationReady,
        endPoints: listeners,
        features,
      }),
    )
  })
  return { throttleTimeMs: 0, ...answered }
}

export function removeController(
  step: Step,
  { controllerId }: RequestOf<typeof unregisterController>,
): SentResponseOf<typeof unregisterController> {
  const answered = attempt(() => {
    if (controllerId === step.controller.settings.nodeId) {
      refuse('INVALID_REQUEST', 'Controller cannot unregister itself while it is active.')
    }
    if (!recordVersions(step.image).controllerUnregistration) {
      refuse(
        'UNSUPPORTED_VERSION',
        'The current MetadataVersion is too old to support controller unregistration.',
      )
    }
    if (!step.image.controllers.has(controllerId)) {
      refuse(
        'CONTROLLER_ID_NOT_REGISTERED',
        `Controller ID ${controllerId} is not currently registered.`,
      )
    }
    addRecord(step, record('unregisterController', 0, { controllerId }))
  })
  return { throttleTimeMs: 0, ...answered }
}

export function unregister(
  step: Step,
  { brokerId }: RequestOf<typeof unregisterBroker>,
): SentResponseOf<typeof unregisterBroker> {
  const broker = step.image.brokers.get(brokerId)
  if (broker === undefined) {
    return {
      throttleTimeMs: 0,
      ...fault('BROKER_ID_NOT_REGISTERED', `Broker ID ${brokerId} is not currently registered`),
    }
  }
  leaveUncleanly(step, brokerId)
  addRecord(step, record('unregisterBroker', 0, { brokerId, brokerEpoch: broker.epoch }))
  step.controller.sessions.delete(brokerId)
  return { throttleTimeMs: 0, ...noFault }
}

/** Only the registered incarnation may send requests for a broker. Throws STALE_BROKER_EPOCH. */
export function checkEpoch(step: Step, brokerId: number, brokerEpoch: bigint): BrokerImage {
  const broker = step.image.brokers.get(brokerId)
  if (broker === undefined) {
    return refuse('STALE_BROKER_EPOCH', `No broker registration found for broker id ${brokerId}`)
  }
  if (broker.epoch !== brokerEpoch) {
    refuse(
      'STALE_BROKER_EPOCH',
      `Expected broker epoch ${broker.epoch}, but got broker epoch ${brokerEpoch}`,
    )
  }
  return broker
}
