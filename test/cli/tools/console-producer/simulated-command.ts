/** Runs the whole producer, from its command line, on a scripted cluster and a simulated clock. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { onTestFinished, vi } from 'vitest'
import type { Machine, Signal } from '../../../../src/cli/run/machine.ts'
import { reportError } from '../../../../src/cli/run/report-error.ts'
import { tool } from '../../../../src/cli/tools/console-producer/console-producer.ts'
import { systemHost } from '../../../../src/client/settings.ts'
import { pause } from '../../../../src/host/clock.ts'
import type { Net } from '../../../../src/host/net.ts'
import type { Input } from '../../../../src/host/stdio.ts'
import { createTopics } from '../../../../src/protocol/apis/create-topics.ts'
import { describeConfigs } from '../../../../src/protocol/apis/describe-configs.ts'
import { producerConfigs } from '../../../../src/protocol/configs/producer.ts'
import { SchemaRegistry } from '../../../../src/registry/client/schema-registry.ts'
import { ScriptedCluster } from '../../../client/support/scripted-cluster.ts'
import { SeededRandom } from '../../../sim/random.ts'
import { scriptedMachine } from '../../machine.ts'

export const maxBlockMs = 4000
export const deliveryTimeoutMs = 10_000
/** How long a pipe's batch waits before the buffer grows. */
export const stallMs = 5000
/** The time between the lines of a slow stream, and between typed lines. */
export const lineGapMs = 1000

const realHost = { ...systemHost }
const stepMs = 100
/** More turns of the event loop than any step needs. */
const turnsMax = 10_000
const hasImmediate = () => process.getActiveResourcesInfo().includes('Immediate')
const limits = `--command-property max.block.ms=${maxBlockMs}`
const timeoutConfig = producerConfigs['delivery.timeout.ms']
const realTimeoutMs = timeoutConfig.default

export type InputKind = 'file' | 'pipe' | 'slow stream' | 'typed'

export interface Command {
  readonly input: InputKind
  readonly count: number
  readonly options?: string
  /** Makes each line a JSON record for this partition. */
  readonly partitionOf?: (line: number) => number
  readonly topic?: string
  /** By default, the buffer holds about 40 lines. Null leaves all sizes to the product. */
  readonly bufferBytes?: number | null
  readonly lineBytes?: number
  readonly linesPerChunk?: number
  /** The time between two chunks. */
  readonly gapMs?: number
  /** When the first line arrives. */
  readonly firstLineMs?: number
  /** When the chunk that starts with this line arrives. It replaces `gapMs` and `firstLineMs`. */
  readonly findArrivalMs?: (line: number) => number
  /** Runs `console-producer` instead of `jackdaw produce`. */
  readonly isKafkaTool?: boolean
  readonly machine?: Partial<Machine>
  /** The test fails if the command is still running then. */
  readonly runMsMax?: number
}

