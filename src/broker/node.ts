/**
 * A broker with all its parts: log directories, metadata quorum, replicas, coordinators, listeners.
 * It reaches the machine only through `host`, so that a simulation can run many brokers.
 */

import { assert } from '../base/assert.ts'
import { type Deferred, deferred } from '../base/deferred.ts'
import { ResponseBudget } from '../base/reusable-buffers.ts'
import { isSocketPath } from '../base/socket-path.ts'
import { zeroUuid } from '../base/uuid.ts'
import type { Clock } from '../host/clock.ts'
import type { Random } from '../host/random.ts'
import type { LogManager } from '../log/log-manager.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import { configsOf, type MetadataImage } from '../metadata/image.ts'
import { compressionOf } from '../protocol/batch/compression/codecs.ts'
import type { BrokerConfigs } from '../protocol/configs/effective.ts'
import { keepBeforeConfig } from '../protocol/configs/keep-before.ts'
import { resourceTypes } from '../protocol/configs/resource-types.ts'
import type { KafkaError } from '../protocol/errors.ts'
import { offsetsTopic } from '../protocol/names.ts'
import type { Requester } from '../protocol/principal.ts'
import { authorizeAndHandle } from './authorization/authorize.ts'
import { ClusterAuthorizer } from './authorization/cluster-authorizer.ts'
import type { Broker } from './broker.ts'
import { Checkpoints } from './checkpoints/checkpoints.ts'
import { Rollback } from './checkpoints/rollback.ts'
import { RollbackClients } from './checkpoints/rollback-clients.ts'
import { authorizerSettings } from './configs/authorizer-configs.ts'
import { checkProperties } from './configs/check-properties.ts'
import { ConfigWarnings } from './configs/config-warnings.ts'
import { own, withDefaults } from './configs/jackdaw-configs.ts'
import { bootstrapServers, type QuorumConfig, quorumConfig } from './configs/quorum-configs.ts'
import { readRemoteAccess } from './configs/remote-access.ts'
import type { Settings } from './configs/settings.ts'
import { coordinatorJournal } from './coordinators/journal.ts'
import { DeletionFile } from './expiry/deletion-file.ts'
import { ExpiryGuard } from './expiry/expiry-guard.ts'
import { FaultNotice } from './faults/fault-notice.ts'
import { Faults } from './faults/faults.ts'
import { FaultyNet } from './faults/faulty-net.ts'
import { EarlyFetches } from './fetching/early-fetches.ts'
import { FetchSessions } from './fetching/fetch-sessions.ts'
import { GroupCoordinator } from './groups/group-coordinator.ts'
import { historyFile } from './groups/history-file.ts'
import {
  deletionsPath,
  givenUpPath,
  incidentsPath,
  lastRunPath,
  orderPath,
} from './history-files.ts'
import type { Logger } from './logger.ts'
import type { Loggers } from './loggers.ts'
import { applyAll, applyChanges } from './metadata/apply-changes.ts'
import {
  type AliveBroker,
  brokersWhere,
  type Endpoint,
  type IsAvailable,
  type ListenerChoice,
  endpointOf as registeredEndpoint,
} from './metadata/endpoints.ts'
import type { NewTopic } from './metadata/internal-topics.ts'
import { shareStateTopic, transactionsTopic } from './metadata/internal-topics.ts'
import { TopicCreation } from './metadata/topic-creation.ts'
import { type IsForeign, recognizeForeignBrokers } from './network/foreign-brokers.ts'
import {
  chooseClientListener,
  interBrokerListener,
  routeToBrokers,
  securityForControllers,
} from './network/inter-broker.ts'
import { hostAndPort, unixListener } from './network/listener-addresses.ts'
import { Listeners } from './network/listeners.ts'
import { brokerConnections } from './network/node-connections.ts'
import type { NodeOptions } from './node-options.ts'
import { loadLogs, openStorage, type Storage } from './open-storage.ts'
import { kraftVersions, readFirstVoters } from './quorum/format.ts'
import type { Founding } from './quorum/founding.ts'
import { MetadataQuorum } from './quorum/metadata-quorum.ts'
import { voterEndpoint } from './quorum/node-addresses.ts'
import type { Authorize } from './quorum/options.ts'
import { QuorumPeers } from './quorum/peers.ts'
import { diskFiles } from './quorum/quorum-files.ts'
import { WaitNotice } from './quorum/wait-notice.ts'
import { ClientQuotas } from './quotas/client-quotas.ts'
import { IncidentLog } from './recovery/incident-log.ts'
import { LogEndsFile } from './recovery/last-run.ts'
import { LeaderWatch } from './recovery/leader-watch.ts'
import { MetadataRecovery } from './recovery/metadata-recovery.ts'
import { ReplicaRecovery } from './recovery/replica-recovery.ts'
import { EarlierRollbacks } from './recovery/rollback-epochs.ts'
import { describeRegistration } from './registration.ts'
import { HandOver } from './replication/hand-over.ts'
import { LeaderCatchUp } from './replication/leader-catch-up.ts'
import { Replicas } from './replication/replicas.ts'
import { Replication } from './replication/replication.ts'
import type { ShareLeader } from './share/partitions/share-leader.ts'
import { ShareStates } from './share/state/share-states.ts'
import type { BrokerProcess } from './status-file.ts'
import { ClientTimeline } from './timeline/timeline.ts'
import { ProducerIds, producerIdBlock } from './transactions/producer-ids.ts'
import { TransactionCoordinator } from './transactions/transaction-coordinator.ts'

