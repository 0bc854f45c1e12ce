/**
 * The group coordinator: rebalances, heartbeats, commits, loading of offsets, and reports on many
 * groups. If Apache Kafka is installed, it gets the same requests.
 *
 *   npm run bench -- groups            as the environment: ROUNDS=5;
 *                                      ONLY=rebalances,commits,reports,lag,heartbeats,reload;
 *                                      ALONE=1: without Apache Kafka
 */
import { readFileSync } from 'node:fs'
import kafkajs from 'kafkajs'
import { startApacheKafka } from '../test/support/apache-cluster.ts'
import { jackdawCommand, startJackdaw } from '../test/support/jackdaw-cluster.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { connect } from '../test/support/one-broker.ts'
import { runChecked } from '../test/support/processes.ts'
import { kinds, ours, stockBroker, theirs } from './support/contestants.ts'
import { commit, countGroups, findCoordinator, Member } from './support/group-load.ts'
import { cpuSeconds, measure, sideBySide } from './support/measure.ts'
import { print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 3)
const only = process.env.ONLY?.split(',')
const delayMs = 500
const settings = {
  'group.initial.rebalance.delay.ms': delayMs,
  'group.max.session.timeout.ms': 300_000,
}
const jackdaw = await startJackdaw({ config: settings })
const kafka = kinds.includes('apache')
  ? await startApacheKafka({ java: stockBroker, config: settings })
  : null
const pidOf = {
  jackdaw: (await jackdaw.status()).brokers[0]!.pid!,
  apache: kafka?.brokers[0]?.pid(),
}
const bootstrapOf = { jackdaw: jackdaw.bootstrap, apache: kafka?.bootstrap }
const bootstraps = kinds.map((kind) => bootstrapOf[kind]!)
try {
  await topics(bootstraps)
  for (const job of [rebalances, commits, reports, lag, heartbeats, reload]) {
    if (only === undefined || only.includes(job.name)) await job()
  }
} finally {
  await jackdaw.stop()
  await kafka?.stop()
}
print([`medians of ${rounds} rounds; a ratio above 1: ours is better`])

function eachBroker(
  measureOne: (bootstrap: string, kind: Kind, round: number) => Promise<number>,
  times = rounds,
): Promise<Partial<Record<Kind, number[]>>> {
  return sideBySide(kinds, times, (kind, round) => measureOne(bootstrapOf[kind]!, kind, round))
}

async function topics(bootstraps: readonly string[]): Promise<void> {
  for (const bootstrap of bootstraps) {
    const kafkaJs = new kafkajs.Kafka({
      brokers: [bootstrap],
      logLevel: kafkajs.logLevel.NOTHING,
    })
    const admin = kafkaJs.admin()
    await admin.connect()
    await admin.createTopics({
      topics: [
        { topic: 't', numPartitions: 10 },
        { topic: 'wide', numPartitions: 100 },
      ],
    })
    await admin.disconnect()
    const connection = await connect(bootstrap)
    await findCoordinator(connection)
    await commit(connection, 'warm', 't', [0], 1n)
    connection.close()
  }
}

/**
 * Three members, from the first JoinGroup to the last SyncGroup: in an empty group, and in a stable
 * one.
 */
async function rebalances(): Promise<void> {
  const again: Partial<Record<Kind, number[]>> = {}
  const first = await eachBroker(async (bootstrap, kind, round) => {
    const connections = await Promise.all([1, 2, 3].map(() => connect(bootstrap)))
    const members = connections.map((each) => new Member(each, `three-${round}`))
    const settle = async () => {
      const began = performance.now()
      await Promise.all(members.map((each) => each.join()))
      return performance.now() - began
    }
    const whole = await settle()
    again[kind] = [...(again[kind] ?? []), await settle()]
    for (const connection of connections) connection.close()
    // New members extend the initial delay once.
    return whole - 2 * delayMs
  }, rounds * 3)
  row('3 members join, beyond the initial delay, ms', first, 1)
  row('3 members of a stable group join again, ms', again, 1)
}

