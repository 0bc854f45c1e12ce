/** Executes the steps of a migration until it's complete, or needs the user's confirmation. */

import { plural, sizeText } from '../../base/format.ts'
import { describeCluster, unregisterBroker } from '../../client/admin/cluster.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { describeFeatures } from '../../client/admin/features.ts'
import { addRaftVoter, removeRaftVoter } from '../../client/admin/quorum.ts'
import { Cluster } from '../../client/cluster.ts'
import { systemHost } from '../../client/settings.ts'
import { type BrokerProcess, brokerIds, ClusterError, stopBrokers } from '../../cluster/brokers.ts'
import {
  addressesOf,
  type Graduation,
  removeGraduation,
  writeGraduation,
} from '../../cluster/graduation.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { internalCopies, listenerNamed } from '../../cluster/node-files.ts'
import { findPlannedRegistry } from '../../cluster/registry.ts'
import { closeListeners, keptCertificate, listenersOf } from '../../cluster/remote-listeners.ts'
import { startBrokers, withHome } from '../../cluster/start.ts'
import { votersWanted } from '../../cluster/voters.ts'
import { pause } from '../../host/clock.ts'
import { tlsNet } from '../../host/tls.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { metadataVersion } from '../../protocol/features.ts'
import { isInternalTopic } from '../../protocol/names.ts'
import type { Move } from '../replicas.ts'
import { duplicatesWarning, named, startText } from './messages.ts'
import { assertOverridesKept } from './preflight.ts'
import type { Report } from './report.ts'
import {
  awaitLeaders,
  handOver,
  measure,
  readClusterState,
  reassign,
  throttle,
} from './requests.ts'
import { Safeguards } from './safeguards.ts'
import { type Staying, stayingNodes } from './staying.ts'
import { type ClusterState, nextStep, type Step, type TargetState } from './steps.ts'

const pollIntervalMs = 200
const measureIntervalMs = 1000
/**
 * Clients discover the new brokers through the old ones, so the old ones stay for this long after
 * the last leader change. franz-go refreshes its metadata at most every 5 s.
 */
const clientSwitchMs = 6000
/** A call that takes longer is reported and retried. */
const callTimeoutMs = 15_000
/** A step was repeated, or a node has just changed. The next read of the state shows which. */
const transientErrors: readonly ErrorName[] = [
  'DUPLICATE_VOTER',
  'VOTER_NOT_FOUND',
  'BROKER_NOT_AVAILABLE',
]

export function startLocalBrokers({ host, home }: LocalCluster): Promise<BrokerProcess[]> {
  return startBrokers(host, home)
}

/** Connects to the inter-broker listener, which is the only one that every node has. */
export function connectAsNode(
  { host, home }: LocalCluster,
  { nodes, interBrokerListener, hasTls }: Graduation,
  brokers: readonly BrokerProcess[],
): Cluster {
  const listeners = [
    ...brokers.map((broker) => listenerNamed(listenersOf(broker), interBrokerListener)),
    ...nodes.map(({ forBrokers }) => forBrokers),
  ]
  const bootstrap = listeners.flatMap((listener) =>
    listener ? { host: listener.host, port: listener.port } : [],
  )
  const identity = hasTls ? keptCertificate(host, home) : null
  const net =
    identity === null
      ? systemHost.net
      : tlsNet({
          authorities: [identity.authority],
          identity: { chain: identity.certificate, key: identity.key },
          checksHost: false,
        })
  return new Cluster({
    bootstrap,
    host: { ...systemHost, net },
    defaultApiTimeoutMs: callTimeoutMs,
    requestTimeoutMs: callTimeoutMs,
    retryBackoffMs: 20,
  })
}

export class Mover {
  readonly #local: LocalCluster
  readonly #report: Report
  readonly #cluster: Cluster
  readonly #staying: Staying
  readonly #safeguards: Safeguards
  #graduation: Graduation
  /**
   * The topics that this process has throttled. Null once all throttles are removed, including
   * those of an interrupted run.
   */
  #throttled: Set<string> | null = new Set()
  #measuredAtMs = Number.NEGATIVE_INFINITY
  /** When this process first saw the target brokers lead every partition. */
  #leadersMovedAtMs: number | null = null
  #hasExplainedJoin = false
  #hasAskedToStop = false

