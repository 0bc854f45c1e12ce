/**
 * The files of a local cluster. One folder holds everything that must last. Sockets and process ids
 * are in folders of mode 0700, which may be elsewhere: the path of a unix socket must be short, and
 * the XDG specification asks for it.
 *
 *   <root>/broker-1.properties     the broker's configuration; written once, then the user's
 *   <root>/data/1/                 its log directory
 *   <root>/logs/broker-1.log       its log messages; the older ones are in broker-1.log.1
 *   <root>/history/1.jsonl         the timeline of the groups that it coordinated
 *   <root>/history/2.addition      what is left of adding broker 2, until that has finished
 *   <root>/history/1.protection    the overrides that protected it at its last start, without secrets
 *   <root>/history/service         exists while the cluster belongs to a service
 *   <root>/security/               certificates and passwords, which only the owner can read
 *   <root>/checkpoints/1/          what `jackdaw rollback` brings back
 *   <root>/applied.json            which topics `jackdaw apply` made
 *   <root>/graduation/             how far `jackdaw graduate` is, and the listeners that it opened
 *   <run>/1.json, 1.quorum         its status while it runs, and the socket for its peers
 *   <run>/1.overrides              its overrides, which only the owner can read
 *   <run>/1.supervisor             the process that restarts it after a crash, if any
 *   <run>/start.sock               the socket of `jackdaw start --foreground`, while it runs
 *   <run>/registry                 the process that holds the port of the schema registry
 *   <run>/registry-token           the secret with which the owner's tools use the registry
 *   <run>/registry-ids             the highest ids that it has given out
 *   <sockets>/1.sock               the socket for clients; the status file has its path
 */

import { createHash } from 'node:crypto'
import { tmpdir } from 'node:os'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { overridesPath } from '../broker/configs/overrides-file.ts'
import { listHistoryFiles } from '../broker/history-files.ts'
import { ownerTokenPath } from '../broker/registry-holder.ts'
import { discardMarkerPath, pauseMarkerPath } from '../broker/status-file.ts'
import { lockFileName } from '../host/lock-mark.ts'
import { makeTemporaryFolder } from '../host/private-folder.ts'
import { socketLockPath } from '../host/socket-files.ts'
import { listingPath } from '../host/unix-sockets.ts'
import { updateLockPath } from '../host/update-file.ts'
import {
  canExist,
  entryHomeFolder,
  findUserFolder,
  namesIn,
  sharedTemporaryFolder,
  socketPathBytesMax,
  userId,
} from '../host/user.ts'

export interface Home {
  readonly root: string
  /**
   * The same folder in every session, so that every process finds the status files of this home.
   */
  readonly run: string
  readonly sockets: string
  /** The ports of all homes of this user. This folder is outside of the homes. */
  readonly ports: string
  /** Where a new cluster starts to look for a free port: JACKDAW_FIRST_PORT, or Kafka's default. */
  readonly firstPort: number
}

export interface Environment {
  readonly [name: string]: string | undefined
}

const longestSocketName = '/9999.quorum'

export const kafkaPort = 9092
export const temporaryPrefix = 'jackdaw-'

/** `--home`, or JACKDAW_HOME, or the user's data directory. */
export function findHome(given: string | undefined, env: Environment): Home {
  const named = given ?? blankIsNone(env.JACKDAW_HOME)
  const root = named === undefined ? ownRoot(env) : resolve(named)
  const run = fits(join(root, 'run')) ? join(root, 'run') : shortFolder(root)
  const runtime = blankIsNone(env.XDG_RUNTIME_DIR)
  // The session's folder has room for one cluster, which is the default home.
  const sockets =
    root === usualRoot() && runtime !== undefined && isAbsolute(runtime)
      ? join(runtime, 'jackdaw')
      : run
  return {
    root,
    run,
    sockets: fits(sockets) ? sockets : run,
    ports: join(stateFolder(env), 'ports'),
    firstPort: Number(blankIsNone(env.JACKDAW_FIRST_PORT) ?? kafkaPort),
  }
}

/**
 * The home of a cluster that leaves nothing behind: everything is in one new folder, and the system
 * chooses the ports.
 */
export function temporaryHome(): Home {
  const bytesMax = socketPathBytesMax - Buffer.byteLength(`/run${longestSocketName}`)
  const root = makeTemporaryFolder(temporaryPrefix, bytesMax)
  const run = join(root, 'run')
  return { root, run, sockets: run, ports: join(root, 'ports'), firstPort: 0 }
}