/** Commits of ten partitions each, from twenty connections that each wait for their response. */
async function commits(): Promise<void> {
  const seconds = 4
  const perSecond = async (bootstrap: string, clients: number, pid?: number) => {
    const before = pid === undefined ? 0 : cpuSeconds(pid)
    const connections = await Promise.all(Array.from({ length: clients }, () => connect(bootstrap)))
    const until = performance.now() + seconds * 1000
    let count = 0
    await Promise.all(
      connections.map(async (connection, i) => {
        while (performance.now() < until) {
          await commit(
            connection,
            `commits-${i}`,
            't',
            [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
            BigInt(count),
          )
          count++
        }
      }),
    )
    for (const connection of connections) connection.close()
    if (pid !== undefined) cost.push(((cpuSeconds(pid) - before) / count) * 1e6)
    return count / seconds
  }
  let cost: number[] = []
  // The first round warms up the compilers.
  for (const bootstrap of bootstraps) await perSecond(bootstrap, 20)
  for (const clients of [1, 20]) {
    const costs: Partial<Record<Kind, number[]>> = {}
    const found = await eachBroker(async (bootstrap, kind) => {
      cost = []
      const rate = await perSecond(bootstrap, clients, pidOf[kind])
      costs[kind] = [...(costs[kind] ?? []), ...cost]
      return rate
    })
    row(`commits of 10 partitions/s, connections: ${clients}`, found, 0, 'more')
    // This figure depends least on other work of the machine.
    row('   processor time of the broker for each, µs', costs, 0)
  }
}

/** The tools with our broker, for groups of 10 partitions each. */
async function reports(): Promise<void> {
  for (const groups of [1000, 10_000]) await report(groups)
}

/** `jackdaw lag` beside Kafka's report, on a broker of their own with 200,000 committed offsets. */
async function lag(): Promise<void> {
  const [groups, partitions] = [2000, Array.from({ length: 100 }, (_, i) => i)]
  const broker = await startJackdaw({ config: settings })
  try {
    const { bootstrap } = broker
    await topics([bootstrap])
    // Every partition lags, so `lag` also has to look at the waiting records.
    const stdin = partitions
      .map((partition) => `{"partition": ${partition}, "value": "v"}\n`)
      .join('')
    await runChecked(jackdawCommand('jackdaw', ['produce', 'wide', '-b', bootstrap])!, { stdin })
    const connection = await connect(bootstrap)
    for (let i = 0; i < groups; i++) await commit(connection, `lag-${i}`, 'wide', partitions, 0n)
    connection.close()
    const commands = {
      jackdaw: () => jackdawCommand('jackdaw', ['lag', '-b', bootstrap])!,
      apache: () => theirs('kafka-consumer-groups', bootstrap, ['--describe', '--all-groups']),
    }
    const runs = await sideBySide(kinds, rounds, async (kind) => {
      const measured = await measure(commands[kind]())
      if (measured.lines < groups * partitions.length)
        throw new Error(`only ${measured.lines} lines`)
      return measured
    })
    const pick = (name: 'seconds' | 'cpuSeconds' | 'peakMb') =>
      Object.fromEntries(kinds.map((kind) => [kind, runs[kind]!.map((run) => run[name])]))
    row('lag, 2,000 groups × 100, whole process, s', pick('seconds'), 2)
    row('   CPU time, s', pick('cpuSeconds'), 2)
    row('   peak memory, MB', pick('peakMb'), 0)
  } finally {
    await broker.stop()
  }
}

async function report(groups: number): Promise<void> {
  const connection = await connect(jackdaw.bootstrap)
  const ten = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]
  for (let i = 0; i < groups; i++) await commit(connection, `report-${i}`, 't', ten, 0n)
  connection.close()
  const args = ['--describe', '--all-groups']
  const commands = {
    jackdaw: () => ours('consumer-groups', jackdaw.bootstrap, args),
    apache: () => theirs('kafka-consumer-groups', jackdaw.bootstrap, args),
  }
  const found = await sideBySide(kinds, rounds, async (kind) => {
    const { lines, seconds } = await measure(commands[kind]())
    if (lines < 10 * groups) throw new Error(`only ${lines} lines`)
    return seconds
  })
  row(
    `consumer-groups --describe, ${groups.toLocaleString('en')} groups × 10, whole process, s`,
    found,
    2,
  )
}

