/** What a situation is built with: a cluster, its own topic and group, and real clients. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import { clients, otherProgram } from '../support/client-programs.ts'
import { jackdawCommand, noCluster } from '../support/jackdaw-cluster.ts'
import { type Command, end, type Running, runChecked, start } from '../support/processes.ts'

const clientNames = {
  librdkafka: 'confluent-kafka',
  java: 'java-client-4.3',
  kafkajs: 'kafkajs',
  'franz-go': 'franz-go',
} as const

export type Library = keyof typeof clientNames
/** A name with a dot is a setting of the client. README.md lists the others. */
export type ActorOptions = Readonly<Record<string, string | number>>

export interface Venue {
  readonly bootstrap: string
  /** How Jackdaw's tools reach the cluster. */
  readonly toolArguments: readonly string[]
  readonly env: Readonly<Record<string, string>>
  /** librdkafka's settings for a listener that requires a login, without the password. */
  readonly login: ActorOptions
}

const commands = new Map<Library, Command>()

/** Fetches and builds the client the first time. */
export function prepareActor(library: Library): Command {
  if (!commands.has(library)) {
    const prepared = clients.find(({ name }) => name === clientNames[library])!.prepare()
    if (!prepared.ok) throw new Error(prepared.reason)
    commands.set(library, otherProgram(prepared.value, 'actor'))
  }
  return commands.get(library)!
}

const readyMs = 90_000

export class Stage {
  readonly topic: string
  readonly group: string
  readonly venue: Venue
  readonly #library: Library
  readonly #kafka: kafkajs.Kafka
  readonly #running = new Set<Running>()
  readonly #loops: Promise<void>[] = []
  #producer: Promise<kafkajs.Producer> | null = null
  #isOver = false

  constructor(name: string, library: Library, venue: Venue) {
    this.topic = `${name}.orders`
    this.group = `${name}.billing`
    this.venue = venue
    this.#library = library
    const brokers = venue.bootstrap.split(',')
    this.#kafka = new kafkajs.Kafka({
      clientId: 'shop',
      brokers,
      logLevel: kafkajs.logLevel.NOTHING,
    })
  }

  wait = (seconds: number): Promise<void> => sleep(seconds * 1000)

  buildTool(...words: readonly string[]): Command {
    const { toolArguments, env } = this.venue
    return jackdawCommand('jackdaw', [...words, ...toolArguments], { ...noCluster, ...env })!
  }

  async runTool(line: string): Promise<string> {
    return String((await runChecked(this.buildTool(...line.split(' ')))).stdout)
  }

  async create({ partitions = 1, topic = this.topic, config = '' } = {}): Promise<void> {
    await this.runTool(
      `topics --create --topic ${topic} --partitions ${partitions}${config && ` --config ${config}`}`,
    )
  }

  /** Without a partition, the records are spread evenly. */
  async write(count: number, { topic = this.topic, partition = -1 } = {}): Promise<void> {
    this.#producer ??= (async () => {
      const producer = this.#kafka.producer({
        createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
      })
      await producer.connect()
      return producer
    })()
    const message = { value: 'x'.repeat(100), ...(partition >= 0 && { partition }) }
    await (await this.#producer).send({ topic, messages: Array(count).fill(message) })
  }

  /** Writes until the situation ends. */
  stream(perSecond: number, options: Parameters<Stage['write']>[1] = {}): void {
    this.repeat(() => Promise.all([this.write(perSecond / 2, options), sleep(500)]))
  }

  async deleteRecords(offset: number): Promise<void> {
    const folder = mkdtempSync(join(tmpdir(), 'situation-'))
    try {
      const file = join(folder, 'offsets.json')
      writeFileSync(
        file,
        JSON.stringify({ version: 1, partitions: [{ topic: this.topic, partition: 0, offset }] }),
      )
      await this.runTool(`delete-records --offset-json-file ${file}`)
    } finally {
      rmSync(folder, { recursive: true })
    }
  }

  async setOffset(offset: number, topic = this.topic): Promise<void> {
    await this.#start('librdkafka', { group: this.group, topic, setOffset: offset }).finished
  }

  /** Resolves when the consumer runs, which may be before it has joined. */
  async consume(options: ActorOptions = {}, library = this.#library): Promise<Running> {
    const running = this.#start(library, {
      group: this.group,
      'auto.offset.reset': 'earliest',
      ...options,
    })
    await running.outputs((output) => output.includes('started'), readyMs)
    return running
  }

  /** Restarts the consumer whenever it exits, as a supervisor does. */
  supervise(options: ActorOptions): void {
    this.repeat(async () => {
      await this.#start(this.#library, {
        group: this.group,
        'auto.offset.reset': 'earliest',
        ...options,
      }).finished
      await sleep(2000)
    })
  }

  async produce(options: ActorOptions = {}): Promise<Running> {
    const running = this.#start('librdkafka', options)
    await running.outputs((output) => output.includes('started'), readyMs)
    return running
  }

  async stop(running: Running, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await end(running, signal)
  }

  async close(): Promise<void> {
    this.#isOver = true
    await Promise.all([...this.#running].map((running) => end(running, 'SIGKILL')))
    await Promise.allSettled(this.#loops)
    await (await this.#producer?.catch(() => null))?.disconnect()
  }

  #start(library: Library, options: ActorOptions): Running {
    const command = prepareActor(library)
    const words = Object.entries({ topic: this.topic, ...options }).map((pair) => pair.join('='))
    const running = start({ ...command, args: [...command.args, this.venue.bootstrap, ...words] })
    this.#running.add(running)
    return running
  }

  /** Runs until the situation ends. */
  repeat(work: () => Promise<unknown>): void {
    const loop = (async () => {
      while (!this.#isOver) await work()
    })()
    loop.catch((error) => console.error(`${this.topic}: ${error}`))
    this.#loops.push(loop)
  }
}