export const socketPath = (home: Home, id: number): string => join(home.sockets, `${id}.sock`)
/** The socket of the quorum's own listener. {id} stands for the id of a node. */
export const quorumSocketPattern = (home: Home): string => join(home.run, '{id}.quorum')
export const statusFilePath = (home: Home, id: number): string => join(home.run, `${id}.json`)
export const supervisorPath = (home: Home, id: number): string => join(home.run, `${id}.supervisor`)
export const foregroundSocketPath = (home: Home): string => join(home.run, 'start.sock')
export const registryPath = (home: Home): string => join(home.run, 'registry')
export const registryIdsPath = (home: Home): string => join(home.run, 'registry-ids')
export const registryJournalPath = (idsPath: string): string => `${idsPath}.schemas`
/** The properties file and others may hold passwords, so no other user may read them. */
export const ownerOnly = 0o600
export const propertiesPath = (home: Pick<Home, 'root'>, id: number): string =>
  join(home.root, `broker-${id}.properties`)
/** The ID in the name of a properties file. Null for other names, such as `broker-01.properties`. */
export function parseBrokerFileName(name: string): number | null {
  const digits = /^broker-(0|[1-9]\d*)\.properties$/.exec(name)?.[1]
  return digits === undefined ? null : Number(digits)
}
/** {id} stands for the id of a broker. */
export const propertiesPattern = (home: Home): string => join(home.root, 'broker-{id}.properties')
export const dataRoot = (home: Pick<Home, 'root'>): string => join(home.root, 'data')
export const dataPath = (home: Pick<Home, 'root'>, id: number): string =>
  join(dataRoot(home), String(id))
export const logPath = (home: Home, id: number): string =>
  join(home.root, 'logs', `broker-${id}.log`)
export const olderLogPath = (home: Home, id: number): string => `${logPath(home, id)}.1`
/** Outside of the data directory, whose format is Kafka's. */
export const historyPath = (home: Home, id: number): string =>
  join(home.root, 'history', `${id}.jsonl`)

/** Exists while the quorum may lack voters: during a removal, or after a resize with absent brokers. */
export const missingVotersPath = (home: Home): string =>
  join(home.root, 'history', 'missing-voters')

export const servicePath = (home: Home): string => join(home.root, 'history', 'service')

export const additionPath = (home: Home, id: number): string =>
  join(home.root, 'history', `${id}.addition`)

export const protectionPath = (home: Home, id: number): string =>
  join(home.root, 'history', `${id}.protection`)

export const securityPath = (home: Pick<Home, 'root'>, name: string): string =>
  join(home.root, 'security', name)
/** The certificate that clients have to trust. */
export const authorityPath = (home: Pick<Home, 'root'>): string =>
  securityPath(home, 'authority.pem')
export const authorityKeyPath = (home: Home): string => securityPath(home, 'authority.key')
export const certificatePath = (home: Home, id: number): string =>
  securityPath(home, `broker-${id}.pem`)
export const passwordsPath = (home: Pick<Home, 'root'>): string => securityPath(home, 'users.json')
/** Begins the name of a home's certificate authority. */
export const authorityPrefix = 'Jackdaw on '

/** Outside of the data directory, too: Apache Kafka accepts only partitions there. */
export const checkpointPath = (home: Home, id: number): string =>
  join(home.root, 'checkpoints', String(id))

/** The offsets that reverts have removed on a broker. They outlast the checkpoint. */
export const revertedPath = (home: Home, id: number): string =>
  `${checkpointPath(home, id)}.reverted`

export const madeTopicsPath = (home: Pick<Home, 'root'>): string => join(home.root, 'applied.json')

export const graduationPath = (home: Pick<Home, 'root'>, name = ''): string =>
  join(home.root, 'graduation', name)
/** The listeners of a broker for nodes outside of the home. */
export const remoteAccessPath = (home: Home, id: number): string =>
  graduationPath(home, `listeners-${id}.properties`)
export const graduationNotePath = (home: Home): string => graduationPath(home, 'note.json')
export const nodeCertificatePath = (home: Home): string => graduationPath(home, 'certificate.json')

export const listGraduationFiles = (home: Home, ids: readonly number[]): string[] => [
  graduationNotePath(home),
  nodeCertificatePath(home),
  ...ids.map((id) => remoteAccessPath(home, id)),
]