export class BrokerNode implements Broker {
  readonly id: number
  readonly clusterId: string
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly loggers: Loggers
  readonly settings: Settings
  readonly logs: LogManager
  readonly replicas: Replicas
  readonly incidents: IncidentLog
  readonly recovery: ReplicaRecovery
  readonly leaderCatchUp: LeaderCatchUp
  readonly handOver: HandOver
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly producerIds: ProducerIds
  readonly shareStates: ShareStates
  shareLeader: ShareLeader | null = null
  founding: Founding | null = null
  readonly givenUpFile: Broker['givenUpFile']
  readonly fetchSessions: FetchSessions
  readonly responseBudget = new ResponseBudget()
  readonly pacesBacklogs: boolean
  readonly earlyFetches: EarlyFetches | null
  readonly faults = new Faults()
  readonly timeline: ClientTimeline
  readonly expiry: ExpiryGuard
  readonly deletions: DeletionFile | null
  readonly authorizer: ClusterAuthorizer | null
  readonly quotas: ClientQuotas
  readonly network: FaultyNet
  readonly checkpoints: Checkpoints
  readonly rollback: Rollback
  readonly rollbackClients: RollbackClients
  readonly replication: Replication
  readonly configWarnings: ConfigWarnings
  readonly isForeign: IsForeign
  readonly #isAvailable: IsAvailable = (broker) => !broker.fenced && !this.isForeign(broker)
  readonly #options: NodeOptions
  readonly #metadata: { image: MetadataImage }
  readonly #listeners: Listeners
  readonly #topics: TopicCreation
  readonly #ready: Deferred<void> = deferred()
  readonly #quorumReady: Deferred<void> = deferred()
  readonly #peers: QuorumPeers
  readonly #failure: Deferred<Error> = deferred()
  #quorum: MetadataQuorum | null = null
  #metadataRecovery: MetadataRecovery | null = null
  readonly #faultNotice: FaultNotice
  #leaderWatch: LeaderWatch | null = null
  #waitNotice: WaitNotice | null = null
  #closed = false
  /** Called when `status` has changed by itself. */
  onStatusChange: () => void = () => {}
  #reloads = 0
  #reloadFault: string | null = null

  /**
   * Locks and opens the log directories. Throws a KafkaError if the configuration is invalid or
   * another process has locked a directory.
   */
  static async open(options: NodeOptions): Promise<BrokerNode> {
    const { loggers } = options
    const properties = withDefaults(options.properties)
    for (const warning of checkProperties(properties)) loggers.get('node').warn({}, warning)
    const completed = { ...options, properties }
    return new BrokerNode(completed, await openStorage(completed))
  }

