/** Takes the steps of a move until it is complete, or until the user has to agree. */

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
import { plannedRegistryUrl } from '../../cluster/registry.ts'
import { closeListeners, keptCertificate, listenersOf } from '../../cluster/remote-listeners.ts'
import { startBrokers, withHome } from '../../cluster/start.ts'
import { votersWanted } from '../../cluster/voters.ts'
import { pause } from '../../host/clock.ts'
import { tlsNet } from '../../host/tls.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { metadataVersion } from '../../protocol/features.ts'
import { isCoordinatorTopic, type Move } from '../replicas.ts'
import { duplicatesWarning, named, startText } from './messages.ts'
import { assertOverridesKept } from './preflight.ts'
import type { Report } from './report.ts'
import { awaitLeaders, handOver, lookAt, measure, reassign, throttle } from './requests.ts'
import { Safeguards } from './safeguards.ts'
import { type Staying, stayingNodes } from './staying.ts'
import { type ClusterState, nextStep, type Step, type TargetState } from './steps.ts'

const lookAgainMs = 200
const measureEveryMs = 1000
/**
 * Clients know the new brokers only from the old ones. So these stay for this long after the last
 * change of a leader. franz-go asks for metadata at most every 5 s.
 */
const followMs = 6000
/** A call that takes longer is reported, and repeated. */
const callTimeoutMs = 15_000
/** A step that was taken twice, or a node that has just changed. The next look shows which. */
const passing: readonly ErrorName[] = ['DUPLICATE_VOTER', 'VOTER_NOT_FOUND', 'BROKER_NOT_AVAILABLE']

export function startHome({ host, home }: LocalCluster): Promise<BrokerProcess[]> {
  const all = brokerIds(host, home)
  return startBrokers(host, home, { all, ids: all })
}

