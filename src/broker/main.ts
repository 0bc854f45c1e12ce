/** The broker's process: its arguments, properties file, signals and status file. */

import { join, resolve, sep } from 'node:path'
import { findBoot } from '../host/boot.ts'
import { type Cancel, systemClock } from '../host/clock.ts'
import { type Disk, systemDisk } from '../host/disk.ts'
import { findRealPath } from '../host/files.ts'
import { retryWhenFull } from '../host/full-disk.ts'
import { endWithOwner } from '../host/lifeline.ts'
import { readText } from '../host/lock-mark.ts'
import { ownAddresses } from '../host/machine-facts.ts'
import { systemNet } from '../host/net.ts'
import { chooseLogFilesMax } from '../host/open-files.ts'
import { canPollProcesses, receiveSignals, systemProcesses } from '../host/processes.ts'
import { systemRandom } from '../host/random.ts'
import { standardOutput, watchTerminal } from '../host/stdio.ts'
import { nameUnknownError } from '../host/system-errors.ts'
import { allowThreads } from '../host/threads.ts'
import { withoutSyncs, withoutSyncsWhile } from '../host/unsynced-disk.ts'
import { syncsAtOnce } from '../log/flushing/flush-rounds.ts'
import { scramCredentials } from '../metadata/scram.ts'
import type { Properties } from '../protocol/configs/effective.ts'
import { readBuild } from './build.ts'
import { completeRecord, readArguments } from './configs/arguments.ts'
import { own } from './configs/jackdaw-configs.ts'
import type { OverridesRecord } from './configs/overrides-file.ts'
import { lookUpVariables, textOf } from './configs/properties-file.ts'
import { withRotation } from './log-rotation.ts'
import { fileLogger, type Logger, type LogOutput } from './logger.ts'
import { Loggers } from './loggers.ts'
import { redirectsToSecured } from './network/inter-broker.ts'
import { BrokerNode } from './node.ts'
import type { Names, NodeOptions } from './node-options.ts'
import { PeerProcesses } from './peer-processes.ts'
import { formatNewNode, type NewNode, type NewQuorum } from './quorum/format.ts'
import { BootFile, lastWritesNote } from './recovery/boot-file.ts'
import type { RegistryPort } from './registry-port.ts'
import { type BrokerProcess, discardMarkerPath, pauseMarkerPath } from './status-file.ts'
import { Tenancy } from './tenancy.ts'

async function loadNames(): Promise<Names> {
  const { lookUpAddresses } = await import('../host/names.ts')
  return { lookUp: lookUpAddresses, ownAddresses }
}

const host = { clock: systemClock, random: systemRandom, net: systemNet, loadNames }

const statusRetryMs = 1000

export interface RunningBroker
  extends Pick<BrokerProcess, 'id' | 'roles' | 'addresses' | 'authenticating' | 'authorizer'> {
  readonly hasAdvertisedListeners: boolean
  /** Whether a client of its socket goes on to a listener that requires TLS or SASL. */
  readonly isSocketRedirected: boolean
  /** The users with a SCRAM password, once for each mechanism. */
  readonly scramUsers: readonly { readonly name: string; readonly mechanism: number }[]
}

/** Called when the broker answers its clients. */
export type OnRunning = (broker: RunningBroker) => void

/** What an attached broker reads from its standard input. */
export interface AttachedStart {
  readonly args: readonly string[]
  /** Set in a new temporary home, where the broker formats its own directory before starting. */
  readonly format?: { readonly node: NewNode; readonly quorum: NewQuorum } | undefined
}

export interface RunOptions extends Pick<AttachedStart, 'format'> {
  readonly onRunning?: OnRunning | undefined
  /** Whether the broker ends with the process that started it. */
  readonly isAttached?: boolean
  /** Resolves when that process asks for a clean stop. It doesn't count as a signal. */
  readonly stopRequest?: Promise<void>
  /** The directory that is deleted when that process ends. */
  readonly temporaryHome?: string | undefined
  /** The overrides of a home's broker, instead of `--overrides-file`. */
  readonly record?: OverridesRecord | undefined
  /** Gets the lines of the log instead of standard output. */
  readonly log?: LogOutput | undefined
}

