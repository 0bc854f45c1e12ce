/**
 * What must hold before a migration takes a step. Settings are compared on the running nodes before
 * a topic's first replica moves, and the replicas are verified before anything becomes final.
 */

import { plural, sizeText } from '../../base/format.ts'
import {
  type ConfigChange,
  describeConfigs,
  incrementalAlterConfigs,
} from '../../client/admin/configs.ts'
import type { Resource } from '../../client/admin/resources.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { answeringBrokers, brokerIds } from '../../cluster/brokers.ts'
import type { Graduation } from '../../cluster/graduation.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { findMissingListeners, findWiderAccess } from '../../cluster/node-access.ts'
import { describeDifference, type EffectiveConfigs } from '../effective-settings.ts'
import { verifyBrokerAccess } from '../verify/broker-access.ts'
import { ReplicaVerifier } from '../verify/replicas.ts'
import { named, refuse } from './messages.ts'
import { describeLocalBroker, describeOtherNode } from './node-settings.ts'
import { findLostOverrides, refuseLostOverrides } from './preflight.ts'
import type { Report } from './report.ts'
import { ensureDone } from './requests.ts'
import { findShorterGroupRetention, planTopic } from './retention.ts'
import type { ClusterState, SeenPartition, Step } from './steps.ts'

const topicsNamedMax = 3

export class Safeguards {
  readonly #local: LocalCluster
  readonly #cluster: Cluster
  readonly #graduation: Graduation
  readonly #report: Report
  readonly #staying: readonly number[]
  readonly #verifier: ReplicaVerifier
  /** The brokers that were alive when their settings were last compared. */
  #comparedBrokers = ''
  readonly #comparedTopics = new Set<string>()
  #lastDropped = new Set<string>()
  #isFinal = false
  #hasReported = false

