/** Runs a command line as `cli/main.ts` does, but in the test's process and on simulated time. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { vi } from 'vitest'
import { readDuration } from '../../../src/base/duration.ts'
import { wrapLines } from '../../../src/cli/output/prose.ts'
import { runProgram } from '../../../src/cli/program/program.ts'
import { findRoute } from '../../../src/cli/program/route.ts'
import { exitCodeOf, type Machine, type Signal } from '../../../src/cli/run/machine.ts'
import { runTool } from '../../../src/cli/run/run-tool.ts'
import { findTool } from '../../../src/cli/tools.ts'
import { commandNames } from '../../../src/compat/command-names.ts'
import { pause } from '../../../src/host/clock.ts'
import { type Foreground, systemProcesses } from '../../../src/host/processes.ts'
import type { Input, Output } from '../../../src/host/stdio.ts'
import { Machine as SimMachine } from '../../sim/world/machine.ts'
import type { SimulatedCluster } from './cluster.ts'
import { registryUrl, serveRegistry } from './registry.ts'

/** Bytes, or a pause in milliseconds. After an infinite pause, the input stays open. */
export type Piece = Buffer | number

export interface Launch {
  readonly words: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  readonly input?: { readonly kind: 'pipe' | 'file' | 'typed'; readonly pieces: readonly Piece[] }
  /** Makes both outputs a terminal of this width. */
  readonly columns?: number | undefined
  /** The reader of stdout closes the pipe after this many lines. */
  readonly linesMax?: number | undefined
}

const chunkBytes = 64 * 1024
const toChunks = (bytes: Buffer): Piece[] =>
  Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, index) =>
    bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  )

/** Jackdaw's own commands that need no more than a connection to the brokers. */
const clientCommands = ['apply', 'copy', 'export', 'find', 'redrive']

class Exit extends Error {}

export class Process extends SimMachine {
  readonly written: { readonly side: 'stdout' | 'stderr'; readonly bytes: Buffer }[] = []
  code: number | null = null
  /** Set if the command doesn't exist or has crashed, which no row may expect. */
  failure: Error | null = null
  readonly #cluster: SimulatedCluster
  #takeSignal: ((signal: Signal) => void) | null = null
  #onReaderGone = () => {}
  #onExit = () => {}
  /** The program of `--exec`, once it has started. */
  child: Process | null = null