/** Runs a broker until a signal or a failure ends it. Returns the exit code. */
export async function run(args: readonly string[], options: RunOptions = {}): Promise<number> {
  allowThreads(syncsAtOnce)
  try {
    if (options.format !== undefined) {
      const { node, quorum } = options.format
      formatNewNode({ disk: withoutSyncs(systemDisk), clock: systemClock }, node, quorum)
    }
    const { given, loginFile, ...ofHome } = readArguments(args, options.record)
    const { properties, path } = await withLogins(await lookUpVariables(given, process.env), {
      inherited: loginFile,
      isAdded: ofHome.record?.atFirstStart !== undefined,
    })
    const record = ofHome.record && completeRecord(ofHome.record, path)
    const nodeId = Number(properties.get('node.id') ?? properties.get('broker.id') ?? 1)
    const logFile = own(properties, 'jackdaw.log.file')
    const rotated = logFile === null ? undefined : withRotation(standardOutput, systemDisk, logFile)
    const output = fileLogger({ nodeId, clock: systemClock, output: options.log ?? rotated })
    const loggers = new Loggers(output, own(properties, 'jackdaw.log.level'))
    return await serve(properties, loggers, { ...options, ...ofHome, record })
  } catch (error) {
    reportFailure(error as Error)
    if (args.includes('--debug')) process.stderr.write(`${(error as Error).stack}\n`)
    return 1
  }
}

/** "jackdaw start" finds this line in the log and prints it. */
function reportFailure(error: Error): void {
  process.stderr.write(`jackdaw broker: ${nameUnknownError(error.message, error)}\n`)
}

async function serve(
  properties: Properties,
  loggers: Loggers,
  {
    onRunning,
    stopRequest,
    record,
    sizedConfigs,
    ...options
  }: RunOptions & Pick<NodeOptions, 'sizedConfigs'>,
): Promise<number> {
  const logger = loggers.get('node')
  const signalled = signal(stopRequest)
  await receiveSignals()
  const statusFile = own(properties, 'jackdaw.card.file')
  const startedAt = systemClock.now()
  const build = readBuild(systemDisk)
  const { temporaryHome, ...starter } = tieToStarter({ ...options, record })
  const isPaused = statusFile === null ? undefined : pausedPeers(statusFile)
  const isTemporary = temporaryHome !== undefined && storesOnlyIn(temporaryHome, properties)
  let freeSpace = () => false
  let isDiscarded = false
  const tenancy = new Tenancy({
    disk: isTemporary
      ? withoutSyncs(systemDisk)
      : retryWhenFull(
          withoutSyncsWhile(systemDisk, () => isDiscarded),
          () => freeSpace(),
        ),
    statusFile,
    record,
    home: own(properties, 'jackdaw.registry.home'),
    logger,
    onRestore: () => registry?.restoreFile(),
    onEvicted(error) {
      reportFailure(error)
      process.exit(1)
    },
  })
  let registry: RegistryPort | null = null
  const { disk } = tenancy
  const node = await BrokerNode.open({
    host: { ...host, disk, isPaused },
    loggers,
    properties,
    sizedConfigs,
    logFilesMax: chooseLogFilesMax(),
    keepsReserve: !isTemporary,
  })
  freeSpace = () => node.logs.freeSpace()
  const directories = tenancy.begin(node.logs.metadataPath)
  const identity = systemProcesses.identity(process.pid)
  let state: BrokerProcess['state'] = 'starting'
  const writeStatus = (next: BrokerProcess['state']) => {
    state = next
    if (statusFile === null) return
    const ofProcess = { pid: process.pid, identity, state, startedAt, build, file: statusFile }
    const executable = process.execPath
    const containerRegistryPort = record
      ? undefined
      : (own(properties, 'jackdaw.registry.port') ?? undefined)
    tenancy.writeStatus({
      ...node.status(),
      ...ofProcess,
      ...starter,
      directories,
      executable,
      containerRegistryPort,
    })
  }
  let cancelRetry: Cancel | null = null
  const stopRetrying = () => {
    cancelRetry?.()
    cancelRetry = null
  }
  // On a full disk, an outdated status is better than a crash, which would leave the logs unflushed.
  const updateStatus = (next: BrokerProcess['state']) => {
    const isRetry = cancelRetry !== null
    stopRetrying()
    try {
      writeStatus(next)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
      if (!isRetry) logger.warn({ error }, 'cannot update the status file')
      cancelRetry = systemClock.schedule(statusRetryMs, () => updateStatus(state))
    }
  }
  writeStatus('starting')
  node.onStatusChange = () => updateStatus(state)
  const bootFile = isTemporary ? null : checkBootFile(node, { disk, properties, logger })
  if (!isTemporary) await rememberDirectories(disk, properties)
  // Before it has a leader, a broker has no open port, and between two attempts no connection.
  const mayEnd = systemClock.schedule(Number.POSITIVE_INFINITY, () => {}, { keepAlive: true })
  try {
    // A signal or a failure, such as unreadable metadata, may end the broker before it has started.
    const ended = Promise.race([signalled, node.failed])
    const first = await Promise.race([node.start().then(() => null), ended])
    if (first === null) {
      bootFile?.noteServing(findBoot())
      // The registry is a client of the socket, and has no certificate or password.
      const isRedirected = redirectsToSecured(properties, node.settings)
      if (!isRedirected) registry = await holdRegistryPort(properties, logger)
      let reloading = Promise.resolve()
      process.on('SIGHUP', () => {
        reloading = reloading.then(async () => {
          if (state === 'running') await node.reloadRemoteAccess()
          if (state === 'running') updateStatus(state)
        })
      })
      // For scripts/load.cjs. Once the status says so, a temporary broker may be killed.
      ;(process as NodeJS.EventEmitter).emit('brokerRunning')
      writeStatus('running')
      onRunning?.({
        ...node.status(),
        hasAdvertisedListeners: node.settings.get('advertised.listeners') !== null,
        isSocketRedirected: isRedirected,
        scramUsers: scramCredentials(node.image),
      })
    }
    const reason = first ?? (await ended)
    logger.info({ reason: String(reason) }, 'stopping')
    isDiscarded = isAboutToBeDeleted(properties, startedAt)
    updateStatus('stopping')
    // Before the node: the registry leaves its group.
    await registry?.close()
    await node.close()
    if (reason instanceof Error) throw reason
    bootFile?.noteCleanStop()
    return 0
  } finally {
    mayEnd()
    stopRetrying()
    tenancy.end()
  }
}

