// @module-tag slow-file
/**
 * Seeded sequences of what people do to a cluster directory, on the Linux and the macOS code paths.
 * JACKDAW_LIFECYCLE_SEEDS sets the number of seeds.
 */
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { writeCheckMaxAgeMs } from '../../../src/host/guarded-disk.ts'
import { checkProcess, systemProcesses } from '../../../src/host/processes.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { canRunAsMacOs, runAsMacOs } from '../../macos/simulation.ts'
import { SeededRandom } from '../../sim/random.ts'
import { gone } from '../../support/jackdaw-cluster.ts'
import { connect } from '../../support/one-broker.ts'
import { optionalRows } from '../../support/optional-rows.ts'
import { sendBatches } from '../../support/send-batches.ts'
import { newSession, type Session } from '../session.ts'

const seeds = Number(process.env.JACKDAW_LIFECYCLE_SEEDS ?? 1)
/** How long a running broker may take to notice that its directory was replaced. */
const graceMs = 2000
const actions = ['stop', 'kill', 'pause', 'delete', 'move', 'restore', 'clean'] as const

/** What a cluster directory must contain, and which process was last started in it. */
interface Directory {
  path: string
  readonly records: string[]
  broker: Broker | null
}

interface Broker {
  readonly pid: number
  readonly identity: string | null
  readonly connection: Connection
  isPaused: boolean
}

const runs = (broker: Broker | null): broker is Broker =>
  broker !== null && checkProcess(systemProcesses, broker) !== 'ended'

/** A running broker may create a file during the removal, which Node's own retries don't see. */
const removeTree = (path: string): Promise<void> =>
  vi.waitFor(() => rmSync(path, { recursive: true, force: true }), 30_000)

class Scenario {
  readonly #session: Session
  readonly #prefix: string
  readonly #history: string[] = []
  readonly #brokers: Broker[] = []
  readonly #moved: Directory[] = []
  #current: Directory
  #saved: string[] = []

  constructor(session: Session, prefix: string) {
    this.#session = session
    this.#prefix = prefix
    this.#current = { path: session.home, records: [], broker: null }
  }

  async #run(line: string): Promise<string> {
    this.#history.push(line)
    const { code, stdout, stderr } = await this.#session.sh(`export ${this.#prefix}; ${line}`)
    expect(code, this.#explain(stderr)).toBe(0)
    return stdout
  }