  constructor(cluster: SimulatedCluster, launch?: Launch) {
    super('client', cluster.time)
    this.#cluster = cluster
    if (launch === undefined) return
    serveRegistry(cluster)
    vi.spyOn(systemProcesses, 'startForeground').mockImplementation(async (command) =>
      (cluster.client as Process).#startChild(command),
    )
    vi.spyOn(process, 'exit').mockImplementation((code) => {
      throw new Exit(String(code))
    })
    this.after(0, () =>
      this.#run(launch).catch((error) => {
        if (!(error instanceof Exit)) {
          this.failure = error
          this.#write('stderr', `${error.stack}\n`)
        }
        this.exit(error instanceof Exit ? Number(error.message) : 1)
      }),
    )
  }

  override after(ms: number, run: () => void) {
    return super.after(ms, () => {
      Object.assign(this.#cluster, { client: this, hasClientRun: true })
      run()
    })
  }

  read(side: 'stdout' | 'stderr'): Buffer {
    return Buffer.concat(this.written.flatMap((each) => (each.side === side ? each.bytes : [])))
  }

  signal(signal: Signal | 'SIGKILL'): void {
    this.after(0, () => {
      if (signal !== 'SIGKILL') this.child?.signal(signal)
      const take = this.#takeSignal
      this.#takeSignal = null
      if (signal === 'SIGKILL') this.exit(137)
      else if (take === null) this.exit(exitCodeOf[signal])
      else take(signal)
    })
  }

  exit(code: number): void {
    this.code ??= code
    this.end()
    this.#cluster.net.ended(this)
    this.#onExit()
  }

  /** The child's output appears when it ends. */
  #startChild({ file, args, env, input }: Foreground) {
    if (file !== 'load' && file !== 'jackdaw')
      throw Object.assign(new Error(`spawn ${file} ENOENT`), { code: 'ENOENT' })
    const child = new Process(this.#cluster, {
      words: [file, ...args],
      env: env as Record<string, string>,
      input: { kind: 'file', pieces: [readFileSync(input!)] },
    })
    this.child = child
    const ended = new Promise<{ code: number | null; signal: null }>((resolve) => {
      child.#onExit = () =>
        this.after(0, () => {
          this.written.push(...child.written)
          resolve({ code: child.code, signal: null })
        })
    })
    return { pid: 0, ended, send() {} }
  }

  /** `load [DURATION [CODE]]` prints its input after that time. It answers a signal with 0. */
  async #load([duration = '1ms', code = '0']: readonly string[], launch: Launch): Promise<never> {
    this.#takeSignal = () => this.exit(0)
    await pause(this, readDuration(duration)!)
    this.#write('stdout', launch.input!.pieces[0] as Buffer)
    throw new Exit(code)
  }

  async #run(launch: Launch): Promise<never> {
    const [name = '', ...argv] = launch.words
    if (name === 'load') return this.#load(argv, launch)
    const { folder } = this.#cluster
    const stdin = this.#createInput(launch.input ?? { kind: 'pipe', pieces: [] })
    const machine: Machine = {
      argv,
      env: {
        HOME: folder,
        XDG_CONFIG_HOME: folder,
        JACKDAW_HOME: join(folder, 'home'),
        JACKDAW_SPINNER: 'never',
        NO_COLOR: '1',
        SCHEMA_REGISTRY_URL: registryUrl,
        ...launch.env,
      },
      stdin,
      stdout: this.#createOutput('stdout', launch),
      stderr: this.#createOutput('stderr', launch),
      clock: this,
      commands: commandNames(name, name.replace(/^kafka-/, '')),
      readAnswer: async () => {
        const { ANSWER = 'n', ANSWER_MS } = launch.env ?? {}
        if (ANSWER_MS !== undefined) await pause(this, Number(ANSWER_MS))
        return `${ANSWER}\n`
      },
      onSignal: (take) => {
        this.#takeSignal = take
      },
    }
    if (name !== 'jackdaw') {
      const load = findTool(name)
      if (!load) throw new Error(`there is no command ${name}`)
      return runTool(await load(), machine)
    }
    const route = await findRoute(machine)
    if (route.kind === 'program' && clientCommands.includes(argv[0]!))
      process.exit(await runProgram(machine))
    if (route.kind !== 'tool') throw new Error(`jackdaw ${argv[0]} needs real processes`)
    return runTool(route.tool, route.machine, route)
  }

  #write(side: 'stdout' | 'stderr', data: string | Uint8Array): void {
    if (this.code === null) this.written.push({ side, bytes: Buffer.from(data) })
  }

  #createOutput(side: 'stdout' | 'stderr', launch: Launch): Output {
    const { columns, linesMax = Infinity } = launch
    const isFile = side === 'stdout' && launch.env?.FILE !== undefined
    const isClosed = () =>
      side === 'stdout' && linesMax < Infinity && `${this.read(side)}`.split('\n').length > linesMax
    const write = (data: string | Uint8Array) => {
      if (isClosed()) throw Object.assign(new Error('EPIPE'), { code: 'EPIPE', syscall: 'write' })
      const isProse = side === 'stderr' && columns !== undefined && typeof data === 'string'
      this.#write(side, isProse ? wrapLines(data, columns) : data)
      if (isClosed()) this.after(1, () => this.#onReaderGone())
    }
    return {
      isFile,
      isTerminal: columns !== undefined && !isFile,
      columns: () => columns ?? 80,
      rows: () => 24,
      write,
      writeLater: async (bytes) => write(bytes),
      onReaderGone: (gone) => {
        this.#onReaderGone = gone
      },
    }
  }

  #createInput({ kind, pieces }: NonNullable<Launch['input']>): Input {
    const rest = pieces.flatMap((piece) => (typeof piece === 'number' ? piece : toChunks(piece)))
    let take: Parameters<Input['start']>[0] | null = null
    let [isPaused, isWaiting] = [false, false]
    const deliver = () => {
      if (isPaused || isWaiting || take === null) return
      const piece = rest.shift()
      isWaiting = true
      if (piece === Infinity) return
      this.after(typeof piece === 'number' ? piece : 0, () => {
        if (piece === undefined) return take!.end()
        isWaiting = false
        if (typeof piece !== 'number') take!.chunk(Buffer.from(piece))
        deliver()
      })
    }
    const resume = () => {
      isPaused = false
      deliver()
    }
    const file = Buffer.concat(pieces.filter((piece) => typeof piece !== 'number'))
    return {
      isTerminal: kind === 'typed',
      ...(kind === 'pipe' && { drain: resume }),
      ...(kind === 'file' && {
        sizeBytes: file.length,
        bookmark: () => (into, offset) => file.copy(into, 0, Math.min(offset, file.length)),
      }),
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