  private constructor(options: NodeOptions, { brokerId, settings, logs, metadata }: Storage) {
    const { loggers, properties, sizedConfigs } = options
    const { clock, random } = options.host
    this.network = new FaultyNet({ ...options.host, brokerId })
    this.#faultNotice = new FaultNotice({
      faults: this.faults,
      network: this.network,
      onChange: () => this.onStatusChange(),
    })
    const host = { ...options.host, net: this.network }
    this.id = brokerId
    this.clusterId = logs.clusterId
    this.clock = clock
    this.timeline = new ClientTimeline(clock)
    this.random = random
    this.logger = loggers.get('network')
    this.loggers = loggers
    this.settings = settings
    this.logs = logs
    const authorizing = authorizerSettings(properties)
    this.authorizer =
      authorizing === null ? null : new ClusterAuthorizer(authorizing, loggers.get('authorizer'))
    this.authorizer?.trustNodes(settings.remote?.principal ?? null)
    this.configWarnings = new ConfigWarnings({ logger: loggers.get('node'), brokerId })
    this.#options = options
    this.#metadata = metadata
    const image = () => metadata.image
    const quorum = () => this.quorum
    this.quotas = new ClientQuotas({ clock, settings, image })
    const replica = (topic: string, partition: number) => this.replicas.ensure(topic, partition)
    const path = own(properties, 'jackdaw.checkpoint.folder')
    const { disk } = host
    this.checkpoints = new Checkpoints({ path, disk, clock, image, quorum, replica })
    const { folder } = this.checkpoints
    this.rollbackClients = new RollbackClients(clock)
    this.rollback = new Rollback({
      folder,
      logs,
      clock,
      logger: loggers.get('replicas'),
      image,
      replica,
    })
    const historyPath = own(properties, 'jackdaw.history.file')
    this.incidents = new IncidentLog({
      disk,
      clock,
      logger: loggers.get('logs'),
      path: incidentsPath(historyPath ?? `${logs.metadataPath}/.jackdaw`),
    })
    this.recovery = new ReplicaRecovery({
      brokerId,
      logs,
      settings,
      image,
      incidents: this.incidents,
      rollbacks: new EarlierRollbacks(disk, logs.metadataPath),
      logEnds: new LogEndsFile(disk, logs, historyPath),
      onLeaderless: () => this.quorum.logsChanged(),
    })
    this.replicas = new Replicas({
      brokerId,
      logs,
      clock,
      logger: loggers.get('replicas'),
      settings,
      image,
      rollback: this.rollback,
      recovery: this.recovery,
      onLeadership: (topic, partition, leaderEpoch) =>
        this.#leadershipChanged(topic, partition, leaderEpoch),
      onEffects: (hosted, effects) => this.replication.perform(hosted, effects),
      onAssigned: (hosted) => this.replication.assigned(hosted),
      onFailure: (cause) => this.#failure.resolve(cause),
    })
    this.leaderCatchUp = new LeaderCatchUp({ replicas: this.replicas, quorum })
    this.#peers = new QuorumPeers({
      host,
      brokerId,
      settings,
      properties,
      addressOf: (id) => this.#quorum?.addresses.of(id) ?? null,
      onGone: (id) => this.#quorum?.peerGone(id),
      security: securityForControllers({ host, properties }, settings),
    })
    this.isForeign = recognizeForeignBrokers(properties)
    const { endpointOf, security } = routeToBrokers(
      { host, properties },
      settings,
      image,
      this.#isAvailable,
    )
    const toBrokers = (purpose: string) =>
      brokerConnections({
        ...{ host, brokerId, purpose, endpointOf, security },
        requestTimeoutMs: settings.get('replica.socket.timeout.ms'),
      })
    this.handOver = new HandOver({ brokerId, clock, image, connections: toBrokers('hand-over') })
    this.replication = new Replication({
      brokerId,
      clock,
      logger: loggers.get('replication'),
      settings,
      image,
      connections: toBrokers('fetcher'),
      quorum,
      logs,
      hosted: () => this.replicas.all(),
      isCreating: () => this.replicas.isCreating,
      beforeTruncation: (log, offset) => this.recovery.beforeTruncation(log, offset),
    })
    const slots = settings.get('max.incremental.fetch.session.cache.slots')
    this.fetchSessions = new FetchSessions({ slots, random, clock })
    this.pacesBacklogs = own(properties, 'jackdaw.backlog.pacing')
    this.earlyFetches = own(properties, 'jackdaw.early.fetch') ? new EarlyFetches(this) : null
    this.producerIds = new ProducerIds(() => producerIdBlock(this.quorum, this.id))
    this.givenUpFile =
      historyPath === null
        ? null
        : { path: givenUpPath(historyPath), disk: host.disk, logger: loggers.get('shares') }
    const files = { disk, logger: loggers.get('logs') }
    this.expiry = new ExpiryGuard({
      ...files,
      clock,
      path: historyPath && lastRunPath(historyPath),
      keepBefore: () => configsOf(image(), 'broker', '').get(keepBeforeConfig),
    })
    this.deletions =
      historyPath === null ? null : new DeletionFile({ ...files, path: deletionsPath(historyPath) })
    this.groups = new GroupCoordinator({
      keeps: this.expiry.keeps,
      journal: coordinatorJournal(this, {
        topic: offsetsTopic,
        baseSequence: 0,
        compression: compressionOf(settings.get('offsets.topic.compression.codec')),
      }),
      clock,
      random,
      logger: loggers.get('groups'),
      settings,
      image,
      hosted: () => this.replicas.all(),
      sharePositions: (limit) => this.shareStates.listPositions(limit),
      endsSessions: own(properties, 'jackdaw.end.sessions'),
      historyFile: historyFile(historyPath, host.disk, loggers.get('groups')),
    })
    this.transactions = new TransactionCoordinator({
      host,
      brokerId,
      logger: loggers.get('transactions'),
      settings,
      image,
      replicas: this.replicas,
      groups: this.groups,
      producerIds: this.producerIds,
      endpointOf,
      security,
    })
    this.shareStates = new ShareStates({
      ...host,
      brokerId,
      logger: loggers.get('shares'),
      settings,
      image,
      replicas: this.replicas,
      endpointOf,
      security,
      ensureTopic: () => this.ensureInternalTopic(shareStateTopic),
    })
    logs.onDirectoryOffline((_, cause) => this.#directoryFailed(cause))
    this.#topics = new TopicCreation({ clock, settings, image, quorum, sizedConfigs })
    this.#listeners = new Listeners({
      ...host,
      broker: this,
      properties,
      ready: this.#ready.promise,
      quorumReady: this.#quorumReady.promise,
    })
  }

  get image(): MetadataImage {
    return this.#metadata.image
  }

  get quorum(): MetadataQuorum {
    assert(this.#quorum !== null, 'requests wait until the quorum is open')
    return this.#quorum
  }

  /** Resolves with the reason when this broker has to stop because of a failure. */
  get failed(): Promise<Error> {
    return this.#failure.promise
  }

  /** The part of the status file that this class knows. */
  status(): Omit<BrokerProcess, 'pid' | 'identity' | 'state' | 'startedAt'> {
    const endpoints = this.#listeners.endpoints()
    const tcp = endpoints.filter(({ name }) => name !== unixListener)
    // In a container, the others may have addresses that only its host can reach.
    const forBrokers = interBrokerListener(this.#options.properties, this.settings)
    const usual = tcp.find(({ name }) => name === forBrokers) ?? tcp[0]
    const controller = this.#listeners
      .endpoints('controller')
      .find(({ host }) => !isSocketPath(host))
    const authorizing = this.authorizer?.settings
    const standing = this.#leaderWatch?.standing
    const waiting = this.#waitNotice?.text
    const faults = this.#faultNotice.active
    const tokenWarnings = this.#listeners.listTokenWarnings()
    const logDirs = this.logs.directoryPlaces().map(({ path }) => path)
    return {
      id: this.id,
      roles: this.settings.get('process.roles'),
      clusterId: this.clusterId,
      socket: endpoints.find(({ name }) => name === unixListener)?.host ?? '',
      address: usual === undefined ? '' : hostAndPort(usual),
      addresses: Object.fromEntries(tcp.map((each) => [each.name, hostAndPort(each)])),
      authenticating: this.#listeners.authenticating(),
      ...(tokenWarnings.length > 0 && { tokenWarnings }),
      ...(controller && { controllerAddress: hostAndPort(controller) }),
      remote: { reloads: this.#reloads, fault: this.#reloadFault ?? this.#listeners.remoteFault() },
      ...(authorizing && {
        authorizer: { ...authorizing, superUsers: [...authorizing.superUsers] },
      }),
      ...(this.#quorum && { voters: this.#quorum.voterIds }),
      ...(standing && { standing }),
      ...(waiting && { waiting }),
      ...(faults && { faults }),
      dataDirectory: logDirs[0] ?? '',
      logDirs,
    }
  }

  /** Joins the quorum, registers the broker and opens its replicas. Then clients are served. */
  async start(): Promise<void> {
    const { loggers } = this.#options
    const { incidents, id } = this
    const recovery = this.#beginRecovery()
    this.#metadataRecovery = recovery
    const hasMetadata =
      recovery.isTakingOver || (await recovery.withLog((log) => log.logEndOffset > 0n))
    await this.#listeners.bind({ hasMetadata })
    if (recovery.isTakingOver) {
      const endpoints = this.#listeners.endpoints('controller').map((at) => voterEndpoint(id, at))
      await recovery.takeOver({ id, endpoints, kraftVersion: kraftVersions }, this.clock)
    }
    const founding = hasMetadata ? null : await this.#beginFounding()
    this.#waitNotice = new WaitNotice({
      clock: this.clock,
      logger: loggers.get('quorum'),
      nodeId: id,
      settings: this.settings,
      hasLeader: () => this.#quorum?.hasMetLeader ?? false,
      getReason: () => founding?.reason ?? '',
      onChange: () => this.onStatusChange(),
    })
    const fresh = await founding?.decide()
    const quorum = await recovery.withLog((log) => this.#openQuorum(log, recovery, fresh))
    this.#quorum = quorum
    this.#metadata.image = quorum.image
    this.settings.refresh()
    this.authorizer?.follow(quorum)
    this.founding = null
    founding?.release()
    this.#quorumReady.resolve()
    await loadLogs(this)
    await quorum.join(() => {
      this.settings.refresh()
      this.recovery.inspect()
      applyAll(this, this.image)
      this.expiry.start({ isRestart: hasMetadata || incidents.all().length > 0 })
      this.logs.startMaintenance({
        keeps: this.expiry.keeps,
        onDeleted: (deletion) => this.deletions?.append(deletion),
      })
      void this.#updateListeners()
      quorum.onCommitted((delta) => {
        applyChanges(this, this.image, delta)
        for (const id of delta.brokers) {
          // A broker that is cut off never answers, and later requests would wait behind these.
          if (this.image.brokers.get(id)?.fenced) this.shareStates.connections.drop(id)
        }
        if (delta.snapshot || delta.configs.has(resourceTypes.broker)) quorum.configsChanged()
        if (delta.snapshot || delta.configs.has(resourceTypes.broker)) void this.#updateListeners()
        else if (delta.clientQuotas) void this.#listeners.limitsChanged()
      })
    })
    this.#waitNotice.close()
    await this.#listeners.open()
    // Before this point the metadata may lack topics that exist.
    this.replicas.putStraysAside()
    this.replication.start()
    this.incidents.save()
    this.#ready.resolve()
    loggers.get('node').info({ endpoints: this.#listeners.endpoints() }, 'ready')
  }

  /** Null if the settings or the directory say who the voters are. */
  async #beginFounding(): Promise<Founding | null> {
    const { host, properties } = this.#options
    const { settings, clock, clusterId, id: nodeId } = this
    if (!quorumConfig(properties, settings, { nodeId, endpoints: [] }).mayFound) return null
    if (readFirstVoters(host.disk, this.logs.metadataLog().directory).length > 0) return null
    const { Founding } = await import('./quorum/founding.ts')
    this.founding = new Founding({
      ...{ clock, nodeId, clusterId, net: host.net, names: await host.loadNames?.() },
      security: securityForControllers({ host, properties }, settings),
      servers: bootstrapServers(settings),
      listeners: this.#listeners.controllerPorts(),
      isStandalone: own(properties, 'jackdaw.standalone'),
      listenMs: settings.get('controller.quorum.fetch.timeout.ms'),
      isClosed: () => this.#closed,
    })
    this.#quorumReady.resolve()
    return this.founding
  }

  #beginRecovery(): MetadataRecovery {
    const { host, properties } = this.#options
    const { logs, incidents, settings, clock, clusterId, id: nodeId } = this
    const { bootstrapIds, isLocal } = quorumConfig(properties, settings, { nodeId, endpoints: [] })
    const ids = bootstrapIds.filter((id) => id !== nodeId)
    const historyPath = own(properties, 'jackdaw.history.file')
    // Bootstrap servers have negative IDs, and one of them may be this node.
    const count = ids.filter((id) => id >= 0).length || ids.length - 1
    let isAwaiting = false
    const awaitLeader = async () => {
      const timeoutMs = settings.get('initial.broker.registration.timeout.ms')
      const search = { clock, clusterId, ids, timeoutMs, peers: this.#peers }
      const { awaitLeader } = await import('./recovery/await-leader.ts')
      isAwaiting = true
      this.#leaderWatch?.begin()
      const isFound = await awaitLeader({ ...search, isClosed: () => this.#closed })
      isAwaiting = false
      return isFound
    }
    const recovery = new MetadataRecovery({
      disk: host.disk,
      logs,
      incidents,
      orderPath: historyPath === null ? undefined : orderPath(historyPath),
      others: ids.length === 0 ? undefined : { count, isLocal, awaitLeader },
    })
    // Only the brokers of one home can be told to go on without a majority.
    if (!isLocal || !ids.some((id) => id >= 0)) return recovery
    this.#leaderWatch = new LeaderWatch({
      clock,
      hasLeader: () => this.#quorum?.hasLiveLeader ?? !isAwaiting,
      describe: () => recovery.describeStanding(),
      onChange: () => this.onStatusChange(),
      onFailure: (cause) => this.#failure.resolve(cause),
    })
    return recovery
  }

  #openQuorum(
    log: PartitionLog,
    recovery: MetadataRecovery,
    fresh?: QuorumConfig['fresh'],
  ): Promise<MetadataQuorum> {
    const { host, loggers, properties } = this.#options
    const root = this.logs.metadataPath
    // A failure takes the log directory offline. Otherwise the stop would mark it as clean.
    const { handleDiskError: failed } = log.store.context
    const controllerEndpoints = this.#listeners.endpoints('controller')
    return MetadataQuorum.open({
      clock: host.clock,
      random: host.random,
      logger: loggers.get('quorum'),
      log: recovery.watch(log),
      recovery,
      files: diskFiles(host.disk, log.directory, failed),
      rootFiles: diskFiles(host.disk, root, failed),
      nodeId: this.id,
      clusterId: this.clusterId,
      settings: () => this.settings.broker,
      directoryId: this.logs.directoryPlaces().find(({ path }) => path === root)?.id ?? zeroUuid,
      fileNames: {
        ignoresCase: () => this.logs.ignoresCase(),
        isReserved: (name) => host.disk.isReservedName?.(name) ?? false,
      },
      migratingIds: () => this.settings.remote?.localIds ?? [],
      ...quorumConfig(properties, this.settings, {
        nodeId: this.id,
        endpoints: controllerEndpoints,
      }),
      ...(fresh && { fresh }),
      peers: this.#peers,
      isPaused: host.isPaused,
      onLeaderChange: () => this.#leaderWatch?.begin(),
      onVotersChange: () => this.onStatusChange(),
      registration: describeRegistration(this, this.#listeners),
      authorize: this.#authorize(),
      isRollbackWanted: (rollbackId) => this.rollbackClients.isWaiting(rollbackId),
      onFailure: (cause) => this.#failure.resolve(cause),
    })
  }

  /** The controller decides what a client may do, also if another broker forwards the request. */
  #authorize(): Authorize | undefined {
    const { authorizer, settings } = this
    if (authorizer === null) return undefined
    return async (client, { api, request, image }, submit) => {
      const access = authorizer.accessOf(client)
      const asked = { request, access, apiVersion: client.apiVersion, image, settings }
      return authorizeAndHandle(api, { ...asked, isFromQuorum: false }, submit)
    }
  }

  /** Answers current requests, flushes the logs and marks the clean stop. */
  async close(): Promise<void> {
    this.#closed = true
    this.#leaderWatch?.close()
    this.#faultNotice.close()
    this.#waitNotice?.close()
    // Connections that are cut could not be closed.
    this.network.clear()
    // Leave the cluster first, so that clients find the new leaders when their connection closes.
    await this.#quorum?.leave()
    await this.#listeners.close()
    this.replication.close()
    this.handOver.close()
    this.replicas.close()
    this.shareLeader?.clear()
    await this.shareStates.close()
    await this.transactions.close()
    await this.groups.close()
    await this.#quorum?.close()
    this.#metadataRecovery?.noteShutdown()
    this.#peers.close()
    const brokerEpoch = this.#quorum?.brokerEpoch ?? -1n
    const isUnused = this.#quorum?.hasMetLeader !== true
    this.expiry.close()
    await this.logs.close({ brokerEpoch, isUnused })
    this.recovery.noteShutdown(brokerEpoch)
    this.deletions?.close()
    this.incidents.save()
    this.incidents.close()
  }

  /** Opens new listeners before their endpoints are registered. */
  async #updateListeners(): Promise<void> {
    try {
      if (await this.#listeners.reconfigure()) await this.quorum.updateRegistration()
    } catch (error) {
      this.logger.error({ error }, 'cannot register the new listeners')
    }
  }

  /**
   * Reads `jackdaw.remote.file` again, opens and closes listeners as it says, and registers them.
   * `status` tells the outcome.
   */
  async reloadRemoteAccess(): Promise<void> {
    const { host, properties } = this.#options
    const { settings, logger } = this
    try {
      const remote = readRemoteAccess(host.disk, properties)
      // A terminal that closes sends the same signal.
      if (remote !== null || settings.remote !== null || this.#reloadFault !== null) {
        settings.remote = remote
        await this.#listeners.reconfigure()
        this.authorizer?.trustNodes(remote?.principal ?? null)
        await this.quorum.updateController()
        await this.quorum.updateRegistration()
        logger.info({ listeners: remote?.listeners ?? [] }, 'listeners for other machines')
      }
      this.#reloadFault = null
    } catch (error) {
      logger.error({ error }, 'cannot change the listeners for other machines')
      this.#reloadFault = (error as Error).message
    }
    this.#reloads++
  }

  endpointOf(brokerId: number, listener: string): Endpoint | null {
    return registeredEndpoint(this.image, brokerId, this.#listenerFor(listener), this.#isAvailable)
  }

  aliveBrokers(listener: string): AliveBroker[] {
    return brokersWhere(this.image, this.#listenerFor(listener), this.#isAvailable)
  }

  fencedBrokers(listener: string): AliveBroker[] {
    return brokersWhere(
      this.image,
      this.#listenerFor(listener),
      (broker) => !this.#isAvailable(broker),
    )
  }

  #listenerFor(listener: string): ListenerChoice {
    return chooseClientListener(listener, this.#options.properties, this.settings)
  }

  ensureInternalTopic(name: string): Promise<void> {
    return this.#topics.ensureInternal(name)
  }

  autoCreateTopics(names: readonly string[], client: Requester): Promise<void> {
    return this.#topics.autoCreate(names, client)
  }

  startTopicCreation(topic: NewTopic, client: Requester, backOffMs: number): string | null {
    return this.#topics.start(topic, client, backOffMs)
  }

  listenersFault(configs: BrokerConfigs): Promise<string | null> {
    return this.#listeners.configsFault(configs)
  }

  /** A broker cannot run without its metadata log, or with every log directory offline. */
  #directoryFailed(cause: KafkaError): void {
    const { logs } = this
    const hasMetadata = logs
      .directoryPlaces()
      .some(({ path, online }) => online && path === logs.metadataPath)
    if (!hasMetadata) this.#failure.resolve(cause)
    // Requests that wait for an offline partition must fail.
    for (const hosted of this.replicas.all()) hosted.notify()
  }

  #leadershipChanged(topic: string, partition: number, leaderEpoch: number | null): void {
    this.handOver.leadershipChanged({ topic, partition }, leaderEpoch !== null)
    const coordinator = this.#coordinatorOn(topic)
    if (leaderEpoch === null) coordinator?.unload(partition)
    else coordinator?.load(partition, leaderEpoch)
  }

  #coordinatorOn(topic: string) {
    switch (topic) {
      case offsetsTopic:
        return this.groups
      case transactionsTopic:
        return this.transactions
      case shareStateTopic:
        return this.shareStates
      default:
        return null
    }
  }
}
