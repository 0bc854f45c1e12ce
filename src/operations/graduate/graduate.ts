/** Moves the running local cluster to other nodes, or back from them. */

import { resolve } from 'node:path'
import { plural } from '../../base/format.ts'
import { describeCluster } from '../../client/admin/cluster.ts'
import { brokerIds, ClusterError } from '../../cluster/brokers.ts'
import {
  addressesOf,
  assertNotGone,
  type Graduation,
  readGraduation,
  removeGraduation,
  writeGraduation,
} from '../../cluster/graduation.ts'
import { graduationPath } from '../../cluster/home.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { isLoopback } from '../../cluster/node-access.ts'
import { openListeners } from '../../cluster/remote-listeners.ts'
import { DirectoryLocked } from '../../host/directory-lock.ts'
import { makePrivateFolder } from '../../host/private-folder.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Reporter } from '../reporter.ts'
import { begin, hostFaults, readNodeFile, sampleFile, withPorts } from './begin.ts'
import { openedText } from './messages.ts'
import { connectAsNode, Mover, startLocalBrokers } from './mover.ts'
import { assertHomeFits, assertOverridesKept } from './preflight.ts'
import { Report } from './report.ts'

export interface Migration {
  /** The properties files of the new nodes. */
  readonly to?: readonly string[] | undefined
  readonly from?: boolean | undefined
  readonly back?: boolean | undefined
  readonly host?: string | undefined
  readonly port: number | undefined
  readonly secure?: boolean | undefined
  readonly limits: { readonly throttle?: number; readonly replicationFactor?: number }
  /** Take the last step without asking. */
  readonly yes?: boolean | undefined
}

/**
 * Resolves with `unconfirmed` if the last step still needs the user's confirmation. When
 * `interrupted` resolves, the caller must exit: every step is safe to abandon.
 */
export async function migrate<Interruption>(
  local: LocalCluster,
  migration: Migration,
  { reporter, interrupted }: { reporter: Reporter; interrupted: Promise<Interruption> },
): Promise<'done' | 'unconfirmed' | Interruption> {
  const { host, home } = local
  if (brokerIds(host, home).length === 0) {
    throw new ClusterError(
      `there is no cluster in ${home.root}\nRun "jackdaw start" to create one.`,
    )
  }
  const lock = lockMove(local)
  try {
    return await Promise.race([move(local, new Report(reporter), migration), interrupted])
  } finally {
    lock.release()
    if (readGraduation(host, home) === null) removeGraduation(host, home)
  }
}

function lockMove({ host, home }: LocalCluster) {
  makePrivateFolder(graduationPath(home))
  try {
    return host.disk.lock(graduationPath(home))
  } catch (error) {
    if (!(error instanceof DirectoryLocked)) throw error
    throw new ClusterError(
      `another "jackdaw graduate" is already migrating the cluster in ${home.root}`,
    )
  }
}

async function move(
  local: LocalCluster,
  report: Report,
  options: Migration,
): Promise<'done' | 'unconfirmed'> {
  const { host, home } = local
  const { limits } = options
  const graduation = { ...(await planGraduation(local, report.reporter, options)), ...limits }
  const brokers =
    graduation.target === 'home'
      ? brokerIds(host, home).length
      : graduation.nodes.filter(({ forBrokers }) => forBrokers !== null).length
  if ((limits.replicationFactor ?? 0) > brokers) {
    throw new ClusterError(
      `--replication-factor: the cluster will have ${plural(brokers, 'broker')}`,
    )
  }
  assertOverridesKept(local, graduation)
  writeGraduation(host, home, graduation)
  // A move can do without the nodes that leave, and a broker must be able to give up a port.
  const mayFail = graduation.isTurnedBack
  const unlessNeeded = (error: unknown): never[] => {
    if (!mayFail || !(error instanceof ClusterError)) throw error
    report.obstacle(error.message)
    return []
  }
  await openListeners(host, home, graduation).catch(unlessNeeded)
  const running = await (graduation.target === 'away'
    ? startLocalBrokers(local).catch(unlessNeeded)
    : startLocalBrokers(local))
  const closed = running.find(({ remote }) => remote?.fault)
  if (closed !== undefined && !mayFail) {
    throw new ClusterError(`broker ${closed.id} cannot open a listener: ${closed.remote!.fault}`)
  }
  const opened = graduation.isTurnedBack ? null : openedText(graduation)
  if (opened !== null) report.say(opened)
  const isDone = await new Mover(local, report, graduation, running).run({
    yes: options.yes === true,
  })
  return isDone ? 'done' : 'unconfirmed'
}

