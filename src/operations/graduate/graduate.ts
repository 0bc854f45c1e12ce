/** `jackdaw graduate`: moves the running local cluster to other nodes, or back from them. */
import { resolve } from 'node:path'
import { plural } from '../../base/format.ts'
import { openedText, Report } from '../../cli/commands/graduate/report.ts'
import type { Context } from '../../cli/run/context.ts'
import { exitCodeOf } from '../../cli/run/machine.ts'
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
import { isLoopback } from '../../cluster/node-files.ts'
import { isPort, portMax } from '../../cluster/ports.ts'
import { openListeners } from '../../cluster/remote-listeners.ts'
import { DirectoryLocked } from '../../host/directory-lock.ts'
import { makePrivateFolder } from '../../host/private-folder.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { begin, hostFaults, readNodeFile, sampleFile, withPorts } from './begin.ts'
import { connectAsNode, Mover, startHome } from './mover.ts'

export interface GraduateOptions {
  readonly to?: readonly string[]
  readonly from?: boolean
  readonly back?: boolean
  readonly host?: string
  readonly port?: string
  readonly secure?: boolean
  readonly throttle?: string
  readonly replicationFactor?: string
  readonly yes?: boolean
}

/** As for `apply --plan`: something would change. */
const notAgreed = 2

export async function graduate(context: Context, options: GraduateOptions): Promise<number> {
  const { machine, host, home } = context
  if ([options.to, options.from, options.back].filter(Boolean).length > 1) {
    throw new ClusterError('--to, --from and --back exclude each other')
  }
  if (brokerIds(host, home).length === 0) {
    throw new ClusterError(`there is no cluster in ${home.root}; "jackdaw start" makes one`)
  }
  const report = new Report(machine)
  const interrupted = new Promise<number>((end) =>
    machine.onSignal((signal) => {
      report.clear()
      machine.stderr.write(
        '\njackdaw: the cluster works as it is. "jackdaw graduate" goes on, "jackdaw graduate --back" turns back\n',
      )
      end(exitCodeOf[signal])
    }),
  )
  const lock = lockMove(context)
  try {
    return await Promise.race([move(context, report, options), interrupted])
  } finally {
    lock.release()
    if (readGraduation(host, home) === null) removeGraduation(host, home)
  }
}

function lockMove({ host, home }: Context) {
  makePrivateFolder(graduationPath(home))
  try {
    return host.disk.lock(graduationPath(home))
  } catch (error) {
    if (!(error instanceof DirectoryLocked)) throw error
    throw new ClusterError(`another "jackdaw graduate" is moving the cluster of ${home.root}`)
  }
}

async function move(context: Context, report: Report, options: GraduateOptions): Promise<number> {
  const { host, home } = context
  const limits = limitsOf(options)
  const note = { ...(await noteFor(context, options)), ...limits }
  const brokers =
    note.target === 'home'
      ? brokerIds(host, home).length
      : note.nodes.filter(({ forBrokers }) => forBrokers !== null).length
  if ((limits.replicationFactor ?? 0) > brokers) {
    throw new ClusterError(
      `--replication-factor: the cluster will have ${plural(brokers, 'broker')}`,
    )
  }
  writeGraduation(host, home, note)
  // A move can do without the nodes that leave, and a broker must be able to give up a port.
  const mayFail = note.isTurnedBack
  const unlessNeeded = (error: unknown): never[] => {
    if (!mayFail || !(error instanceof ClusterError)) throw error
    report.obstacle(error.message)
    return []
  }
  await openListeners(host, home, note).catch(unlessNeeded)
  const running = await (note.target === 'away'
    ? startHome(context).catch(unlessNeeded)
    : startHome(context))
  const closed = running.find(({ remote }) => remote?.fault)
  if (closed !== undefined && !mayFail) {
    throw new ClusterError(`broker ${closed.id} cannot open a listener: ${closed.remote!.fault}`)
  }
  const opened = note.isTurnedBack ? null : openedText(note)
  if (opened !== null) report.say(opened)
  const isDone = await new Mover(context, report, note, running).run({ yes: options.yes === true })
  return isDone ? 0 : notAgreed
}