/** Connects as a node does, because only the listener between brokers reaches all of them. */
export function connectAsNode(
  { host, home }: LocalCluster,
  { nodes, interBrokerListener, hasTls }: Graduation,
  brokers: readonly BrokerProcess[],
): Cluster {
  const listeners = [
    ...brokers.map((each) => listenerNamed(listenersOf(each), interBrokerListener)),
    ...nodes.map(({ forBrokers }) => forBrokers),
  ]
  const bootstrap = listeners.flatMap((each) => (each ? { host: each.host, port: each.port } : []))
  const kept = hasTls ? keptCertificate(host, home) : null
  const net =
    kept === null
      ? systemHost.net
      : tlsNet({
          authorities: [kept.authority],
          identity: { chain: kept.certificate, key: kept.key },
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
  #note: Graduation
  /** The topics that this process has throttled. Null: no throttle is left from any process. */
  #throttled: Set<string> | null = new Set()
  #measuredAtMs = Number.NEGATIVE_INFINITY
  /** Since when the brokers of the goal lead all partitions, as far as this process has seen. */
  #ledSinceMs: number | null = null
  #hasExplained = false
  #hasAskedToStop = false

  /** `running`: the brokers of the home. */
  constructor(
    local: LocalCluster,
    report: Report,
    note: Graduation,
    running: readonly BrokerProcess[],
  ) {
    this.#local = local
    this.#report = report
    this.#note = note
    this.#staying = stayingNodes(note, running)
    this.#cluster = connectAsNode(local, note, running)
    this.#safeguards = new Safeguards(local, this.#cluster, {
      note,
      report,
      staying: this.#brokers,
    })
  }

  /** Resolves with false if the user has not agreed to the last step. */
  async run({ yes }: { yes: boolean }): Promise<boolean> {
    try {
      for (;;) {
        try {
          const seen = await this.#look()
          const step = nextStep(seen, this.#goal)
          if (step.kind !== 'copy' && step.kind !== 'join') await this.#endThrottle(seen)
          const mayBeLost = this.#clientsMayBeLost(step, seen)
          if (!(await this.#safeguards.allow(step, seen))) await this.#pause()
          else if (step.kind === 'ask') {
            if (!(await this.#ask(yes))) return false
          } else if (step.kind === 'leave' && mayBeLost) {
            this.#report.reporter.progress('waiting for clients to switch over')
            await this.#pause()
          } else if (step.kind === 'leave') {
            const isAway = this.#note.target === 'away'
            if (await (isAway ? this.#leaveHome() : this.#comeHome(seen))) return true
          } else await this.#take(step, seen)
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error
          if (error.fate === 'final' && !passing.includes(error.error)) throw error
          this.#ledSinceMs = null
          this.#report.obstacle(`${obstacleOf(error)}; retrying`)
          await this.#pause()
        }
      }
    } finally {
      this.#report.reporter.progress(null)
      this.#cluster.close()
    }
  }

  #clientsMayBeLost({ kind }: Step, { brokers }: ClusterState): boolean {
    const now = this.#local.host.clock.monotonic()
    if (['join', 'offline', 'copy', 'lead'].includes(kind)) this.#ledSinceMs = null
    else this.#ledSinceMs ??= now
    const hasOld = brokers.some((id) => !this.#brokers.includes(id))
    return hasOld && now - (this.#ledSinceMs ?? now) < followMs
  }

  get #brokers(): readonly number[] {
    return this.#staying.brokers
  }

  get #goal(): TargetState {
    const { controllers } = this.#staying
    const { target, phase } = this.#note
    const voterCount = target === 'away' ? controllers.length : votersWanted(controllers.length)
    return { brokers: this.#brokers, controllers, voterCount, isAgreed: phase === 'agreed' }
  }

  get #destination(): string {
    return named(this.#note.target === 'away' ? 'node' : 'broker', this.#brokers)
  }

  #look(): Promise<ClusterState> {
    return lookAt(this.#cluster, this.#note.clusterId, (topics) => this.#copiesOf(topics))
  }

  /** Notes the replication factor of a topic before the move changes it. */
  #copiesOf(topics: readonly TopicDescription[]): number[] {
    const keyOf = ({ topicId, name }: TopicDescription) => topicId ?? name
    const added = topics
      .filter((topic) => !Object.hasOwn(this.#note.copies, keyOf(topic)))
      .map((topic) => [keyOf(topic), topic.partitions[0]?.replicas.length ?? 1])
    if (added.length > 0)
      this.#write({ copies: { ...this.#note.copies, ...Object.fromEntries(added) } })
    const { copies, replicationFactor, isTurnedBack } = this.#note
    return topics.map((topic) => {
      const least = Math.max(
        replicationFactor ?? 1,
        isCoordinatorTopic(topic.name) ? internalCopies : 1,
      )
      const wanted = Math.max(copies[keyOf(topic)]!, isTurnedBack ? 1 : least)
      return Math.min(wanted, this.#brokers.length)
    })
  }

  async #take(step: Step, seen: ClusterState): Promise<void> {
    const cluster = this.#cluster
    const report = this.#report
    switch (step.kind) {
      case 'join':
        await this.#explainJoin(step.ids)
        return this.#pause()
      case 'offline': {
        const { topic, partition, replicas } = step.partition
        const down = replicas.filter((id) => !seen.brokers.includes(id))
        const start = down.length === 0 ? '' : `: start ${named('node', down)} again`
        report.obstacle(`${topic}-${partition} has no leader${start}`)
        return this.#pause()
      }
      case 'copy':
        report.say(`copying the partitions to ${this.#destination}`)
        await this.#showCopied(seen, step.left)
        await this.#beginThrottle(seen)
        await reassign(cluster, step.moves)
        return this.#pause()
      case 'lead':
        if (
          this.#note.target === 'home' &&
          step.moves.some((move) => this.#isLedAway(move, seen))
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

  #isLedAway({ topic, partition }: Move, { partitions }: ClusterState): boolean {
    const found = partitions.find((seen) => seen.topic === topic && seen.partition === partition)
    return !this.#brokers.includes(found!.leader!)
  }

  async #explainJoin(ids: readonly number[]): Promise<void> {
    if (this.#note.target === 'home') {
      return this.#report.obstacle(`waiting for ${named('broker', ids)}: "jackdaw start"`)
    }
    if (this.#hasExplained)
      return this.#report.reporter.progress(`waiting for ${named('node', ids)}`)
    const { features } = await describeFeatures(this.#cluster)
    const level = features.find(({ name }) => name === 'metadata.version')?.level ?? 0
    const release = metadataVersion(level)?.name.split('-')[0] ?? '4.0'
    this.#report.say(startText(this.#note, { ids, release }))
    this.#report.say(`waiting for ${named('node', ids)}; Ctrl-C is safe at any time`)
    this.#hasExplained = true
  }

  /** Throws if the disks have no room for what is left. */
  async #showCopied(seen: ClusterState, left: number): Promise<void> {
    const now = this.#local.host.clock.monotonic()
    if (now - this.#measuredAtMs < measureEveryMs) return
    const { copiedBytes, totalBytes, usableBytes } = await measure(
      this.#cluster,
      seen,
      this.#brokers,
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
    if (this.#note.throttle === null) return
    this.#throttled ??= new Set()
    const known = this.#throttled
    const topics = new Set(partitions.map(({ topic }) => topic).filter((each) => !known.has(each)))
    if (topics.size > 0) await throttle(this.#cluster, topics, this.#note.throttle)
    for (const topic of topics) known.add(topic)
  }

  async #endThrottle({ partitions }: ClusterState): Promise<void> {
    if (this.#note.throttle === null || this.#throttled === null) return
    await throttle(this.#cluster, new Set(partitions.map(({ topic }) => topic)), null)
    this.#throttled = null
  }

  async #ask(yes: boolean): Promise<boolean> {
    const { host, home } = this.#local
    const old =
      this.#note.target === 'away'
        ? named('broker', brokerIds(host, home))
        : named(
            'node',
            this.#note.nodes.map(({ id }) => id),
          )
    this.#report.say(
      `all partitions are led by ${this.#destination}, and still have their replicas on ${old}`,
    )
    const question = `Remove ${old} from the cluster and delete the records stored there?`
    if (yes || (await this.#report.reporter.confirm(question))) {
      this.#write({ phase: 'agreed' })
      return true
    }
    this.#report.say(
      `Nothing is final yet. Run "jackdaw graduate --yes" to remove ${old}, or "jackdaw ` +
        'graduate --back" to roll back.',
    )
    return false
  }

  /** Stops the brokers of the home. False if they have got a new partition at the last moment. */
  async #leaveHome(): Promise<boolean> {
    const { host, home } = this.#local
    const ids = brokerIds(host, home)
    const hasRegistry = plannedRegistryUrl(host, home) !== null
    // With the lock, no tool starts the brokers again.
    const hasLeft = await withHome(host, home, async () => {
      await stopBrokers(host, home, ids)
      if (nextStep(await this.#look(), this.#goal).kind !== 'leave') return false
      await this.#unregister(ids)
      await closeListeners(host, home)
      this.#write({ phase: 'gone', copies: {}, throttle: null, replicationFactor: null })
      return true
    })
    if (!hasLeft) {
      assertOverridesKept(this.#local, this.#note)
      await startHome(this.#local)
      return false
    }
    const addresses = addressesOf(this.#note)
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

  /** The other nodes need the controller for an orderly stop. False while they still run. */
  async #comeHome({ brokers }: ClusterState): Promise<boolean> {
    const { host, home } = this.#local
    const running = brokers.filter((id) => !this.#brokers.includes(id))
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
    const ids = new Set([...nodes, ...this.#note.nodes].map(({ id }) => id))
    await this.#unregister([...ids].filter((id) => !this.#brokers.includes(id)))
    await closeListeners(host, home)
    removeGraduation(host, home)
    const addresses = (await startHome(this.#local)).map(({ address }) => address).join(',')
    const hadPorts = Object.values(this.#note.opened).flat().length > 0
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

  #write(changes: Partial<Graduation>): void {
    this.#note = { ...this.#note, ...changes }
    writeGraduation(this.#local.host, this.#local.home, this.#note)
  }

  #pause(): Promise<void> {
    return pause(this.#local.host.clock, lookAgainMs)
  }
}

/** The message of a timeout has only the name of the call and times. Its cause says more. */
export function obstacleOf(error: KafkaError): string {
  if (error.error !== 'REQUEST_TIMED_OUT') return error.message
  const cause = error.cause instanceof KafkaError ? ` (${error.cause.message})` : ''
  return (
    `the cluster is unreachable${cause}. Check that all nodes are running and can reach ` +
    'each other.'
  )
}