/**
 * The part of a core that the broker needs for 1,000 groups of 10 members, which send a heartbeat
 * every 3 s.
 */
async function heartbeats(): Promise<void> {
  const [groups, size, everyMs, seconds, wave] = [1000, 10, 3000, 15, 50]
  const shares = await eachBroker(async (bootstrap, kind) => {
    const connections = await Promise.all(
      Array.from({ length: wave * size }, () => connect(bootstrap)),
    )
    const members: Member[] = []
    for (let from = 0; from < groups; from += wave) {
      const some = connections.map(
        (each, i) => new Member(each, `beats-${from + Math.floor(i / size)}`),
      )
      await Promise.all(some.map((each) => each.join()))
      members.push(...some)
    }
    const beat = async (member: Member, i: number) => {
      await new Promise((resolve) => setTimeout(resolve, (i * everyMs) / members.length))
      for (let round = 0; round < (seconds * 1000) / everyMs; round++) {
        await Promise.all([member.beat(), new Promise((resolve) => setTimeout(resolve, everyMs))])
      }
    }
    const before = cpuSeconds(pidOf[kind]!)
    const began = performance.now()
    await Promise.all(members.map(beat))
    const spent = (performance.now() - began) / 1000
    const share = ((cpuSeconds(pidOf[kind]!) - before) / spent) * 100
    for (const connection of connections) connection.close()
    return share
  }, 1)
  row('1,000 groups × 10 members, a heartbeat every 3 s, % of a core', shares, 0)
}

/**
 * How long the main thread of a process was ready to run and waited for a processor, because of
 * other work of the machine.
 */
function waitedSeconds(pid: number): number {
  const [, waited] = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')
  return Number(waited) / 1e9
}

/**
 * A million committed offsets: the time from the start of a killed broker until it knows all
 * groups.
 */
async function reload(): Promise<void> {
  // A new broker, because it would also load the groups of the other measurements.
  const broker = await startJackdaw({ config: settings })
  const [seconds, cpu, waited]: [number[], number[], number[]] = [[], [], []]
  try {
    await topics([broker.bootstrap])
    const groups = 10_000
    const all = Array.from({ length: 100 }, (_, i) => i)
    const connections = await Promise.all(
      Array.from({ length: 8 }, () => connect(broker.bootstrap)),
    )
    const load = async (connection: (typeof connections)[number], from: number) => {
      for (let i = from; i < groups; i += connections.length) {
        await commit(connection, `reload-${i}`, 'wide', all, BigInt(i))
      }
    }
    await Promise.all(connections.map(load))
    for (const connection of connections) connection.close()
    for (let round = 0; round < rounds; round++) {
      await broker.kill()
      const began = performance.now()
      await broker.start()
      const connection = await connect(broker.bootstrap)
      const count = await countGroups(connection)
      seconds.push((performance.now() - began) / 1000)
      const { pid } = (await broker.status()).brokers[0]!
      cpu.push(cpuSeconds(pid!))
      waited.push(waitedSeconds(pid!))
      connection.close()
      if (count < groups) throw new Error(`only ${count} groups`)
    }
  } finally {
    await broker.stop()
  }
  row('start after a kill, 1,000,000 committed offsets read again, s', { jackdaw: seconds }, 2)
  row('   processor time of the broker, s', { jackdaw: cpu }, 2)
  row('   of that time, waiting for a processor that others used, s', { jackdaw: waited }, 2)
}