const formatLine = (number: number, bytes = 98): string =>
  `${`{"text":"line-${number}-`.padEnd(bytes - 3, 'x')}"}\n`

/** One broker with the topic `t`. */
export class Stage {
  readonly cluster: ScriptedCluster
  /** How long each response travels. */
  delayMs = 0
  /** While it's set, the broker accepts connections and reads nothing. */
  isSilent = false
  configs: Record<string, string> = {}
  signal = (_: Signal): void => {}
  /** How many lines the command has read. */
  readCount = 0
  /** Returns what the command has printed so far. */
  readStderr = (): string => ''
  #resumedAtMs = -1

  static async start(): Promise<Stage> {
    return new Stage(await ScriptedCluster.start(1))
  }

  private constructor(cluster: ScriptedCluster) {
    this.cluster = cluster
    cluster.addTopic('t', [1])
    this.broker
      .on(describeConfigs, ({ resources }) => ({
        results: resources.map((resource) => ({
          ...resource,
          errorCode: 0,
          errorMessage: null,
          configs: Object.entries(this.configs).map(([name, value]) => ({
            name,
            value,
            readOnly: false,
            isSensitive: false,
            synonyms: [],
          })),
        })),
      }))
      .on(createTopics, ({ topics }) => ({
        topics: topics.map(({ name }) => ({ name, errorCode: 0, errorMessage: null })),
      }))
  }

  get broker() {
    return this.cluster.brokers.get(1)!
  }

  /** The numbers of the stored lines, partition by partition. */
  get stored(): number[] {
    const values = this.cluster.topics.get('t')?.partitions.flatMap(({ values }) => values) ?? []
    return values.map((value) => Number(/line-(\d+)/.exec(value)![1]))
  }

  after(ms: number, run: () => void): void {
    this.cluster.clock.schedule(ms, run)
  }

  /** Stops the process for a while. As in Node.js, its overdue timers then run before it reads. */
  suspend(ms: number): void {
    this.cluster.clock.skip(ms)
    this.#resumedAtMs = this.cluster.clock.monotonic()
  }

  /** Returns the function that starts the broker again. */
  kill(): () => void {
    this.cluster.net.unreachable.add('b1:9092')
    this.broker.dropAll()
    return () => this.cluster.net.unreachable.clear()
  }

  async run(command: Command): Promise<{ code: number; stderr: string; endMs: number }> {
    const { clock } = this.cluster
    this.#replaceHost()
    const { topic = 't', bufferBytes = 4000, options = '', runMsMax = 300_000 } = command
    const sizes = bufferBytes === null ? '' : `--max-memory-bytes ${bufferBytes} --batch-size 1000`
    const words = `--bootstrap-server /scripted.sock --topic ${topic} ${sizes} ${limits} ${options}`
    const { err, ...base } = scriptedMachine({
      argv: words.trim().split(/ +/),
      env: {
        HOME: '/nonexistent',
        JACKDAW_HOME: '/nonexistent',
        SCHEMA_REGISTRY_URL: 'http://127.0.0.1:1',
      },
    })
    this.readStderr = err
    const machine: Machine = {
      ...base,
      ...(!command.isKafkaTool && { verb: 'produce' }),
      clock,
      stdin: this.#createInput(command),
      // Only a terminal asks questions.
      stderr: { ...base.stderr, isTerminal: command.machine?.readAnswer !== undefined },
      onSignal: (take) => {
        this.signal = take
      },
      ...command.machine,
    }
    let code: number | undefined
    void tool
      .run(machine)
      .catch((error) => reportError(error, { tool, machine }))
      .then((result) => {
        code = result
      })
    for (await this.#settle(); code === undefined; await this.#settle()) {
      if (clock.monotonic() >= runMsMax) throw new Error(`the command is still running:\n${err()}`)
      // Settling takes real time, and only a timer can start anything.
      while (!clock.hasTimerWithin(stepMs) && clock.monotonic() < runMsMax) clock.advance(stepMs)
      clock.advance(stepMs)
    }
    return { code, stderr: err(), endMs: clock.monotonic() }
  }

  /** Waits until only the clock can move things on, so that no result depends on real time. */
  async #settle(): Promise<void> {
    let turns = 0
    do {
      while (hasImmediate() && ++turns < turnsMax) await nextTurn()
      await vi.dynamicImportSettled()
    } while (hasImmediate() && turns < turnsMax)
  }

  #replaceHost(): void {
    const { net, clock } = this.cluster
    const connect: Net['connect'] = async (_, events) => {
      const read = (bytes: Uint8Array) =>
        clock.monotonic() > this.#resumedAtMs
          ? events.data(bytes)
          : this.after(1, () => events.data(bytes))
      const data = (bytes: Uint8Array) =>
        this.delayMs === 0 ? read(bytes) : this.after(this.delayMs, () => read(bytes))
      if (this.delayMs > 0) await pause(clock, this.delayMs)
      const socket = await net.connect({ host: 'b1', port: 9092 }, { ...events, data })
      const write = socket.write.bind(socket)
      socket.write = (pieces) => this.isSilent || write(pieces)
      return socket
    }
    Object.assign(systemHost, { net: { connect }, clock, random: new SeededRandom(1) })
    stubRegistry()
    // A timeout on the command line would turn off a feed's patience.
    Object.assign(timeoutConfig, { default: deliveryTimeoutMs })
    onTestFinished(() => {
      Object.assign(timeoutConfig, { default: realTimeoutMs })
      Object.assign(systemHost, realHost)
      vi.restoreAllMocks()
    })
  }

  #createInput({ input, count, firstLineMs = 0, partitionOf, ...given }: Command): Input {
    const { clock } = this.cluster
    const isSlow = input === 'slow stream' || input === 'typed'
    const { gapMs = isSlow ? lineGapMs : 0, linesPerChunk = isSlow ? 1 : 10, lineBytes } = given
    const { findArrivalMs = (line) => firstLineMs + ((line - 1) / linesPerChunk) * gapMs } = given
    /** As with real input, a chunk is overwritten once two more have arrived. */
    let reused: Buffer[] | null = input === 'typed' ? null : []
    let take: Parameters<Input['start']>[0] | null = null
    let isPaused = false
    let next = 0
    const deliver = () => {
      if (isPaused || take === null || next > count) return
      const dueMs = findArrivalMs(next + 1) - clock.monotonic()
      if (dueMs > 0) return this.after(dueMs, deliver)
      const length = Math.min(linesPerChunk, count - next)
      const lines = Array.from({ length }, (_, index) => next + index + 1).map((line) =>
        partitionOf
          ? `${JSON.stringify({ partition: partitionOf(line), value: formatLine(line) })}\n`
          : formatLine(line, lineBytes),
      )
      next += length || 1
      if (length === 0) return take.end()
      this.readCount = next
      const chunk = Buffer.from(lines.join(''))
      if (reused !== null && reused.push(chunk) > 2) reused.shift()!.fill('?')
      take.chunk(chunk)
      setImmediate(deliver)
    }
    const resume = () => {
      isPaused = false
      setImmediate(deliver)
    }
    const drain = () => {
      reused = null
      resume()
    }
    return {
      isTerminal: input === 'typed',
      ...(input === 'file' && { sizeBytes: count * formatLine(1, lineBytes).length }),
      ...((input === 'pipe' || input === 'slow stream') && { drain }),
      start(receiver) {
        take = receiver
        resume()
      },
      pause() {
        isPaused = true
      },
      resume,
    }
  }
}

/** Gives `--schema latest` a schema for the lines, without a server. */
function stubRegistry(): void {
  const fields = [{ name: 'text', type: 'string' }]
  const schema = JSON.stringify({ type: 'record', name: 'Line', fields })
  const version = {
    subject: 't-value',
    version: 1,
    id: 1,
    schemaType: 'AVRO',
    references: [],
    schema,
  }
  const { prototype } = SchemaRegistry
  vi.spyOn(prototype, 'getKafkaClusterId').mockResolvedValue(null)
  vi.spyOn(prototype, 'listVersions').mockImplementation(async (subject) =>
    subject === version.subject ? [1] : [],
  )
  vi.spyOn(prototype, 'getVersion').mockResolvedValue(version)
}