/** The note in the home, with what this command line changes. */
async function noteFor(context: Context, options: GraduateOptions): Promise<Graduation> {
  const { host, home } = context
  const { to, from, back, secure = false } = options
  const port = portOf(options.port)
  const note = readGraduation(host, home)
  if (note === null) {
    if (to !== undefined) {
      return begin(context, await startHome(context), {
        files: to,
        host: options.host,
        port,
        secure,
      })
    }
    const first = from || back ? 'the cluster is here, and does not move' : 'name the new nodes'
    throw new ClusterError(`${first}: jackdaw graduate --to FILE…\n${sampleFile}`)
  }
  if (!from) assertNotGone(host, home)
  if (secure && !note.hasTls) {
    throw new ClusterError('--secure counts only at the beginning; "jackdaw graduate --back" first')
  }
  if (to !== undefined) assertSameFiles(context, note, to)
  if (note.phase === 'gone') {
    await assertAnswers(context, note)
    const opened = await withAddress(context, note, { host: options.host, port })
    return { ...note, opened, target: 'home', phase: 'moving', isTurnedBack: false }
  }
  const [opened] = Object.values(note.opened).flat()
  if (opened !== undefined && (options.host ?? opened.host) !== opened.host) {
    throw new ClusterError(
      `the move began with --host ${opened.host}; "jackdaw graduate --back" first`,
    )
  }
  if (back && !note.isTurnedBack) {
    const target = note.target === 'away' ? 'home' : 'away'
    return { ...note, target, phase: 'agreed', isTurnedBack: true }
  }
  const target = to ? 'away' : from ? 'home' : note.target
  if (target === note.target) return note
  // --from during a move away turns it back, and --to after that begins it again.
  return { ...note, target, phase: 'moving', isTurnedBack: !note.isTurnedBack }
}

function assertSameFiles(context: Context, { nodes }: Graduation, files: readonly string[]): void {
  const isKnown = (name: string) =>
    nodes.some(
      ({ file, digest }) => file === resolve(name) && digest === readNodeFile(context, name).digest,
    )
  if (files.length === nodes.length && files.every(isKnown)) return
  throw new ClusterError(
    'the move began with other files, or they have changed since. "jackdaw graduate" goes on with it; after "jackdaw graduate --back" you can begin again',
  )
}

async function assertAnswers(context: Context, note: Graduation): Promise<void> {
  const cluster = connectAsNode(context, note, [])
  try {
    const { clusterId } = await describeCluster(cluster)
    if (clusterId === note.clusterId) return
    throw new ClusterError(`another cluster runs on ${addressesOf(note)} now, ${clusterId}`)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    throw new ClusterError(`the cluster on ${addressesOf(note)} does not answer; start it first`)
  } finally {
    cluster.close()
  }
}

/** The listeners of the way out. This machine may have another address or other free ports now. */
async function withAddress(
  context: Context,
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
  return withPorts(context, Object.fromEntries(moved), {
    first: given.port ?? first.port,
    taken: [],
  })
}

const units = ['b', 'kb', 'mb', 'gb']

function limitsOf({ throttle, replicationFactor }: GraduateOptions) {
  const limits: { throttle?: number; replicationFactor?: number } = {}
  if (throttle !== undefined) {
    const [, count, unit = 'b'] =
      /^(\d{1,12}(?:\.\d+)?) ?([kmg]?b)?$/.exec(throttle.toLowerCase()) ?? []
    limits.throttle = Math.round(Number(count) * 1000 ** units.indexOf(unit))
    if (!(limits.throttle >= 1 && Number.isSafeInteger(limits.throttle))) {
      throw new ClusterError(`--throttle takes a size such as 50MB, not "${throttle}"`)
    }
  }
  if (replicationFactor !== undefined) {
    if (!/^[1-9]\d*$/.test(replicationFactor)) {
      throw new ClusterError(`--replication-factor takes a number, not "${replicationFactor}"`)
    }
    limits.replicationFactor = Number(replicationFactor)
  }
  return limits
}

function portOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (isPort(Number(text))) return Number(text)
  throw new ClusterError(`--port takes a number from 1 to ${portMax}, not "${text}"`)
}