  /** `running` are the local brokers. */
  constructor(
    local: LocalCluster,
    report: Report,
    graduation: Graduation,
    running: readonly BrokerProcess[],
  ) {
    this.#local = local
    this.#report = report
    this.#graduation = graduation
    this.#staying = stayingNodes(graduation, running)
    this.#cluster = connectAsNode(local, graduation, running)
    this.#safeguards = new Safeguards(local, this.#cluster, {
      graduation,
      report,
      staying: this.#targetBrokers,
    })
  }

  /** Resolves with false if the user doesn't confirm the removal of the old brokers. */
  async run({ yes }: { yes: boolean }): Promise<boolean> {
    try {
      for (;;) {
        try {
          const state = await this.#readState()
          const step = nextStep(state, this.#targetState)
          if (step.kind !== 'copy' && step.kind !== 'join') await this.#endThrottle(state)
          const areOldBrokersNeeded = this.#clientsNeedOldBrokers(step, state)
          if (!(await this.#safeguards.allow(step, state))) await this.#pause()
          else if (step.kind === 'ask') {
            if (!(await this.#confirmRemoval(yes))) return false
          } else if (step.kind === 'leave' && areOldBrokersNeeded) {
            this.#report.reporter.progress('waiting for clients to switch over')
            await this.#pause()
          } else if (step.kind === 'leave') {
            const isAway = this.#graduation.target === 'away'
            if (await (isAway ? this.#finishMoveAway() : this.#finishMoveBack(state))) return true
          } else await this.#executeStep(step, state)
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error
          if (error.fate === 'final' && !transientErrors.includes(error.error)) throw error
          this.#leadersMovedAtMs = null
          this.#report.obstacle(`${describeObstacle(error)}; retrying`)
          await this.#pause()
        }
      }
    } finally {
      this.#report.reporter.progress(null)
      this.#cluster.close()
    }
  }

  #clientsNeedOldBrokers({ kind }: Step, { brokers }: ClusterState): boolean {
    const now = this.#local.host.clock.monotonic()
    if (['join', 'offline', 'copy', 'lead'].includes(kind)) this.#leadersMovedAtMs = null
    else this.#leadersMovedAtMs ??= now
    const hasOld = brokers.some((id) => !this.#targetBrokers.includes(id))
    return hasOld && now - (this.#leadersMovedAtMs ?? now) < clientSwitchMs
  }

  get #targetBrokers(): readonly number[] {
    return this.#staying.brokers
  }

  get #targetState(): TargetState {
    const { controllers } = this.#staying
    const { target, phase } = this.#graduation
    const voterCount = target === 'away' ? controllers.length : votersWanted(controllers.length)
    return { brokers: this.#targetBrokers, controllers, voterCount, isAgreed: phase === 'agreed' }
  }

  get #destination(): string {
    return named(this.#graduation.target === 'away' ? 'node' : 'broker', this.#targetBrokers)
  }

  #readState(): Promise<ClusterState> {
    return readClusterState(this.#cluster, this.#graduation.clusterId, (topics) =>
      this.#chooseReplicationFactors(topics),
    )
  }

  /**
   * Saves each new topic's replication factor first, because the migration adds replicas
   * temporarily, and a resumed run needs the original.
   */
  #chooseReplicationFactors(topics: readonly TopicDescription[]): number[] {
    const keyOf = ({ topicId, name }: TopicDescription) => topicId ?? name
    const added = topics
      .filter((topic) => !Object.hasOwn(this.#graduation.copies, keyOf(topic)))
      .map((topic) => [keyOf(topic), topic.partitions[0]?.replicas.length ?? 1])
    if (added.length > 0)
      this.#save({ copies: { ...this.#graduation.copies, ...Object.fromEntries(added) } })
    const { copies, replicationFactor, isTurnedBack } = this.#graduation
    return topics.map((topic) => {
      const minimum = Math.max(
        replicationFactor ?? 1,
        isInternalTopic(topic.name) ? internalCopies : 1,
      )
      const wanted = Math.max(copies[keyOf(topic)]!, isTurnedBack ? 1 : minimum)
      return Math.min(wanted, this.#targetBrokers.length)
    })
  }

  async #executeStep(step: Step, state: ClusterState): Promise<void> {
    const cluster = this.#cluster
    const report = this.#report
    switch (step.kind) {
      case 'join':
        await this.#explainJoin(step.ids)
        return this.#pause()
      case 'offline': {
        const { topic, partition, replicas } = step.partition
        const down = replicas.filter((id) => !state.brokers.includes(id))
        const start = down.length === 0 ? '' : `: start ${named('node', down)} again`
        report.obstacle(`${topic}-${partition} has no leader${start}`)
        return this.#pause()
      }
      case 'copy':
        report.say(`copying the partitions to ${this.#destination}`)
        await this.#reportCopyProgress(state, step.left)
        await this.#beginThrottle(state)
        await reassign(cluster, step.moves)
        return this.#pause()
      case 'lead':
        if (
          this.#graduation.target === 'home' &&
          step.moves.some((move) => this.#hasOldLeader(move, state))
        ) {
          report.warnOnce(duplicatesWarning)
        }
        report.say(`transferring partition leadership to ${this.#destination}`)
        report.reporter.progress(`${plural(step.left, 'partition')} to go`)
        return handOver(cluster, step.moves)
      case 'add-voter': {
        const { id, directoryId } = step.voter
        const endpoints = [this.#staying.endpointOf(id)]
        report.say(`adding node ${id} as a voter of the metadata quorum`)
        return addRaftVoter(cluster, { id, directoryId, endpoints })
      }
      case 'drop':
        report.say('removing the old replicas')
        report.reporter.progress(`${plural(step.left, 'partition')} to go`)
        await reassign(cluster, step.moves)
        return awaitLeaders(cluster, step.moves)
      case 'remove-voter':
        report.say(`removing node ${step.voter.id} from the metadata quorum`)
        return removeRaftVoter(cluster, step.voter)
    }
  }

  #hasOldLeader({ topic, partition }: Move, { partitions }: ClusterState): boolean {
    const found = partitions.find(
      (candidate) => candidate.topic === topic && candidate.partition === partition,
    )
    return !this.#targetBrokers.includes(found!.leader!)
  }

  async #explainJoin(ids: readonly number[]): Promise<void> {
    if (this.#graduation.target === 'home') {
      return this.#report.obstacle(`waiting for ${named('broker', ids)}: "jackdaw start"`)
    }
    if (this.#hasExplainedJoin)
      return this.#report.reporter.progress(`waiting for ${named('node', ids)}`)
    const { features } = await describeFeatures(this.#cluster)
    const level = features.find(({ name }) => name === 'metadata.version')?.level ?? 0
    const release = metadataVersion(level)?.name.split('-')[0] ?? '4.0'
    this.#report.say(startText(this.#graduation, { ids, release }))
    this.#report.say(`waiting for ${named('node', ids)}; Ctrl-C is safe at any time`)
    this.#hasExplainedJoin = true
  }

  /** Throws if the remaining data doesn't fit on the target brokers' disks. */
  async #reportCopyProgress(state: ClusterState, left: number): Promise<void> {
    const now = this.#local.host.clock.monotonic()
    if (now - this.#measuredAtMs < measureIntervalMs) return
    const { copiedBytes, totalBytes, usableBytes } = await measure(
      this.#cluster,
      state,
      this.#targetBrokers,
    )
    this.#measuredAtMs = now
    if (totalBytes - copiedBytes > usableBytes) {
      throw new ClusterError(
        `${sizeText(totalBytes - copiedBytes)} left to copy, but only ${sizeText(usableBytes)} ` +
          `free on ${this.#destination}\n` +
          'Free up disk space there, then run "jackdaw graduate" to resume.',
      )
    }
    const sizes = `${sizeText(copiedBytes)} of ${sizeText(totalBytes)}`
    this.#report.reporter.progress(`${sizes}, ${plural(left, 'partition')} to go`)
  }

  async #beginThrottle({ partitions }: ClusterState): Promise<void> {
    if (this.#graduation.throttle === null) return
    this.#throttled ??= new Set()
    const known = this.#throttled
    const topics = new Set(
      partitions.map(({ topic }) => topic).filter((topic) => !known.has(topic)),
    )
    if (topics.size > 0) await throttle(this.#cluster, topics, this.#graduation.throttle)
    for (const topic of topics) known.add(topic)
  }

  async #endThrottle({ partitions }: ClusterState): Promise<void> {
    if (this.#graduation.throttle === null || this.#throttled === null) return
    await throttle(this.#cluster, new Set(partitions.map(({ topic }) => topic)), null)
    this.#throttled = null
  }

  async #confirmRemoval(yes: boolean): Promise<boolean> {
    const { host, home } = this.#local
    const old =
      this.#graduation.target === 'away'
        ? named('broker', brokerIds(host, home))
        : named(
            'node',
            this.#graduation.nodes.map(({ id }) => id),
          )
    this.#report.say(
      `all partitions are led by ${this.#destination}, and still have their replicas on ${old}`,
    )
    const question = `Remove ${old} from the cluster and delete the records stored there?`
    if (yes || (await this.#report.reporter.confirm(question))) {
      this.#save({ phase: 'agreed' })
      return true
    }
    this.#report.say(
      `Nothing is final yet. Run "jackdaw graduate --yes" to remove ${old}, or "jackdaw ` +
        'graduate --back" to roll back.',
    )
    return false
  }

  /**
   * Stops and unregisters the local brokers. If they were assigned a new partition at the last
   * moment, restarts them and resolves with false.
   */
  async #finishMoveAway(): Promise<boolean> {
    const { host, home } = this.#local
    const ids = brokerIds(host, home)
    const hasRegistry = findPlannedRegistry(host, home) !== null
    // The lock keeps other commands from restarting the brokers.
    const hasLeft = await withHome(host, home, async () => {
      await stopBrokers(host, home, ids)
      if (nextStep(await this.#readState(), this.#targetState).kind !== 'leave') return false
      await this.#unregister(ids)
      await closeListeners(host, home)
      this.#save({ phase: 'gone', copies: {}, throttle: null, replicationFactor: null })
      return true
    })
    if (!hasLeft) {
      assertOverridesKept(this.#local, this.#graduation)
      await startLocalBrokers(this.#local)
      return false
    }
    const addresses = addressesOf(this.#graduation)
    this.#report.say(`${named('broker', ids)} stopped`)
    this.#report.say(`\nThis cluster now runs on ${addresses}.`)
    this.#report.say(
      'Running clients have switched over. Configure this address before you restart them.',
    )
    if (hasRegistry) {
      this.#report.say(
        `The schema registry has stopped. To serve its schemas: jackdaw schemas serve --bootstrap-server ${addresses}`,
      )
    }
    return true
  }

  /**
   * Unregisters the remote nodes. Resolves with false while they still run, because they need the
   * controller for a controlled shutdown.
   */
  async #finishMoveBack({ brokers }: ClusterState): Promise<boolean> {
    const { host, home } = this.#local
    const running = brokers.filter((id) => !this.#targetBrokers.includes(id))
    if (running.length > 0) {
      if (!this.#hasAskedToStop)
        this.#report.say(
          `Nothing is left on ${named('node', running)}. Stop ${running.length === 1 ? 'it' : 'them'} now.`,
        )
      this.#hasAskedToStop = true
      this.#report.reporter.progress(`waiting for the shutdown of ${named('node', running)}`)
      await this.#pause()
      return false
    }
    const { nodes } = await describeCluster(this.#cluster, { includeFenced: true })
    const ids = new Set([...nodes, ...this.#graduation.nodes].map(({ id }) => id))
    await this.#unregister([...ids].filter((id) => !this.#targetBrokers.includes(id)))
    await closeListeners(host, home)
    removeGraduation(host, home)
    const addresses = (await startLocalBrokers(this.#local)).map(({ address }) => address).join(',')
    const hadPorts = Object.values(this.#graduation.opened).flat().length > 0
    const closed = hadPorts ? ' The ports for other nodes are closed.' : ''
    this.#report.say(`\nThis cluster now runs on ${addresses}.${closed}`)
    return true
  }

  async #unregister(ids: readonly number[]): Promise<void> {
    for (const id of ids) {
      await unregisterBroker(this.#cluster, id).catch((error) => {
        if (!(error instanceof KafkaError && error.error === 'BROKER_ID_NOT_REGISTERED'))
          throw error
      })
    }
  }

  #save(changes: Partial<Graduation>): void {
    this.#graduation = { ...this.#graduation, ...changes }
    writeGraduation(this.#local.host, this.#local.home, this.#graduation)
  }

  #pause(): Promise<void> {
    return pause(this.#local.host.clock, pollIntervalMs)
  }
}

/** A timeout's own message only has the call's name and timestamps, so this shows its cause. */
export function describeObstacle(error: KafkaError): string {
  if (error.error !== 'REQUEST_TIMED_OUT') return error.message
  const cause = error.cause instanceof KafkaError ? ` (${error.cause.message})` : ''
  return (
    `the cluster is unreachable${cause}. Check that all nodes are running and can reach ` +
    'each other.'
  )
}