const listLockedFiles = (home: Home): string[] => [passwordsPath(home), madeTopicsPath(home)]

/**
 * Every file of a home with these brokers, except for its properties files, log directories and
 * checkpoints. `jackdaw reset` deletes only what is listed here.
 */
export function listHomeFiles(home: Home, ids: readonly number[]): string[] {
  const listSocketFiles = (path: string) => [path, socketLockPath(path), listingPath(path)]
  const listBrokerFiles = (id: number) => [
    ...[logPath, olderLogPath, additionPath, revertedPath, certificatePath].map((findPath) =>
      findPath(home, id),
    ),
    ...listHistoryFiles(historyPath(home, id)),
    protectionPath(home, id),
    ...[overridesPath, pauseMarkerPath, discardMarkerPath].map((findPath) =>
      findPath(statusFilePath(home, id)),
    ),
    statusFilePath(home, id),
    supervisorPath(home, id),
    // A session without XDG_RUNTIME_DIR has put the socket into `run`.
    ...[home.sockets, home.run].flatMap((sockets) =>
      listSocketFiles(socketPath({ ...home, sockets }, id)),
    ),
    ...listSocketFiles(quorumSocketPattern(home).replace(/\{id\}(?=\.quorum$)/, `${id}`)),
  ]
  const locks = [...listLockedFiles(home).map(updateLockPath), graduationPath(home)]
  return [
    ...listGraduationFiles(home, ids),
    ...[missingVotersPath(home), servicePath(home), authorityPath(home), authorityKeyPath(home)],
    ...[registryPath(home), ownerTokenPath(registryPath(home))],
    ...[registryIdsPath(home), registryJournalPath(registryIdsPath(home))],
    ...listSocketFiles(foregroundSocketPath(home)),
    ...listLockedFiles(home),
    ...locks.map((directory) => join(directory, lockFileName)),
    ...ids.flatMap(listBrokerFiles),
  ]
}

/** The directories that Jackdaw creates for a home, innermost first. */
export const listHomeDirectories = (home: Home): string[] => [
  ...listLockedFiles(home).map(updateLockPath),
  dataRoot(home),
  ...[logPath, historyPath, checkpointPath].map((findPath) => dirname(findPath(home, 0))),
  ...[securityPath(home, ''), graduationPath(home), home.run],
]

const fits = (folder: string): boolean =>
  Buffer.byteLength(folder + longestSocketName) <= socketPathBytesMax

/** Every process finds the same folder for the same home, and no two homes share one. */
function shortFolder(root: string): string {
  const hash = createHash('sha256').update(root).digest('hex').slice(0, 16)
  const name = `jackdaw-${userId()}-${hash}`
  const shared = join(sharedTemporaryFolder(), name)
  // Earlier releases used TMPDIR. One of their brokers may still run there.
  const earlier = join(tmpdir(), name)
  const hasStatusFile = (folder: string) => namesIn(folder).some((each) => each.endsWith('.json'))
  return !hasStatusFile(shared) && hasStatusFile(earlier) ? earlier : shared
}

/**
 * Takes the home folder from the user's entry, not from HOME. Sessions with different environments
 * must not share the session's folder.
 */
function usualRoot(): string | null {
  const folder = entryHomeFolder()
  return folder === null ? null : join(folder, '.local', 'share', 'jackdaw')
}

/** A container's user may have no home folder, or one that only root can write. */
function ownRoot(env: Environment): string {
  const root = findUserFolder('data', env, temporaryRoot)
  return canExist(root) ? root : temporaryRoot()
}

/** Others can guess this name, so the folder is used only if it belongs to this user. */
export const temporaryRoot = (): string => join(sharedTemporaryFolder(), `jackdaw-${userId()}`)

/** The folder for the user's own settings, outside of all homes: `$XDG_CONFIG_HOME/jackdaw`. */
export const configFolder = (env: Environment): string =>
  findUserFolder('config', env, temporaryRoot)

/** For what Jackdaw remembers by itself, outside of all homes: `$XDG_STATE_HOME/jackdaw`. */
export const stateFolder = (env: Environment): string => findUserFolder('state', env, temporaryRoot)

const blankIsNone = (text: string | undefined): string | undefined =>
  text === undefined || text === '' ? undefined : text
