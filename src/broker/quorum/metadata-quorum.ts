/**
 * The metadata quorum as the rest of the broker sees it: the committed metadata, and requests to
 * the active controller. This node runs raft over `__cluster_metadata-0`, and the controller while
 * it leads.
 */
import type { MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { MetadataRecord } from '../../metadata/records.ts'
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { describeQuorum } from '../../protocol/apis/describe-quorum.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Requester } from '../../protocol/principal.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../protocol/schema.ts'
import { hasLostMajority } from '../../raft/elect.ts'
import type { RaftRequest, RaftResponse } from '../../raft/messages.ts'
import { currentVoters, votersBelow } from '../../raft/voter-history.ts'
import { isVoter } from '../../raft/voters.ts'
import { unixListener } from '../network/listener-addresses.ts'
import { bootstrapQuorum } from './bootstrap-quorum.ts'
import { BrokerLifecycle, isShutdownPending } from './broker-lifecycle.ts'
import { ChangeNotifier } from './change-notifier.ts'
import { CommittedMetadata } from './committed-metadata.ts'
import { ControllerRegistration } from './controller-registration.ts'
import { ControllerRequests } from './controller-requests.ts'
import { ControllerRunner, idleIntervalMs } from './controller-runner.ts'
import { type ForwardedRequest, forwardRequest } from './forward-request.ts'
import { NodeAddresses } from './node-addresses.ts'
import type { QuorumOptions } from './options.ts'
import { OwnVoterUpdater } from './own-voter-updater.ts'
import { PausedPeers } from './paused-peers.ts'
import { PeerWatch } from './peer-watch.ts'
import { noPeers, type Peers } from './peers.ts'
import { metadataTopic, sendToPeer } from './raft-client.ts'
import { raftNode } from './raft-node.ts'
import { RaftRunner } from './raft-runner.ts'
import { recover, votersOf } from './recovery.ts'
import { RegistrationDeadline } from './registration-deadline.ts'

const forwardTimeoutMs = 30_000
/** The active controller waits at most so long for the controlled shutdown of others. */
const othersShutdownMs = 1000

export class MetadataQuorum {
  readonly #options: QuorumOptions
  readonly #raft: RaftRunner
  readonly #metadata: CommittedMetadata
  readonly #registrationDeadline: RegistrationDeadline
  readonly #lifecycle: BrokerLifecycle
  readonly #controllerRegistration: ControllerRegistration
  readonly #getBootstrapRecords: () => readonly MetadataRecord[]
  readonly #peers: Peers
  /** Notifies of changes of the metadata, the leader, and the processes of other brokers. */
  readonly #changes: ChangeNotifier
  readonly #peerWatch: PeerWatch
  /** Null: the machine does not tell which processes are suspended. */
  readonly #pausedPeers: PausedPeers | null
  readonly #requests: ControllerRequests
  readonly #ownVoterUpdater: OwnVoterUpdater
  readonly addresses: NodeAddresses
  /** Null while this node is not the active controller. */
  #controller: ControllerRunner | null = null
  #leaderId = -1
  /** Like `#leaderId`, but it keeps its value during an election. */
  #lastLeaderId = -1
  #leaderEpoch = 0
  /** This node takes no further part, because its disk has failed. */
  #hasFailed = false
  #hasCaughtUp = false
  #hasCommitted = false
  #reportedVoters = ''

  /**
   * Resolves when this node takes part. If it is the only voter, it then is the active controller.
   */
  static async open(options: QuorumOptions): Promise<MetadataQuorum> {
    const quorum = new MetadataQuorum(options)
    quorum.#raft.handle({ kind: 'started' })
    const { voters, key, isRejoining } = quorum.#raft.node
    const isOnlyVoter = voters.length === 1 && isVoter(voters, key) && !isRejoining
    if (isOnlyVoter) await quorum.#changes.until(() => quorum.isActive)
    return quorum
  }

  private constructor(options: QuorumOptions) {
    this.#options = options
    const { log, files, clock, random, logger, nodeId, clusterId, settings } = options
    const requestTimeoutMs = () => this.#requestTimeoutMs()
    this.#peers = options.peers ?? noPeers
    this.#changes = new ChangeNotifier(clock)
    const { own, getRecords, configured } = bootstrapQuorum(options)
    this.#getBootstrapRecords = getRecords
    this.addresses = new NodeAddresses(() => this.#raft.node, options.listenerName)
    const recovered = recover(log, files, configured)
    this.#metadata = new CommittedMetadata({ clock, log, files, settings }, recovered)
    const { image } = this.#metadata
    this.#peerWatch = new PeerWatch({ nodeId, peers: this.#peers, image, clock })
    const { isPaused } = options
    this.#pausedPeers =
      isPaused === undefined
        ? null
        : new PausedPeers({
            clock,
            isPaused,
            ids: () => [...image.brokers.keys()].filter((id) => id !== nodeId),
            onPaused: (id) => this.#peerPaused(id),
            onResumed: (id) => this.#peerResumed(id),
          })
    this.#raft = new RaftRunner({
      node: raftNode(recovered, {
        nodeId,
        directoryId: own.directoryId,
        bootstrap: (options.bootstrapIds ?? []).filter((id) => id !== nodeId),
        configs: settings(),
        files,
        random,
        recovery: options.recovery,
      }),
      log,
      files,
      clock,
      logger,
      send: (to, request) =>
        this.#registrationDeadline.noteErrorOf(
          sendToPeer(this.#peers, {
            to,
            clusterId,
            request,
            endpoints: own.endpoints,
            learnAddress: (id, address) => this.addresses.learn(id, address),
            timeoutMs: requestTimeoutMs(),
          }),
        ),
      onLeader: (leaderId, epoch) => this.#leaderChanged(leaderId, epoch),
      onHighWatermark: (offset) => this.#commit(offset),
      onSnapshot: (id) => votersOf(this.#metadata.replace(id), id, configured),
      onLostCommits: (offset) => {
        const cause = `the controller lacks the committed metadata from offset ${offset} on, because other voters have lost files`
        const advice = options.recovery?.noteLostCommits(cause)
        return new KafkaError('KAFKA_STORAGE_ERROR', advice ? `${cause}. ${advice}` : cause)
      },
      onFailure: (cause) => {
        this.#hasFailed = true
        // Its requests would wait for ever, and so would a stop of this node.
        this.#closeController()
        options.onFailure(cause)
      },
    })
    this.#requests = new ControllerRequests({
      clock,
      logger,
      nodeId,
      isRollbackWanted: options.isRollbackWanted,
      raft: this.#raft,
      peers: this.#peers,
      clusterId,
      image: this.image,
      requestTimeoutMs,
      addresses: this.addresses,
      own,
    })
    this.#ownVoterUpdater = new OwnVoterUpdater({
      clock,
      logger,
      clusterId,
      node: this.#raft.node,
      own,
      joins: options.isController === true && settings().get('controller.quorum.auto.join.enable'),
      replaces: options.isLocal === true,
      recovery: options.recovery,
      intervalMs: () => settings().get('controller.quorum.fetch.timeout.ms'),
      callController: this.forward,
    })
    this.#registrationDeadline = new RegistrationDeadline(options, this.forward)
    this.#lifecycle = new BrokerLifecycle({
      brokerId: nodeId,
      clusterId,
      registration: options.registration,
      clock,
      logger,
      image: this.image,
      heartbeatIntervalMs: () => settings().get('broker.heartbeat.interval.ms'),
      callController: this.forward,
      onRefused: (error) => this.#registrationDeadline.noteError(error),
      hasLostMajority: () => this.#hasLostMajority(),
      caughtUp: (offset) => this.#changes.until(() => this.image.offset > offset),
    })
    this.#controllerRegistration = new ControllerRegistration({
      ...options,
      image: this.image,
      callController: this.forward,
    })
    this.#metadata.onChange(({ brokers, features, snapshot }) => {
      if (features || snapshot) {
        this.#controllerRegistration.featuresChanged()
        this.#lifecycle.featuresChanged()
      }
      if (brokers.size === 0) return
      this.#lifecycle.brokersChanged()
      this.#peerWatch.update(this.#controller)
    })
  }

  get clusterId(): string {
    return this.#options.clusterId
  }

  /** The committed metadata. Always the same object, changed in place. */
  get image(): MetadataImage {
    return this.#metadata.image
  }

  /** −1: this node knows no leader. */
  get leaderId(): number {
    return this.#leaderId
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch
  }

  get voterIds(): number[] {
    return this.#raft.node.voters.map(({ id }) => id)
  }

  /** The level of kraft.version in this node's log, committed or not. 0 for static voters. */
  get kraftVersion(): number {
    return currentVoters(this.#raft.node).kraftVersion
  }

  /** A migration can be undone without its new nodes until the first of them becomes a voter. */
  #findAnchors(): readonly number[] {
    const ids = this.#options.migratingIds?.() ?? []
    return this.#raft.node.voters.every(({ id }) => ids.includes(id)) ? ids : []
  }

  /** Whether this node is the active controller. */
  get isActive(): boolean {
    return this.#controller !== null
  }

  /** False if no leader has been in touch since the start, so this node can't be registered. */
  get hasMetLeader(): boolean {
    return this.#hasCommitted || this.hasLiveLeader || this.brokerEpoch >= 0n
  }

  /** Whether this node leads, or its leader has answered. */
  get hasLiveLeader(): boolean {
    const { role, following } = this.#raft.node
    return role === 'leader' || following?.answered === true
  }

  /** Whether this is a local cluster, and another node leads and has answered. */
  get followsLocalLeader(): boolean {
    return this.#options.isLocal === true && this.#raft.node.following?.answered === true
  }

  /** The epoch of this broker's registration. */
  get brokerEpoch(): bigint {
    return this.#lifecycle.epoch
  }

  /**
   * Whether the image has had everything that the active controller had committed, at least once
   * since this node started. Until then, what the image lacks may exist.
   */
  get hasCaughtUp(): boolean {
    if (this.#hasCaughtUp) return true
    const { following, highWatermark } = this.#raft.node
    const isFollowing = following?.hasCaughtUp === true && this.image.offset >= highWatermark
    this.#hasCaughtUp = this.isActive || isFollowing
    return this.#hasCaughtUp
  }

  onCommitted(listener: (delta: MetadataDelta) => void): () => void {
    return this.#metadata.onChange(listener)
  }

  /**
   * Registers this controller and broker. Calls `onCaughtUp` when the image is up to date, and
   * resolves when the broker is unfenced.
   */
  async join(onCaughtUp: () => void = () => {}): Promise<void> {
    const { isController, isBroker = true } = this.#options
    const { voters, key } = this.#raft.node
    await this.#registrationDeadline.run(async (callController) => {
      if (isController ?? isVoter(voters, key)) {
        await this.#controllerRegistration.register(callController)
      }
      if (isBroker) await this.#lifecycle.register(callController)
    })
    const caughtUp = () => {
      this.#hasCaughtUp = true
      // The others have committed this registration without a rejoining node. So their leader is
      // the current one, and has everything that the node may have acknowledged before.
      this.#options.recovery?.complete()
      if (this.#raft.node.isRejoining) this.#raft.handle({ kind: 'rejoined' })
      if (this.#options.recovery?.isFormerVoter) this.#ownVoterUpdater.endpointsChanged()
      onCaughtUp()
    }
    if (isBroker) return this.#lifecycle.join(caughtUp)
    const isRegistered = () =>
      !this.#raft.node.isRejoining || this.#controllerRegistration.isApplied
    await this.until(() => this.hasCaughtUp && isRegistered())
    caughtUp()
  }

  /** Registers the broker again, with its current endpoints. */
  updateRegistration(): Promise<void> {
    return this.#lifecycle.register()
  }

  /** Called when the broker has applied a change of its dynamic configurations. */
  configsChanged(): void {
    this.#lifecycle.configsChanged()
  }

  /** Called when one of this broker's partitions has lost its leader. */
  logsChanged(): void {
    this.#lifecycle.logsChanged()
  }

  /** Gives the quorum the current endpoints of this node's controller. */
  async updateController(): Promise<void> {
    if (this.#options.isController !== true) return
    const updater = this.#ownVoterUpdater
    updater.endpointsChanged()
    await this.#changes.until(() => !updater.isOutdated, forwardTimeoutMs)
    if (updater.isOutdated) {
      throw new KafkaError('REQUEST_TIMED_OUT', 'the metadata quorum has no reachable leader')
    }
    await this.#controllerRegistration.register()
  }

  /**
   * Handles the request on this node and resolves when the changes are committed. Rejects with
   * NOT_CONTROLLER if this node is not the active controller. `client` is null for a request of the
   * cluster's own nodes.
   */
  submit<A extends AnyApi>(
    api: A,
    request: RequestOf<A>,
    client: Requester | null = null,
  ): Promise<ResponseOf<A>> {
    const controller = this.#controller
    if (controller === null) return Promise.reject(new KafkaError('NOT_CONTROLLER'))
    const submit = (allowed: RequestOf<A>) =>
      this.#requests.submit(controller, api, allowed, client)
    const { authorize } = this.#options
    if (authorize === undefined || client === null || client.isOwner) return submit(request)
    return authorize(client, { api, request, image: controller.image }, submit)
  }

  /**
   * Sends the request to the active controller, on whatever node it is. Retries if there is none.
   */
  forward = <A extends AnyApi>(
    api: A,
    request: RequestOf<A>,
    timeoutMs = forwardTimeoutMs,
  ): Promise<ResponseOf<A>> => this.#forward({ api, request, timeoutMs, client: null })

  /** Like `forward`, for a request of a client. The controller learns who the client is. */
  forwardFrom<A extends AnyApi>(
    client: Requester,
    api: A,
    request: RequestOf<A>,
    signal?: AbortSignal,
  ): Promise<ResponseOf<A>> {
    return this.#forward({ api, request, timeoutMs: forwardTimeoutMs, client, signal })
  }

  async #forward<A extends AnyApi>(forwarded: ForwardedRequest<A>): Promise<ResponseOf<A>> {
    const { api, request, client } = forwarded
    const { clock, nodeId } = this.#options
    const leaderId = () => this.#leaderId
    const submit = () => (this.isActive ? this.submit(api, request, client) : null)
    const forwarding = {
      nodeId,
      clock,
      peers: this.#peers,
      changes: this.#changes,
      leaderId,
      submit,
    }
    return forwardRequest(forwarding, forwarded)
  }

  /** Handles a raft request of another node. */
  request(request: RaftRequest): Promise<RaftResponse> {
    return this.#raft.request(request)
  }

  /**
   * Called when the process of another node has ended. Its socket shows that before any timeout.
   */
  peerGone(id: number): void {
    this.#peerWatch.noteGone(id)
    this.#raft.handle({ kind: 'peer-disconnected', id })
    this.#peerWatch.update(this.#controller)
    this.#changes.notify()
  }

  /**
   * The process of another node is suspended. It may continue at any time, so the quorum elects as
   * if its timeout were over, and the controller fences the broker until its next heartbeat.
   */
  #peerPaused(id: number): void {
    this.#options.logger.warn({ node: id }, 'another node is suspended')
    this.#peerWatch.notePaused(id)
    // Requests to it would only fail after their timeouts.
    this.#peers.drop?.(id)
    this.#raft.handle({ kind: 'peer-disconnected', id })
    this.#peerWatch.update(this.#controller)
    this.#changes.notify()
  }

  #peerResumed(id: number): void {
    this.#peerWatch.noteResumed(id)
    this.#peerWatch.update(this.#controller)
    this.#changes.notify()
  }

  /** Resolves when the broker has answered, when its process has ended, or after this time. */
  async probe(id: number, withinMs: number): Promise<void> {
    if (this.isGone(id)) return
    let isOver = false
    const end = () => {
      isOver = true
      this.#changes.notify()
    }
    const request = {
      clientSoftwareName: '',
      clientSoftwareVersion: '',
      clusterId: null,
      nodeId: -1,
    }
    const options = { timeoutMs: this.#requestTimeoutMs() }
    this.#peers.call(id, apiVersions, request, options).then(end, (error) => {
      // Without an address, the end of the process would not be noticed either.
      if (error instanceof KafkaError && error.error === 'BROKER_NOT_AVAILABLE') end()
    })
    await this.#changes.until(() => isOver || this.isGone(id), withinMs)
  }

  /**
   * Resolves when this node has all metadata that the active controller has committed by now, or
   * after this time.
   */
  async catchUp(withinMs: number): Promise<void> {
    let committed: bigint | null = null
    const end = (offset: bigint) => {
      committed = offset
      this.#changes.notify()
    }
    const topic = { topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }
    this.forward(describeQuorum, { topics: [topic] }, this.#requestTimeoutMs()).then(
      ({ topics }) => end(topics[0]?.partitions[0]?.highWatermark ?? 0n),
      () => end(0n),
    )
    await this.#changes.until(() => committed !== null && this.image.offset >= committed, withinMs)
  }

  /** Whether the broker's process has ended, although it may not be fenced yet. */
  isGone(id: number): boolean {
    return this.#peerWatch.isGone(id)
  }

  /** The brokers whose process ended within this time. */
  diedWithin(timeMs: number): number[] {
    return this.#peerWatch.diedWithin(timeMs)
  }

  /**
   * Resolves when the condition is true, or after this time. Every change of metadata checks it.
   */
  until(condition: () => boolean, withinMs?: number): Promise<void> {
    return this.#changes.until(condition, withinMs)
  }

  /**
   * Controlled shutdown: hands over the leaderships of this broker, then that of the quorum.
   * Resolves when both are done, or after a time limit.
   */
  async leave(): Promise<void> {
    await this.#lifecycle.leave()
    // If all nodes are stopped at once, the others need this controller for their own shutdown.
    // There may be no majority without it.
    const canDecide = () => this.isActive && !this.#hasLostMajority()
    const isLast = () => !canDecide() || !isShutdownPending(this.image, this.#options)
    await this.#changes.until(isLast, othersShutdownMs)
    await this.#raft.resign()
  }

  #hasLostMajority(): boolean {
    return this.#hasFailed || hasLostMajority(this.#raft.node, (id) => this.isGone(id))
  }

  async close(): Promise<void> {
    await this.leave()
    await this.#options.log.flush()
    this.stop()
  }

  /** Stops at once, without a controlled shutdown. */
  stop(): void {
    this.#pausedPeers?.close()
    this.#lifecycle.stop()
    this.#controllerRegistration.close()
    this.#ownVoterUpdater.close()
    this.#raft.close()
    this.#closeController()
  }

  #requestTimeoutMs(): number {
    return this.#options.settings().get('controller.quorum.request.timeout.ms')
  }

  #leaderChanged(leaderId: number, epoch: number): void {
    const message =
      leaderId < 0 ? 'the metadata quorum has no leader' : 'the metadata quorum has a leader'
    this.#options.logger.info({ leaderId, epoch }, message)
    this.#leaderId = leaderId
    this.#leaderEpoch = epoch
    if (leaderId >= 0 && leaderId !== this.#lastLeaderId) {
      // A leader that is cut off never answers, and a heartbeat's timeout outlasts the session.
      this.#peers.dropForwarded?.(this.#lastLeaderId)
      this.#lastLeaderId = leaderId
    }
    this.#options.onLeaderChange?.()
    if (leaderId !== this.#options.nodeId) this.#closeController()
    this.#changes.notify()
  }

  #closeController(): void {
    this.#controller?.close()
    this.#controller = null
  }

  #commit(offset: bigint): void {
    this.#hasCommitted = true
    const voters = this.voterIds.join()
    if (this.#reportedVoters !== '' && voters !== this.#reportedVoters)
      this.#options.onVotersChange?.()
    this.#reportedVoters = voters
    this.#metadata.advance(offset, (from) => this.#controller?.take(from))
    this.#controller?.committed(offset)
    this.#startController()
    const taken = this.#metadata.takeSnapshot((end) => votersBelow(this.#raft.node, end))
    if (taken !== null) {
      this.#raft.handle({ kind: 'snapshot-taken', ...taken })
      this.#options.log.advanceLogStartOffset(taken.startOffset)
    }
    this.#changes.notify()
  }

  /**
   * Starts the controller when the first record of this leader's epoch is committed. All earlier
   * records are committed then, too, and the image is complete.
   */
  #startController(): void {
    const { node } = this.#raft
    if (this.#controller !== null || node.leading === null) return
    if (this.image.offset <= node.leading.epochStartOffset) return
    const { clock, random, logger, nodeId, clusterId, settings, log } = this.#options
    const { fixed } = settings()
    this.#controller = new ControllerRunner({
      clock,
      random,
      logger,
      settings: {
        nodeId,
        clusterId,
        fixed,
        kraftVersion: () => this.kraftVersion,
        anchorIds: () => this.#findAnchors(),
        fileNames: this.#options.fileNames,
        // Every broker of a local cluster has a unix socket.
        isForeign: ({ endpoints }) =>
          this.#options.isLocal === true && endpoints.every(({ name }) => name !== unixListener),
      },
      committed: this.image,
      epoch: node.epoch,
      idleIntervalMs: idleIntervalMs(settings()),
      append: (batch) => this.#raft.append(batch),
      endOffset: () => log.logEndOffset,
    })
    if (this.image.features.size === 0) this.#controller.bootstrap(this.#getBootstrapRecords())
    if (this.#options.recovery?.mayHaveLost) this.#controller.distrustMetadata()
    this.#peerWatch.update(this.#controller)
  }
}
