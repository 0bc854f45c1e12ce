/** Adds brokers to a cluster, and removes them permanently. */

import { join } from 'node:path'
import { parseProperties } from '../../../base/properties.ts'
import { shellWord } from '../../../base/shell-word.ts'
import {
  alterPartitionReassignments,
  describeCluster,
  unregisterBroker,
} from '../../../client/admin/cluster.ts'
import { adoptGivenUpRecords } from '../../../client/admin/deliveries.ts'
import type { TopicDescription } from '../../../client/admin/describe-topics.ts'
import { describeTopics } from '../../../client/admin/describe-topics.ts'
import { listTopics } from '../../../client/admin/topics.ts'
import { Cluster } from '../../../client/cluster.ts'
import {
  answeringBrokers,
  brokerIds,
  ClusterError,
  statusOf,
  stopBrokers,
} from '../../../cluster/brokers.ts'
import { handOverGivenUp } from '../../../cluster/given-up-notes.ts'
import { assertNotMoving } from '../../../cluster/graduation.ts'
import {
  checkpointPath,
  dataPath,
  logPath,
  ownerOnly,
  propertiesPath,
  socketPath,
} from '../../../cluster/home.ts'
import { choosePort } from '../../../cluster/ports.ts'
import { brokersMax, propertiesText, propertiesTextOf } from '../../../cluster/properties.ts'
import { registryPortIn } from '../../../cluster/registry.ts'
import { startBrokers, withHome } from '../../../cluster/start.ts'
import { pollUntil } from '../../../host/clock.ts'
import { type Move, mayLoseCopy, moreCopies } from '../../../operations/internal-topic-replicas.ts'
import { settleVoters } from '../../../operations/voters.ts'
import { brokersNamed } from '../../local/ids.ts'
import { introduction } from '../../local/start.ts'
import type { Context } from '../../run/context.ts'

/**
 * Adds a broker. It becomes a voter of the metadata quorum if that lets the quorum survive more
 * failures.
 */
export async function addBroker(context: Context): Promise<void> {
  const { machine, host, home } = context
  assertNotMoving(host, home)
  const known = brokerIds(host, home)
  const first = known[0]
  if (first === undefined)
    throw new ClusterError('there is no cluster yet\nRun "jackdaw start" to create one.')
  const id = known.at(-1)! + 1
  if (id > brokersMax) throw new ClusterError(`a cluster can have at most ${brokersMax} brokers`)
  if (answeringBrokers(host, home).length === 0) {
    throw new ClusterError('no broker is running\nRun "jackdaw start" first.')
  }
  await withHome(host, home, async () => {
    const settings = settingsOf(context, first)
    const clusterId = settings.get('jackdaw.cluster.id') ?? requireClusterId(context)
    const dataDirectory = dataPath(home, id)
    const brokers = known.length + 1
    const port = await choosePort(host, home, home.firstPort)
    const registryPort = registryPortIn(settings)
    const text = propertiesText({
      ...{ id, port, dataDirectory, clusterId, registryPort, brokers },
    })
    host.disk.replaceFile(propertiesPath(home, id), Buffer.from(text), ownerOnly)
    const { secureBrokers, securedAddresses } = await import('../../../cluster/secure.ts')
    // A client of the secured listeners must reach the new broker, too.
    if (securedAddresses(host, home).length > 0) await secureBrokers(host, home, [id])
  })
  const brokerProcesses = await startBrokers(host, home, { all: [...known, id], ids: [id] })
  for (const brokerProcess of brokerProcesses)
    machine.stdout.write(`${introduction(brokerProcess, false)}\n`)
  const cluster = new Cluster({ bootstrap: running(context) })
  try {
    const { voters, changed } = await settleVoters(cluster, {
      controllers: controllersOf(context),
    })
    if (changed) machine.stdout.write(describeVoters(voters))
    const { nodes } = await describeCluster(cluster)
    const brokers = nodes.map((node) => node.id)
    machine.stderr.write(
      `new topics and partitions can use broker ${id} immediately; existing partitions stay ` +
        'where they are until you reassign them. To generate a plan, run:\n' +
        `${machine.commands.of('reassign-partitions')} --generate --topics-to-move-json-file ` +
        `FILE --broker-list ${brokers.join(',')}\n`,
    )
    machine.stderr.write(planCopies(context, moreCopies(await describeAll(cluster), brokers)))
  } finally {
    cluster.close()
  }
}

/** Moves the replicas of a broker to the other brokers, and removes it permanently. */
export async function removeBroker(context: Context, named: string): Promise<void> {
  const { machine, host, home } = context
  assertNotMoving(host, home)
  const [id] = brokersNamed(brokerIds(host, home), [named]) as [number]
  const bootstrap = running(context).filter(({ path }) => path !== processSocket(context, id))
  if (bootstrap.length === 0) throw new ClusterError('no other broker is running')
  const cluster = new Cluster({ bootstrap })
  try {
    const moved = await moveAway(context, cluster, id)
    if (moved > 0) machine.stdout.write(`${moved} partitions moved away from broker ${id}\n`)
    const { voters, changed } = await settleVoters(cluster, {
      controllers: controllersOf(context),
      leaving: id,
    })
    if (changed) machine.stdout.write(describeVoters(voters))
    await withHome(host, home, () => stopBrokers(host, home, [id]))
    await handOverGivenUp(context, id, (notes) => adoptGivenUpRecords(cluster, notes))
    await unregisterBroker(cluster, id)
  } finally {
    cluster.close()
  }
  host.disk.remove(propertiesPath(home, id))
  host.disk.remove(socketPath(home, id))
  host.disk.remove(logPath(home, id))
  host.disk.removeTree(dataPath(home, id))
  host.disk.removeTree(checkpointPath(home, id))
  machine.stdout.write(`broker ${id} removed\n`)
}