/** A temporary cluster's broker ends with the cluster's owner, whoever has started it. */
function tieToStarter({
  isAttached,
  temporaryHome,
  record,
}: RunOptions): Pick<BrokerProcess, 'starter'> & Pick<RunOptions, 'temporaryHome'> {
  const { temporary } = record ?? {}
  if (temporaryHome === undefined && temporary && endWithOwner(temporary.owner, temporary.home)) {
    return { starter: temporary.owner, temporaryHome: temporary.home }
  }
  if (!isAttached) return {}
  return {
    starter: { pid: process.ppid, identity: systemProcesses.identity(process.ppid) },
    temporaryHome,
  }
}

/** Warns if the machine has crashed under the broker. */
function checkBootFile(
  { logs }: BrokerNode,
  { disk, properties, logger }: { disk: Disk; properties: Properties; logger: Logger },
): BootFile {
  const historyPath = own(properties, 'jackdaw.history.file') ?? `${logs.metadataPath}/.jackdaw`
  const file = new BootFile(disk, historyPath)
  if (file.findCrash(findBoot(), { hasCleanMarks: logs.previousBrokerEpoch !== null }))
    logger.warn({}, `the machine has restarted without a clean stop, so ${lastWritesNote}`)
  return file
}

/** An override can put the data of a temporary cluster in a directory that outlives it. */
function storesOnlyIn(
  home: string,
  properties: Properties,
  locate: (path: string) => string = resolve,
): boolean {
  const directories = listDirectories(properties)
  const isInside = (directory: string) => locate(directory).startsWith(resolve(home) + sep)
  return directories.length > 0 && directories.every(isInside)
}

const listDirectories = (properties: Properties): string[] =>
  ['log.dirs', 'log.dir', 'metadata.log.dir']
    .flatMap((name) => properties.get(name)?.split(',') ?? [])
    .map((directory) => directory.trim())