  #explain(what: string): string {
    return `${what}, after:\n${this.#history.join('\n')}\n`
  }

  /** Starts the cluster, checks its records and adds one. */
  async start(): Promise<void> {
    const directory = this.#current
    if (runs(directory.broker) && directory.broker.isPaused) await this.#run('jackdaw resume 1')
    await this.#run('jackdaw start --no-registry')
    const { pid, address } = JSON.parse(readFileSync(join(directory.path, 'run/1.json'), 'utf8'))
    if (runs(directory.broker)) {
      expect(pid, this.#explain('a second broker took the directory')).toBe(directory.broker.pid)
      directory.broker.isPaused = false
    } else {
      const connection = await connect(address)
      directory.broker = {
        pid,
        identity: systemProcesses.identity(pid),
        connection,
        isPaused: false,
      }
      this.#brokers.push(directory.broker)
    }
    const record = `record-${this.#history.length}`
    directory.records.push(record)
    const read = await this.#run(
      `jackdaw produce t ${record} >&2 && jackdaw consume t --to end --output plain`,
    )
    expect(read.split('\n').slice(0, -1), this.#explain('wrong records')).toEqual(directory.records)
  }

  /** The backup of a running cluster includes its lock and its status file. */
  async backUp(): Promise<void> {
    await this.#run('cp -Rp home backup 2> /dev/null || test -d backup/data')
    this.#saved = [...this.#current.records]
  }

  async apply(action: (typeof actions)[number]): Promise<void> {
    const { broker, path } = this.#current
    this.#history.push(`# ${action}`)
    if (action === 'stop') return this.#stop(this.#current)
    if (action === 'clean') return removeTree(join(path, 'run'))
    if (action === 'delete' || action === 'move' || action === 'restore') {
      return this.#replace(action)
    }
    if (!runs(broker)) return
    if (action === 'pause') {
      await this.#run('jackdaw pause 1')
      broker.isPaused = true
    } else {
      process.kill(broker.pid, 'SIGKILL')
      await gone(broker.pid)
    }
  }

  async #stop({ path, broker }: Directory): Promise<void> {
    await this.#run(`jackdaw stop --home ${path}`)
    if (broker !== null) await gone(broker.pid, 5000)
  }

  async #replace(action: 'delete' | 'move' | 'restore'): Promise<void> {
    const previous = this.#current
    const { path, broker } = previous
    if (action === 'move' && existsSync(path)) {
      previous.path = `${path}-${this.#moved.push(previous)}`
      renameSync(path, previous.path)
    } else {
      await removeTree(path)
    }
    const replacedAt = performance.now()
    if (action === 'restore')
      await this.#run('cp -Rp backup home 2> /dev/null || test -d home/data')
    this.#current = { path, records: action === 'restore' ? [...this.#saved] : [], broker: null }
    if (!runs(broker)) return
    if (action !== 'move') await this.#produceUntilRefused(broker, replacedAt)
    else if (broker.isPaused) await this.#stop(previous)
    await gone(broker.pid)
  }

  /** A paused broker finds the first request as it resumes, before any of its timers fires. */
  async #produceUntilRefused({ pid, connection, isPaused }: Broker, since: number): Promise<void> {
    const batch = encodeBatch({}, [
      { key: null, value: Buffer.from('lost'), timestamp: BigInt(Date.now()) },
    ])
    // A broker relies on its last check for a moment, also across a pause.
    if (isPaused) await setTimeout(2 * writeCheckMaxAgeMs)
    for (let mustResume = isPaused; ; mustResume = false) {
      const mayBeLost = !isPaused && performance.now() - since < graceMs
      const sent = sendBatches(connection, 't', batch).catch(() => [])
      if (mustResume) setImmediate(() => process.kill(pid, 'SIGCONT'))
      if ((await sent)[0]?.errorCode !== 0) return
      expect(mayBeLost, this.#explain('a record was acknowledged into deleted files')).toBe(true)
    }
  }

  async finish(): Promise<void> {
    for (const directory of [this.#current, ...this.#moved]) await this.#stop(directory)
    expect(this.#brokers.filter(runs), this.#explain('brokers are left')).toEqual([])
    for (const { path, records } of this.#moved.filter(({ records }) => records.length > 0)) {
      const read = await this.#run(
        `jackdaw consume t --to end --output plain --home ${path} && jackdaw stop --home ${path} >&2`,
      )
      expect(read.split('\n').slice(0, -1), this.#explain(path)).toEqual(records)
    }
  }

  killAll(): void {
    for (const { pid } of this.#brokers.filter(runs)) process.kill(pid, 'SIGKILL')
    for (const { connection } of this.#brokers) connection.close()
  }
}

const systems = [
  'this system',
  ...optionalRows('the simulation of macOS', canRunAsMacOs, ['macOS', 'macOS without ps']),
]
const cases = systems.flatMap((system, index) =>
  Array.from({ length: seeds }, (_, round) => ({ system, seed: round * 3 + index + 1 })),
)

test.each(cases)(
  'a cluster has one writer and keeps its records on $system, with seed $seed',
  async ({ system, seed }) => {
    const session = newSession()
    const sandbox = system === 'this system' ? null : runAsMacOs(session).sandbox
    const scenario = new Scenario(session, system.endsWith('ps') ? sandbox! : 'PATH')
    onTestFinished(() => {
      scenario.killAll()
      return session.end()
    })
    const random = new SeededRandom(seed)
    await scenario.start()
    await scenario.backUp()
    // Each action once, in a random order, and often while the broker is paused.
    for (const left = [...actions]; left.length > 0; ) {
      if (random.chance(0.4)) await scenario.apply('pause')
      await scenario.apply(left.splice(random.below(left.length), 1)[0]!)
      if (left.length === 0 || random.chance(0.75)) await scenario.start()
    }
    await scenario.finish()
  },
)