const moveTimeoutMs = 300_000
const pollMs = 100

async function moveAway({ host }: Context, cluster: Cluster, id: number): Promise<number> {
  const { nodes } = await describeCluster(cluster)
  const others = nodes.map((node) => node.id).filter((each) => each !== id)
  const targets = replacements(await describeAll(cluster), { id, others })
  await alterPartitionReassignments(cluster, targets)
  const isEmpty = async () => !(await describeAll(cluster)).some((topic) => holds(topic, id))
  if (!(await pollUntil(host.clock, isEmpty, { timeoutMs: moveTimeoutMs, intervalMs: pollMs }))) {
    throw new ClusterError(
      `the replicas of broker ${id} did not all move within ${moveTimeoutMs / 1000} s`,
    )
  }
  return targets.length
}

const holds = ({ partitions }: TopicDescription, id: number): boolean =>
  partitions.some(({ replicas }) => replicas.includes(id))

async function describeAll(cluster: Cluster): Promise<TopicDescription[]> {
  const names = (await listTopics(cluster)).map(({ name }) => name)
  const described = await describeTopics(cluster, names)
  return [...described.values()].flatMap((each) => (each.ok ? [each.value] : []))
}

/**
 * Replaces the broker in each of its partitions by the broker with the fewest replicas. The
 * replication factor stays, except for internal topics, which may have fewer replicas with fewer
 * brokers.
 */
export function replacements(
  topics: readonly TopicDescription[],
  { id, others }: { id: number; others: readonly number[] },
): Move[] {
  const load = new Map(others.map((each) => [each, 0]))
  for (const { partitions } of topics) {
    for (const { replicas } of partitions) {
      for (const each of replicas) if (load.has(each)) load.set(each, load.get(each)! + 1)
    }
  }
  return topics.flatMap(({ name, partitions }) =>
    partitions.flatMap(({ partition, leader, replicas }) => {
      if (!replicas.includes(id)) return []
      if (leader === null) {
        throw new ClusterError(
          `${name}-${partition} has no leader, so its records cannot be moved off broker ${id}\n` +
            'Start the broker first, or delete the topic.',
        )
      }
      const free = others.filter((each) => !replicas.includes(each))
      const least = free.sort((a, b) => load.get(a)! - load.get(b)! || a - b)[0]
      if (least === undefined && mayLoseCopy(name) && replicas.length > 1) {
        return [{ topic: name, partition, replicas: replicas.filter((each) => each !== id) }]
      }
      if (least === undefined) {
        throw new ClusterError(
          `${name}-${partition} has a replica on every broker: without broker ${id}, there are ` +
            `too few brokers for ${replicas.length} replicas`,
        )
      }
      load.set(least, load.get(least)! + 1)
      return [
        { topic: name, partition, replicas: replicas.map((each) => (each === id ? least : each)) },
      ]
    }),
  )
}

const settingsOf = ({ host, home }: Context, id: number): Map<string, string> =>
  parseProperties(propertiesTextOf(host, home, id))

function running({ host, home }: Context): { path: string }[] {
  return answeringBrokers(host, home).map(({ socket }) => ({ path: socket }))
}

const processSocket = ({ host, home }: Context, id: number): string | undefined =>
  statusOf(host, home).find((each) => each.id === id)?.brokerProcess?.socket

/**
 * The running brokers that are also controllers. In homes of older versions there may be brokers
 * without that role.
 */
function controllersOf(context: Context): number[] {
  return statusOf(context.host, context.home).flatMap(({ id, state }) => {
    const roles = settingsOf(context, id).get('process.roles') ?? 'broker,controller'
    return state === 'running' && roles.includes('controller') ? [id] : []
  })
}

function requireClusterId({ host, home }: Context): string {
  const brokerProcess = statusOf(host, home).find(
    (each) => each.brokerProcess !== null,
  )?.brokerProcess
  if (brokerProcess === undefined || brokerProcess === null)
    throw new ClusterError('no broker is running')
  return brokerProcess.clusterId
}

const planFile = 'more-copies.json'

/** Writes the plan and returns a hint for the user. Empty if there is nothing to do. */
export function planCopies({ host, home, machine }: Context, moves: readonly Move[]): string {
  if (moves.length === 0) return ''
  const path = join(home.root, planFile)
  host.disk.replaceFile(path, Buffer.from(`${JSON.stringify({ version: 1, partitions: moves })}\n`))
  const names = [...new Set(moves.map(({ topic }) => topic))].join(' and ')
  const copies = Math.max(...moves.map(({ replicas }) => replicas.length))
  const command = machine.commands.of('reassign-partitions')
  return (
    `${names} can now have ${copies} replicas: ${command} --execute ` +
    `--reassignment-json-file ${shellWord(path)}\n`
  )
}

const describeVoters = (voters: readonly number[]): string =>
  voters.length === 1
    ? `broker ${voters[0]} is the only voter of the metadata quorum\n`
    : `brokers ${voters.join(', ')} are the voters of the metadata quorum\n`