/** The note in the home, with what this command line changes. */
async function planGraduation(
  local: LocalCluster,
  reporter: Reporter,
  options: Migration,
): Promise<Graduation> {
  const { host, home } = local
  const { to, from, back, port, secure = false } = options
  const graduation = readGraduation(host, home)
  if (graduation === null) {
    if (to !== undefined) {
      return begin(local, await startLocalBrokers(local), {
        files: to,
        host: options.host,
        port,
        secure,
        reporter,
      })
    }
    const first =
      from || back
        ? 'the cluster is local, and no migration is in progress'
        : 'specify the new nodes'
    throw new ClusterError(`${first}: "jackdaw graduate --to FILE…"\n${sampleFile}`)
  }
  if (!from) assertNotGone(host, home)
  if (secure && !graduation.hasTls) {
    throw new ClusterError(
      '--secure can only be set when a migration starts\nRun "jackdaw graduate --back" first.',
    )
  }
  if (to !== undefined) assertSameFiles(local, graduation, to)
  if (graduation.phase === 'gone') {
    await checkWayHome(local, graduation, reporter)
    const opened = await withAddress(local, graduation, { host: options.host, port })
    return {
      ...graduation,
      opened,
      overrides: {},
      target: 'home',
      phase: 'moving',
      isTurnedBack: false,
    }
  }
  const [opened] = Object.values(graduation.opened).flat()
  if (opened !== undefined && (options.host ?? opened.host) !== opened.host) {
    throw new ClusterError(
      `the migration was started with --host ${opened.host}\nRun "jackdaw graduate --back" first.`,
    )
  }
  if (back && !graduation.isTurnedBack) {
    const target = graduation.target === 'away' ? 'home' : 'away'
    return { ...graduation, target, phase: 'agreed', isTurnedBack: true }
  }
  const target = to ? 'away' : from ? 'home' : graduation.target
  if (target === graduation.target) return graduation
  // --from during a move away turns it back, and --to after that begins it again.
  return { ...graduation, target, phase: 'moving', isTurnedBack: !graduation.isTurnedBack }
}

function assertSameFiles(
  local: LocalCluster,
  { nodes }: Graduation,
  files: readonly string[],
): void {
  const isKnown = (name: string) =>
    nodes.some(
      ({ file, digest }) => file === resolve(name) && digest === readNodeFile(local, name).digest,
    )
  if (files.length === nodes.length && files.every(isKnown)) return
  throw new ClusterError(
    'the migration was started with different files, or they have changed since\n' +
      'Run "jackdaw graduate" to resume it, or "jackdaw graduate --back" to start over.',
  )
}

/** Runs before the local brokers start, because they serve clients as soon as they join. */
async function checkWayHome(
  local: LocalCluster,
  graduation: Graduation,
  reporter: Reporter,
): Promise<void> {
  const cluster = connectAsNode(local, graduation, [])
  try {
    const { clusterId } = await describeCluster(cluster)
    if (clusterId === graduation.clusterId)
      return await assertHomeFits(local, cluster, { graduation, reporter })
    throw new ClusterError(
      `a different cluster (${clusterId}) is now running on ${addressesOf(graduation)}`,
    )
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    throw new ClusterError(
      `the cluster on ${addressesOf(graduation)} is unreachable\nStart it first.`,
    )
  } finally {
    cluster.close()
  }
}

/** The listeners of the way out. This machine may have another address or other free ports now. */
async function withAddress(
  local: LocalCluster,
  { opened, nodes }: Graduation,
  given: { host: string | undefined; port: number | undefined },
): Promise<Graduation['opened']> {
  const [first] = Object.values(opened).flat()
  if (first === undefined) return opened
  const host = given.host ?? first.host
  const taken = nodes.flatMap((each) => [each.forBrokers ?? [], each.controller ?? []].flat())
  const [fault] = await hostFaults(
    host,
    taken.some((each) => !isLoopback(each.host)),
  )
  if (fault !== undefined) throw new ClusterError(fault)
  const moved = Object.entries(opened).map(([id, all]) => [
    id,
    all.map((each) => ({ ...each, host })),
  ])
  return withPorts(local, Object.fromEntries(moved), {
    first: given.port ?? first.port,
    taken: [],
  })
}
