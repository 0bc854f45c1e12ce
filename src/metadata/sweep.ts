/**
 * The regular work of the controller: it fences brokers without heartbeats, and moves leadership
 * back to the preferred replicas (KIP-631).
 */
import { isActive } from './assignments.ts'
import { alterPartition, electAddedReplicas, electUncleanly, fence } from './broker-changes.ts'
import { brokerConfigs, type Step } from './controller-state.ts'
import { recordsMax } from './create-topics.ts'
import { removeExpiredTokens } from './delegation-tokens.ts'

const checksPerSession = 4

/** Returns the time of the next run. `gone` is a broker whose process is known to have ended. */
export function sweep(step: Step, gone: number | null = null): number {
  const { controller, image, now } = step
  const sessionMs = brokerConfigs(step).get('broker.session.timeout.ms')
  const intervalMs = sessionMs / checksPerSession
  const elapsedMs = now - controller.sweptAt
  if (gone === null) {
    forgive(step, elapsedMs - intervalMs, intervalMs)
    controller.sweptAt = now
  }
  for (const [id, { lastContactAt }] of [...controller.sessions]) {
    const broker = image.brokers.get(id)
    if (broker === undefined || broker.fenced) continue
    // Only a regular sweep judges by heartbeats, because it knows how late it is.
    const isSilent = gone === null && now - lastContactAt > sessionMs
    if (id === gone || isSilent) fence(step, id)
  }
  // The time in which this process was suspended does not count.
  if (gone === null) electAddedReplicas(step, Math.min(elapsedMs, intervalMs))
  if (gone === null) expireStarts(step, sessionMs)
  electUncleanlyIfDue(step)
  balance(step)
  removeExpiredTokens(step)
  return now + intervalMs
}

/**
 * This sweep is late because the process was busy, or suspended by a debugger or a closed laptop.
 * Heartbeats that came meanwhile are not read yet, so that time does not count. After a long
 * suspension all sessions begin anew.
 */
function forgive({ controller, now }: Step, lateMs: number, lateMaxMs: number): void {
  if (lateMs <= 0) return
  for (const session of controller.sessions.values()) {
    const extended = lateMs > lateMaxMs ? now : session.lastContactAt + lateMs
    session.lastContactAt = Math.min(now, extended)
  }
}

/** Unclean elections wait for a starting broker, but only for as long as a session lasts. */
function expireStarts(step: Step, sessionMs: number): void {
  const { starting } = step.controller
  const silent = [...starting].filter(([, heardAt]) => step.now - heardAt > sessionMs)
  for (const [id] of silent) starting.delete(id)
  if (silent.length > 0) electUncleanly(step)
}

/** A local cluster checks the balance every few seconds, and its users shouldn't wait longer. */
function electUncleanlyIfDue(step: Step): void {
  const { controller, now } = step
  const configs = brokerConfigs(step)
  const intervalMs = Math.min(
    Number(configs.get('unclean.leader.election.interval.ms')),
    Number(configs.get('leader.imbalance.check.interval.seconds')) * 1000,
  )
  if (now - controller.leaderlessCheckedAt < intervalMs) return
  controller.leaderlessCheckedAt = now
  electUncleanly(step)
}

function balance(step: Step): void {
  const { controller, now } = step
  const configs = brokerConfigs(step)
  const intervalMs = Number(configs.get('leader.imbalance.check.interval.seconds')) * 1000
  if (now - controller.balancedAt < intervalMs) return
  controller.balancedAt = now
  if (configs.get('auto.leader.rebalance.enable')) preferLeaders(step)
}

/** The first replica becomes the leader again if it is in sync. */
function preferLeaders(step: Step): void {
  for (const topic of step.image.topicsByName.values()) {
    for (const [partitionId, { leader, replicas, isr }] of topic.partitions.entries()) {
      const preferred = replicas[0]!
      if (leader === preferred || !isr.includes(preferred)) continue
      if (!isActive(step.image, preferred)) continue
      if (step.records.length >= recordsMax) return
      alterPartition(step, topic, partitionId, { election: 'preferred' })
    }
  }
}
