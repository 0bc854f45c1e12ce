/** A local cluster, new nodes for it, and clients that go on while `jackdaw graduate` moves it. */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseBootstrap } from '../../src/client/bootstrap.ts'
import { Producer } from '../../src/client/producer.ts'
import { newSession, type Session } from '../e2e/session.ts'
import { type ApacheRelease, apacheJava } from './apache-cluster.ts'
import { apacheClasspath, serverLogging } from './apache-tools.ts'
import { type Command, end, type Running, runChecked, start } from './processes.ts'
import { retryUntil } from './retry-until.ts'

export type Kind = 'jackdaw' | 'apache'

/** For a machine that is very busy. */
export const patienceMs = 240_000

/** Fewer partitions in the internal topics make a move shorter. */
export const smallTopics = [
  'offsets.topic.num.partitions=6',
  'transaction.state.log.num.partitions=6',
]

export class Scene {
  readonly session: Session = newSession()
  readonly #kind: Kind
  readonly #release: ApacheRelease | undefined
  readonly #nodes = new Map<number, Running>()
  readonly #processes: Running[] = []
  /** The ids of the new nodes. */
  ids: number[] = []

  /** `release`: for Apache's nodes. By default the one that all tests compare with. */
  constructor(kind: Kind, release?: ApacheRelease) {
    this.#kind = kind
    this.#release = release
  }

  /** Runs a line that must succeed, and returns its output. */
  async sh(line: string): Promise<string> {
    const { code, stdout, stderr } = await this.session.sh(line, patienceMs)
    if (code !== 0) throw new Error(`${line}: exit ${code}\n${stdout}${stderr}`)
    return stdout
  }

  /** Starts a command that ends with the scene at the latest. */
  start(line: string, { keepStdinOpen = false } = {}): Running {
    const running = this.session.start(`exec ${line}`, { keepStdinOpen })
    this.#processes.push(running)
    return running
  }

  /** Returns the address of the first broker. The configurations stay after a restart. */
  async startCluster(options: string, configs: readonly string[] = smallTopics): Promise<string> {
    await this.sh(
      `jackdaw start ${options} ${configs.map((each) => `--override ${each}`).join(' ')}`,
    )
    const { brokers } = await this.session.status()
    for (const { id } of brokers) {
      appendFileSync(join(this.session.home, `broker-${id}.properties`), `${configs.join('\n')}\n`)
    }
    return brokers[0]!.address!
  }

  /** Beside the ports of the home. The system gives out higher ones to connections. */
  portOf(id: number): number {
    return Number(this.session.env.JACKDAW_FIRST_PORT) + 300 + 5 * id
  }

  addressOf(id: number): string {
    return `localhost:${this.portOf(id)}`
  }

  /** Writes what a user would write, and returns the option that names the files. */
  describeNodes(ids: readonly number[], listener = 'PLAINTEXT'): string {
    this.ids = [...ids]
    for (const id of ids) {
      const lines = [
        `node.id=${id}`,
        `listeners=${listener}://${this.addressOf(id)},CONTROLLER://localhost:${this.portOf(id) + 1}`,
        `log.dirs=${join(this.session.folder, `node${id}`)}`,
      ]
      writeFileSync(join(this.session.folder, `node${id}.properties`), `${lines.join('\n')}\n`)
    }
    return `--to ${ids.map((id) => `node${id}.properties`).join(' ')}`
  }

  /** `options` are for a Jackdaw node. */
  async startNode(id: number, options = ''): Promise<void> {
    const { folder } = this.session
    const file = join(folder, `node${id}.ready.properties`)
    if (this.#kind === 'jackdaw') {
      this.#nodes.set(id, this.start(`jackdaw broker --config ${file} ${options}`))
      return
    }
    const java = (...args: string[]) =>
      this.#release ? apacheJava(this.#release, args) : usualJava(...args)
    if (!existsSync(join(folder, `node${id}`, 'meta.properties'))) {
      const [, clusterId] = /cluster\.id=(.+)/.exec(readFileSync(file, 'utf8'))!
      const options = [`--cluster-id=${clusterId}`, '--config', file, '--no-initial-controllers']
      await runChecked(java('kafka.tools.StorageTool', 'format', ...options))
    }
    const running = start(java('kafka.Kafka', file))
    this.#processes.push(running)
    this.#nodes.set(id, running)
  }