  /** `staying`: the brokers on which the migration ends. */
  constructor(
    local: LocalCluster,
    cluster: Cluster,
    {
      graduation,
      report,
      staying,
    }: { graduation: Graduation; report: Report; staying: readonly number[] },
  ) {
    this.#local = local
    this.#cluster = cluster
    this.#graduation = graduation
    this.#report = report
    this.#staying = staying
    this.#verifier = new ReplicaVerifier(cluster, {
      clock: local.host.clock,
      bytesPerSecond: graduation.isTurnedBack ? null : graduation.throttle,
      onProgress: (left) =>
        report.reporter.progress(`verifying, ${plural(left, 'partition')} to go`),
    })
  }

  /**
   * Resolves with false if the step has to wait. Throws if it would lose records or widen access.
   */
  async allow(step: Step, seen: ClusterState): Promise<boolean> {
    if (!['copy', 'lead', 'ask', 'add-voter', 'drop'].includes(step.kind)) return true
    const moving = seen.partitions.filter(({ replicas }) => replicas.some((id) => !this.#stays(id)))
    // The question can stay open for days, so everything is checked again after the answer.
    const isDecisive = step.kind !== 'copy' && step.kind !== 'lead' && !this.#isFinal
    if (isDecisive) this.#comparedTopics.clear()
    if (isDecisive || this.#comparedBrokers !== seen.brokers.join()) {
      await this.#compareBrokers(seen)
      this.#comparedBrokers = seen.brokers.join()
    }
    if (!(await this.#compareTopics(moving, seen))) return false
    if (isDecisive) {
      if (!(await this.#verify(moving, seen, { isComplete: true }))) return false
      this.#isFinal = step.kind !== 'ask'
    } else if (step.kind === 'drop') {
      // Stale metadata repeats a step whose old replicas are already gone.
      const keys = new Set(step.moves.map(keyOf).filter((key) => !this.#lastDropped.has(key)))
      const dropped = moving.filter((partition) => keys.has(keyOf(partition)))
      if (!(await this.#verify(dropped, seen, { isComplete: false }))) return false
    }
    if (step.kind === 'drop') this.#lastDropped = new Set(step.moves.map(keyOf))
    return true
  }

  #stays(id: number): boolean {
    return this.#staying.includes(id)
  }

  async #compareBrokers({ brokers }: ClusterState): Promise<void> {
    const [local, cluster, graduation] = [this.#local, this.#cluster, this.#graduation]
    const { host, home } = local
    const localIds = brokerIds(host, home)
    const locals = await Promise.all(
      answeringBrokers(host, home)
        .filter(({ id }) => brokers.includes(id))
        .map((broker) => describeLocalBroker(local, cluster, broker)),
    )
    const lost = locals.flatMap(({ id, started }) =>
      findLostOverrides(id, graduation.overrides ?? {}, started),
    )
    if (lost.length > 0) refuseLostOverrides(lost)
    const others = await Promise.all(
      brokers
        .filter((id) => !localIds.includes(id))
        .map((id) => describeOtherNode(local, cluster, { id, graduation })),
    )
    const isAway = graduation.target === 'away'
    const [sources, targets] = isAway ? [locals, others] : [others, locals]
    const missing = findMissingListeners(sources, targets, { everywhere: isAway })
    const faults = [
      ...findWiderAccess(sources, targets),
      ...missing.faults,
      ...findShorterGroupRetention(sources, targets),
    ]
    if (graduation.isTurnedBack) {
      // These brokers have served clients all along, so a rollback opens nothing that was closed.
      for (const fault of faults) this.#report.warnOnce(fault)
      return
    }
    // Without an authorizer on the old brokers, no value could widen access.
    const hasAuthorizer = locals.some(({ configs }) => configs.get('authorizer.class.name'))
    for (const { id, name, hidden } of isAway && hasAuthorizer ? others : []) {
      const isRecorded = graduation.nodes.some((node) => node.id === id && node.authorizerConfigs)
      for (const config of hidden) {
        const text = `${name}: ${config} is set, but not in its .ready.properties file`
        if (isRecorded) faults.push(text)
        else this.#report.warnOnce(`${text}, so it cannot be compared`)
      }
    }
    if (faults.length === 0) return
    refuse(
      'the migration cannot continue',
      faults,
      'Change these settings, restart the nodes and run "jackdaw graduate", or run "jackdaw ' +
        'graduate --back".',
    )
  }

  /**
   * Resolves with false after it has pinned configs: the next call sees whether they've arrived.
   */
  async #compareTopics(moving: readonly SeenPartition[], seen: ClusterState): Promise<boolean> {
    const hosts = new Map<string, Set<number>>()
    const unchecked = moving.filter(
      (found) => !this.#comparedTopics.has(found.topicId ?? found.topic),
    )
    for (const { topic, replicas } of unchecked) {
      const old = replicas.filter((id) => !this.#stays(id) && seen.brokers.includes(id))
      if (old.length > 0) hosts.set(topic, new Set([...(hosts.get(topic) ?? []), ...old]))
    }
    if (hosts.size === 0) return true
    const configs = new Map<number, Map<string, EffectiveConfigs>>()
    for (const id of seen.brokers)
      configs.set(id, await this.#describeTopics([...hosts.keys()], id))

    const changes = new Map<Resource, ConfigChange[]>()
    const conflicts: string[] = []
    const messages = new Map<string, string[]>()
    const tell = (text: string, topic: string) =>
      messages.set(text, [...(messages.get(text) ?? []), topic])
    for (const [topic, old] of hosts) {
      const [sources, targets] = [[...old], this.#staying].map((ids) =>
        ids.flatMap((id) => configs.get(id)!.get(topic) ?? []),
      )
      // The topic has just been created or deleted.
      if (sources!.length < old.size || targets!.length < this.#staying.length) return false
      const plan = planTopic(sources!, targets!)
      for (const name of plan.conflicts) {
        conflicts.push(`${topic}: ${name} differs between ${named('broker', [...old])}`)
      }
      const place = named(this.#graduation.target === 'away' ? 'node' : 'broker', this.#staying)
      for (const gain of plan.gains) tell(`on ${place}, ${describeDifference(gain)}, for`, topic)
      for (const pin of plan.pins) {
        tell(`on ${place}, ${describeDifference(pin)}; setting ${pin.name}=${pin.source} on`, topic)
      }
      if (plan.pins.length === 0) continue
      changes.set(
        { type: 'topic', name: topic },
        plan.pins.map(({ name, source }) => ({ operation: 'set', name, value: source })),
      )
    }
    if (conflicts.length > 0) {
      refuse(
        'the migration cannot continue',
        conflicts,
        'Set these configs on the topics with "jackdaw configs --alter", then run "jackdaw graduate".',
      )
    }
    for (const [text, topics] of messages) this.#report.say(`${text} ${listTopics(topics)}`)
    if (changes.size > 0) {
      ensureDone((await incrementalAlterConfigs(this.#cluster, changes)).values())
      return false
    }
    for (const { topic, topicId } of unchecked) {
      if (hosts.has(topic)) this.#comparedTopics.add(topicId ?? topic)
    }
    return true
  }

  async #describeTopics(names: readonly string[], atBroker: number) {
    const resources = names.map((name): Resource => ({ type: 'topic', name }))
    const described = await describeConfigs(this.#cluster, resources, { atBroker })
    ensureDone(described.values())
    const configs = new Map<string, EffectiveConfigs>()
    for (const [{ name }, result] of described) {
      if (!result.ok) continue
      const values = result.value.flatMap(({ name, value }) =>
        value === null ? [] : [[name, value] as const],
      )
      configs.set(name, new Map(values))
    }
    return configs
  }

  /** `isComplete`: `partitions` are all that move, and the brokers' access is verified too. */
  async #verify(
    partitions: readonly SeenPartition[],
    { brokers }: ClusterState,
    { isComplete }: { isComplete: boolean },
  ): Promise<boolean> {
    const { isTurnedBack, clusterId } = this.#graduation
    const isOld = (id: number) => !this.#stays(id) && brokers.includes(id)
    const placements = partitions.map(({ topic, topicId, partition, replicas, isr }) => {
      const [alive, inSync] = [replicas.filter(isOld), isr.filter(isOld)]
      const targets = replicas.filter((id) => this.#stays(id))
      const sources = inSync.length > 0 ? inSync : alive
      return { topic, topicId: topicId ?? null, partition, sources, targets }
    })
    const readable = placements.filter(({ sources }) => sources.length > 0)
    if (readable.length < placements.length) {
      const down = partitions.flatMap(({ replicas }) =>
        replicas.filter((id) => !brokers.includes(id)),
      )
      const nodes = named('node', [...new Set(down)])
      if (!isTurnedBack) {
        this.#report.obstacle(`the replicas cannot be verified: start ${nodes} again`)
        return false
      }
      this.#report.warnOnce(`the replicas on ${nodes} cannot be read, so they are not compared`)
    }
    const faults = await this.#verifier.verify(readable)
    if (isComplete && !isTurnedBack) {
      const sides = { clusterId, sources: brokers.filter(isOld), targets: this.#staying }
      faults.push(...(await verifyBrokerAccess(this.#cluster, sides)))
    }
    if (faults.length > 0) {
      refuse(
        'verification failed, so the old replicas stay in place',
        faults,
        isTurnedBack
          ? 'To roll back anyway, stop the nodes that leave and run "jackdaw graduate".'
          : 'Fix the cause and run "jackdaw graduate", or run "jackdaw graduate --back".',
      )
    }
    if (isComplete && readable.length > 0 && !this.#hasReported) {
      this.#hasReported = true
      const size = sizeText(this.#verifier.comparedBytes)
      this.#report.say(
        `verified ${plural(readable.length, 'partition')} (${size}): nothing is missing`,
      )
    }
    return true
  }
}

function listTopics(names: readonly string[]): string {
  const rest = names.length - topicsNamedMax
  const shown = names.slice(0, topicsNamedMax).join(', ')
  return rest > 0 ? `${shown} and ${plural(rest, 'other topic')}` : shown
}
