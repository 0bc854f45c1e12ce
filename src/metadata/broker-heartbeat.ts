/**
 * The states of a broker in the controller (KIP-631). A broker is unfenced when it has caught up,
 * and fenced again when it asks for that or sends no heartbeats. In controlled shutdown it waits
 * until it leads no partition.
 *
 *   fenced ──▶ unfenced ──▶ controlled shutdown ──▶ fenced, may stop
 *     ▲            │
 *     └────────────┘
 */
import type { brokerHeartbeat } from '../protocol/apis/broker-heartbeat.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import {
  alterPartition,
  changeBroker,
  electionOf,
  enterControlledShutdown,
  fence,
  leadsAnything,
  unfence,
} from './broker-changes.ts'
import { checkEpoch } from './broker-registration.ts'
import { formatLogKey, newSession, type Session, type Step } from './controller-state.ts'
import { markOffline } from './directories.ts'
import { attempt } from './faults.ts'
import { recordVersions } from './features.ts'
import type { BrokerImage } from './image.ts'
import { noLeader } from './partition-change.ts'

type Request = RequestOf<typeof brokerHeartbeat>
type Response = SentResponseOf<typeof brokerHeartbeat>
type State = 'fenced' | 'unfenced' | 'controlled-shutdown' | 'shutdown-now'

export function heartbeat(step: Step, request: Request): Response {
  let response: Response | null = null
  const { errorCode } = attempt(() => {
    response = alive(step, request)
  })
  const refused = {
    throttleTimeMs: 0,
    errorCode,
    isCaughtUp: false,
    isFenced: true,
    shouldShutDown: false,
  }
  return response ?? refused
}

function alive(step: Step, request: Request): Response {
  const { brokerId, brokerEpoch, currentMetadataOffset } = request
  const broker = checkEpoch(step, brokerId, brokerEpoch)
  const session = touch(step, request)
  const isCaughtUp = currentMetadataOffset >= broker.epoch
  const next = nextState(step, broker, session, request)
  const { starting } = step.controller
  if (next === 'fenced' && starting.has(brokerId)) starting.set(brokerId, step.now)
  // Before the broker is unfenced, so that a damaged replica is never elected as an eligible one.
  considerLogs(step, session, request)
  if (next !== 'fenced') starting.delete(brokerId)
  move(step, broker, session, next)
  changeDirectories(step, brokerId, request)
  const isFenced = next === 'fenced' || next === 'shutdown-now'
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    isCaughtUp,
    isFenced,
    shouldShutDown: next === 'shutdown-now',
  }
}

function touch({ controller, now }: Step, { brokerId, currentMetadataOffset }: Request): Session {
  const session = controller.sessions.get(brokerId) ?? newSession(now)
  controller.sessions.set(brokerId, session)
  session.lastContactAt = now
  session.metadataOffset = currentMetadataOffset
  return session
}

/** A damaged replica stops being eligible, and each report may complete an election. */
function considerLogs(step: Step, session: Session, { brokerId, replicaLogs }: Request): void {
  session.logs =
    replicaLogs &&
    new Map(replicaLogs.map((log) => [formatLogKey(log.topicId, log.partitionIndex), log]))
  for (const { topicId, partitionIndex, isDamaged } of replicaLogs ?? []) {
    const topic = step.image.topicsById.get(topicId)
    const partition = topic?.partitions[partitionIndex]
    if (topic === undefined || partition === undefined) continue
    const resigns = isDamaged && partition.elr.includes(brokerId)
    if (!resigns && partition.leader !== noLeader) continue
    const election = electionOf(step, topic.name)
    const uncleanShutdown = resigns ? [brokerId] : []
    alterPartition(step, topic, partitionIndex, { election, uncleanShutdown })
  }
}

function stateOf({ fenced, inControlledShutdown }: BrokerImage): State {
  if (fenced) return 'fenced'
  return inControlledShutdown ? 'controlled-shutdown' : 'unfenced'
}

function nextState(step: Step, broker: BrokerImage, session: Session, request: Request): State {
  const { wantFence, wantShutDown, currentMetadataOffset } = request
  switch (stateOf(broker)) {
    case 'fenced':
      if (wantShutDown) return 'shutdown-now'
      return wantFence || currentMetadataOffset < broker.epoch ? 'fenced' : 'unfenced'
    case 'unfenced':
      if (wantFence) return wantShutDown ? 'shutdown-now' : 'fenced'
      if (!wantShutDown) return 'unfenced'
      return leadsAnything(step.image, broker.id) ? 'controlled-shutdown' : 'shutdown-now'
    default:
      if (leadsAnything(step.image, broker.id)) return 'controlled-shutdown'
      return everyoneHasSeen(step, session) ? 'shutdown-now' : 'controlled-shutdown'
  }
}

/** The other brokers must know the new leaders before the old leader stops. */
function everyoneHasSeen({ controller, image }: Step, { shutdownOffset }: Session): boolean {
  if (shutdownOffset === null) return true
  for (const [id, { metadataOffset }] of controller.sessions) {
    const broker = image.brokers.get(id)
    if (broker === undefined || broker.fenced) continue
    if (metadataOffset < shutdownOffset) return false
  }
  return true
}

function move(step: Step, broker: BrokerImage, session: Session, next: State): void {
  const state = stateOf(broker)
  if (state === next) return
  switch (next) {
    case 'unfenced':
      return unfence(step, broker.id)
    case 'controlled-shutdown':
      enterControlledShutdown(step, broker.id)
      session.shutdownOffset = step.controller.nextOffset - 1n
      return
    case 'fenced':
    case 'shutdown-now':
      if (!broker.fenced) fence(step, broker.id)
      return
  }
}

function changeDirectories(step: Step, brokerId: number, request: Request): void {
  const { offlineLogDirs, cordonedLogDirs } = request
  const versions = recordVersions(step.image)
  if (versions.directories && offlineLogDirs.length > 0) markOffline(step, brokerId, offlineLogDirs)
  const broker = step.image.brokers.get(brokerId)!
  if (!versions.cordons || cordonedLogDirs === null) return
  const known = broker.cordonedLogDirs ?? []
  const isKnown = cordonedLogDirs.every((each) => known.includes(each))
  if (isKnown && known.length === cordonedLogDirs.length) return
  changeBroker(step, brokerId, 3, { cordonedLogDirs })
}