  async endNode(id: number, signal: NodeJS.Signals): Promise<void> {
    await end(this.#nodes.get(id)!, signal, patienceMs)
    this.#nodes.delete(id)
  }

  /** Waits for a text in the output. A failure has the logs of the nodes. */
  async said(running: Running, text: string | RegExp): Promise<void> {
    const isThere = (output: string) =>
      typeof text === 'string' ? output.includes(text) : text.test(output)
    await running.outputs(isThere, patienceMs).catch((error) => {
      const logs = [...this.#nodes].map(
        ([id, node]) => `node ${id}:\n${`${node.stdout()}${node.stderr()}`.slice(-6000)}`,
      )
      throw new Error([`no ${text}`, error.message, ...logs].join('\n'))
    })
  }

  /** Does what `jackdaw graduate` asks for, and returns its output. */
  async graduate(options: string): Promise<string> {
    const running = this.start(`jackdaw graduate ${options}`)
    const ending = /This cluster now runs on|Nothing is final yet/
    await this.said(running, new RegExp(`waiting for node|Stop (it|them) now|${ending.source}`))
    const asked = running.stdout().toString()
    if (/Stop (it|them) now/.test(asked)) {
      await Promise.all([...this.#nodes.keys()].map((id) => this.endNode(id, 'SIGTERM')))
    } else if (!ending.test(asked)) {
      await Promise.all(
        this.ids.filter((id) => !this.#nodes.has(id)).map((id) => this.startNode(id)),
      )
    }
    await this.said(running, ending)
    const { code, stdout, stderr } = await running.finished
    const expected = stdout.includes('Nothing is final yet') ? 2 : 0
    if (code !== expected) throw new Error(`graduate ${options}: exit ${code}\n${stdout}${stderr}`)
    return stdout.toString()
  }

  async end(): Promise<void> {
    await Promise.all(this.#processes.map((each) => end(each, 'SIGKILL')))
    await this.session.sh(
      'jackdaw kill --hard $(ls home | sed -n "s/^broker-\\(.*\\).properties/\\1/p")',
    )
    await this.session.end()
  }
}

function usualJava(...args: string[]): Command {
  const logging = [`-Dlog4j2.configurationFile=${serverLogging()}`]
  return apacheJava({ classpath: apacheClasspath()!, logging }, args)
}

export interface Outcome {
  readonly lost: number
  readonly doubled: number
  readonly reordered: number
  /** Records that the group has not printed. */
  readonly missed: number
}

export const flawless: Outcome = { lost: 0, doubled: 0, reordered: 0, missed: 0 }

/**
 * How long a program that prints numbered records waits for the oldest one. So a partition that
 * stands still counts, even if the others go on.
 */
export class Gaps {
  readonly #ahead = new Set<number>()
  #next = 0
  #advancedAtMs = performance.now()
  #longestMs = 0

  /** `pattern` finds the number in a line. */
  constructor({ child }: Running, pattern: RegExp) {
    let rest = ''
    child.stdout!.on('data', (chunk: Buffer) => {
      const lines = `${rest}${chunk}`.split('\n')
      rest = lines.pop()!
      for (const line of lines) this.#ahead.add(Number(pattern.exec(line)?.[1]))
      if (this.#ahead.has(this.#next)) this.#advance()
      while (this.#ahead.delete(this.#next)) this.#next++
    })
  }

  /** The longest gap since the last call, including one that is still open. */
  takeMs(): number {
    this.#advance()
    const longestMs = this.#longestMs
    this.#longestMs = 0
    return longestMs
  }

  #advance(): void {
    const now = performance.now()
    this.#longestMs = Math.max(this.#longestMs, now - this.#advancedAtMs)
    this.#advancedAtMs = now
  }
}

const writeEveryMs = 10
const patient = [
  ...['acks=all', 'enable.idempotence=true', 'linger.ms=0', 'retries=2147483647'],
  ...[
    'request.timeout.ms=30000',
    `delivery.timeout.ms=${patienceMs}`,
    `max.block.ms=${patienceMs}`,
  ],
]

/** The producer and the group of two other windows. Each record is the next number. */
export class Load {
  readonly #scene: Scene
  readonly #topic: string
  readonly #producer: Running
  readonly #member: Running
  readonly #timer: NodeJS.Timeout
  #written = 0
  /** At the group. */
  readonly gaps: Gaps

  /** `server`: the options with which a tool reaches the cluster. */
  constructor(scene: Scene, server: string, topic: string) {
    this.#scene = scene
    this.#topic = topic
    const properties = patient.map((each) => `--command-property ${each}`).join(' ')
    this.#producer = scene.start(
      `console-producer ${server} --topic ${topic} --reader-property parse.key=true ${properties}`,
      { keepStdinOpen: true },
    )
    this.#member = scene.start(
      `console-consumer ${server} --topic ${topic} --group of-${topic} --from-beginning`,
    )
    this.gaps = new Gaps(this.#member, /^(\d+)$/)
    this.#timer = setInterval(() => {
      this.#producer.child.stdin!.write(`${this.#written}\t${this.#written++}\n`)
    }, writeEveryMs)
    void this.#producer.finished.then(() => clearInterval(this.#timer))
  }

  /** Resolves when the group has got records that are written from now on. */
  async flows(): Promise<void> {
    const wanted = new RegExp(`^${this.#written + 20}$`, 'm')
    await this.#scene.said(this.#member, wanted)
  }

  /** Ends the clients, and compares the topic with what was written. */
  async judge(server: string): Promise<Outcome> {
    clearInterval(this.#timer)
    this.#producer.child.stdin!.end()
    const { code, stderr } = await this.#producer.finished
    if (code !== 0) throw new Error(`the producer ended with ${code}: ${stderr}`)
    const ends = await this.#scene.sh(`get-offsets ${server} --topic ${this.#topic}`)
    const count = [...ends.matchAll(/:(\d+)$/gm)].reduce((sum, [, end]) => sum + Number(end), 0)
    const read = await this.#scene.sh(
      `console-consumer ${server} --topic ${this.#topic} --from-beginning --max-messages ${count} --formatter-property print.partition=true`,
    )
    const last = new Map<string, number>()
    const values = new Set<number>()
    let reordered = 0
    for (const [, partition, text] of read.matchAll(/^Partition:(\d+)\t(\d+)$/gm)) {
      if (Number(text) < (last.get(partition!) ?? 0)) reordered++
      last.set(partition!, Number(text))
      values.add(Number(text))
    }
    const missed = () => values.size - new Set(`${this.#member.stdout()}`.match(/^\d+$/gm)).size
    await retryUntil(
      async () => missed(),
      (left) => left <= 0,
    ).catch(() => {})
    await end(this.#member, 'SIGTERM')
    return {
      lost: this.#written - values.size,
      doubled: count - values.size,
      reordered,
      missed: missed(),
    }
  }
}

/** Writes transactions of two records, and aborts every third, until `finish` is called. */
export async function writeTransactions(address: string, topic: string) {
  const failures: unknown[] = []
  const producer = new Producer(
    { bootstrap: parseBootstrap(address), defaultApiTimeoutMs: patienceMs },
    {
      ...{ transactionalId: topic, transactionTimeoutMs: patienceMs },
      ...{ deliveryTimeoutMs: patienceMs, maxBlockMs: patienceMs },
      onFailure: ({ error }) => failures.push(error),
    },
  )
  const into = await producer.topic(topic)
  const committed: string[] = []
  let isOver = false
  const writing = (async () => {
    for (let count = 1; !isOver; count++) {
      const values = [`${count}a`, `${count}b`]
      for (const value of values) into.append(Date.now(), null, Buffer.from(value), [], 0)
      await producer.flush()
      // Most of the time a transaction is open, so leaders and coordinators change within one.
      await pause(openMs)
      await producer.endTransaction({ committed: count % 3 !== 0 })
      if (count % 3 !== 0) committed.push(...values)
    }
  })().catch((error) => failures.push(error))
  return {
    /** Returns the values that readers must see. */
    async finish(): Promise<string[]> {
      isOver = true
      await writing
      await producer.close()
      if (failures.length > 0) throw failures[0]
      return committed
    },
    abandon(): void {
      isOver = true
      producer.cluster.close()
    },
  }
}

const openMs = 200