async function rememberDirectories(disk: Disk, properties: Properties): Promise<void> {
  const historyPath = own(properties, 'jackdaw.history.file')
  const home = own(properties, 'jackdaw.registry.home')
  if (historyPath === null || home === null || storesOnlyIn(join(home, 'data'), properties)) return
  const { noteOutsideDirectories } = await import('./outside-directories.ts')
  const used = listDirectories(properties).flatMap((path) => (path === '' ? [] : resolve(path)))
  noteOutsideDirectories(disk, historyPath, used)
}

/** `jackdaw reset` leaves the data that an override or a link has put elsewhere. */
function isAboutToBeDeleted(properties: Properties, startedAt: number): boolean {
  const statusFile = own(properties, 'jackdaw.card.file')
  const home = own(properties, 'jackdaw.registry.home')
  if (statusFile === null || home === null) return false
  if (readText(discardMarkerPath(statusFile)) !== String(startedAt)) return false
  return storesOnlyIn(join(findRealPath(home), 'data'), properties, findRealPath)
}

/** Null if this broker belongs to no local cluster, or to one without a registry. */
async function holdRegistryPort(
  properties: Properties,
  logger: Logger,
): Promise<RegistryPort | null> {
  const port = own(properties, 'jackdaw.registry.port')
  const file = own(properties, 'jackdaw.registry.file')
  const program = own(properties, 'jackdaw.registry.program')
  const home = own(properties, 'jackdaw.registry.home')
  if (port === null || file === null || program === null || home === null) return null
  const { RegistryPort } = await import('./registry-port.ts')
  return RegistryPort.open({
    ...{ clock: systemClock, disk: systemDisk, processes: systemProcesses, logger },
    random: systemRandom,
    host: own(properties, 'jackdaw.registry.host'),
    ...{ port, file, program: [program, 'serve-schemas', '--home', home] },
    isFirst: own(properties, 'jackdaw.peers')[0] === properties.get('node.id'),
  })
}

function pausedPeers(statusFile: string): (nodeId: number) => boolean {
  const usesMarkers = !canPollProcesses()
  if (usesMarkers) process.on('SIGCONT', () => systemDisk.remove(pauseMarkerPath(statusFile)))
  const processes = systemProcesses
  const peers = new PeerProcesses({ disk: systemDisk, processes, statusFile, usesMarkers })
  return (nodeId) => peers.isPaused(nodeId)
}

/** Resolves with the first signal, which asks for a clean stop. A second one ends the process. */
function signal(stopRequest?: Promise<void>): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    void stopRequest?.then(() => resolve('SIGTERM'))
    for (const name of ['SIGINT', 'SIGTERM'] as const) {
      process.once(name, () => {
        process.once(name, () => process.exit(name === 'SIGINT' ? 130 : 143))
        resolve(name)
      })
    }
    // SIGHUP also requests a reload, so it only stops a broker whose terminal is really gone.
    const hasLostTerminal = watchTerminal()
    process.on('SIGHUP', () => hasLostTerminal() && resolve('SIGHUP'))
  })
}

/**
 * Takes the first JAAS file that has logins for this broker, because a script's `KAFKA_OPTS` may be
 * meant for its clients. An added broker prefers that of the broker that it copies.
 */
async function withLogins(
  given: Properties,
  { inherited, isAdded }: { inherited: string | undefined; isAdded: boolean },
): Promise<{ properties: Properties; path?: string }> {
  const options = process.env.KAFKA_OPTS ?? ''
  const named = options.includes('login.config')
    ? (await import('../security/jaas.ts')).loginFileIn(options)
    : null
  let fallback = given
  for (const path of isAdded ? [inherited, named] : [named, inherited]) {
    if (!path) continue
    const { withLoginFile } = await import('./security/login-file.ts')
    const properties = withLoginFile(given, { path, read: () => textOf(path, 'KAFKA_OPTS') })
    const isLogin = (name: string) => name.endsWith('.sasl.jaas.config') && !given.has(name)
    if ([...properties.keys()].some(isLogin)) return { properties, path: resolve(path) }
    fallback = properties
  }
  return { properties: fallback }
}
