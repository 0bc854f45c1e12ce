/** The small shell of the sessions in this directory. README.md describes its commands. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { readDuration } from '../../../src/base/duration.ts'
import type { Signal } from '../../../src/cli/run/machine.ts'
import { changeFaults, faultOf } from '../../../src/client/admin/faults.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { revert } from '../../../src/client/checkpoints/revert.ts'
import { Producer } from '../../../src/client/producer.ts'
import { unescaped } from '../../support/parse-transcript.ts'
import { type SimulatedCluster, socketOf } from './cluster.ts'
import { type Launch, type Piece, Process } from './process.ts'

const brokerActions = ['stop', 'kill', 'start', 'pause', 'resume']

/** Prints the records that `t` has got since the last time. */
const stored = "jackdaw consume t -g stored -e -q -f '(%k|%s)'"

const parseMs = (word: string) => (word === 'forever' ? Infinity : readDuration(word))

/** A mistyped word must fail its row, which could otherwise pass without reaching its case. */
function choose(word: string, choices: readonly string[]): string {
  if (!choices.includes(word)) throw new Error(`"${word}" is not one of ${choices.join(', ')}`)
  return word
}

function requireMs(word: string): number {
  const ms = parseMs(word)
  if (ms === null) throw new Error(`"${word}" is not a duration such as 5s`)
  return ms
}

/** Splits at a separator outside of single quotes. */
const split = (text: string, separator: string) =>
  text.split(new RegExp(`${separator}(?=(?:[^']*'[^']*')*[^']*$)`)).map((part) => part.trim())

function parsePieces(words: readonly string[]): Piece[] {
  return words.map((word) => {
    const [, count = '1', text = ''] = /^(?:(\d+)\*)?(.*)$/.exec(word)!
    const escaped = Buffer.from(text)
      .toString('latin1')
      .replace(/\\[\\nt]/g, decodeEscape)
    const { text: bytes } = unescaped(escaped)
    const copies = Array.from({ length: Number(count) }, (_, at) => bytes.replaceAll('%d', `${at}`))
    return parseMs(word) ?? Buffer.from(copies.join(''), 'latin1')
  })
}

const decodeEscape = (text: string) => ({ '\\n': '\n', '\\t': '\t' })[text] ?? text

function write(path: string, bytes: Buffer): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, bytes, { mode: 0o600 })
}

const filters: Record<string, (lines: string[], argument: string) => string[]> = {
  tail: (lines, count) => lines.slice(-Number(count)),
  grep: (lines, pattern) => lines.filter((line) => new RegExp(pattern).test(line)),
  sort: (lines) => lines.toSorted(),
  wc: (lines) => [String(lines.length)],
  paste: (lines) => [lines.join(' / ')],
}

function applyFilter(lines: string[], [name = '', text = '', ...more]: string[]): string[] {
  if (more.length > 0 || /^-\w/.test(text)) throw new Error(`${name} takes no options here`)
  return filters[choose(name, Object.keys(filters))]!(lines, text)
}

/** Cursor movements, the stamps of `terminal-guard.ts`, and two lines that are in many rows. */
const noise =
  /\r?\x1b\[[\d;]*[HJK]|(?<=\[)(\d{4};){3}|^Try: .* --help$|^Processed a total of 0 .*/gm

/** Both outputs in the order of writing, without blank lines. A `!` marks standard error. */
function listLines({ written }: Process): string[] {
  const runs: { side: string; text: string }[] = []
  for (const { side, bytes } of written) {
    if (runs.at(-1)?.side !== side) runs.push({ side, text: '' })
    runs.at(-1)!.text += bytes.toString('latin1')
  }
  return runs.flatMap(({ side, text }) =>
    (text.replace(noise, '').match(/[^\n]*[^ \n]/g) ?? []).map((line) =>
      side === 'stderr' ? `! ${line}` : line,
    ),
  )
}

export class Shell {
  readonly #cluster: SimulatedCluster
  readonly #jobs: { process: Process; finish(): Promise<string[]> }[] = []
  #own: Process | null = null
  #producer: Producer | null = null

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster
  }

  /** Returns the lines of output, with one character for each byte. */
  async run(line: string): Promise<string[]> {
    const lines: string[] = []
    for (const statement of split(line.replaceAll('; stored', `; ${stored}`), ';')) {
      const stages = split(statement, ' \\| ').map((stage) =>
        split(stage, ' +').map((word) => word.replaceAll("'", '')),
      )
      const isQuiet = stages[0]![0] === 'quiet' && stages[0]!.shift()
      const output = await this.#runPipeline(stages)
      lines.push(...(isQuiet && !/\[[12]\]$/.test(output.at(-1) ?? '') ? [] : output))
    }
    return lines
  }

  /** Jobs may outlive a table, but none may have failed unseen. */
  listFailedJobs(): string[] {
    return this.#jobs.flatMap(({ process }) => (process.code ? listLines(process).join('\n') : []))
  }

  async #runPipeline(stages: string[][]): Promise<string[]> {
    const cluster = this.#cluster
    const [name, first = '', ...rest] = stages[0]!
    if (name === 'sleep') await cluster.sleep(requireMs(first))
    else if (name === 'latency') cluster.net.slowMs = requireMs(first)
    else if (name === 'registry') cluster.isRegistryDown = Boolean(choose(first, ['stop']))
    else if (name === 'broker') await cluster.control(choose(first, brokerActions), Number(rest[0]))
    else if (name === 'transaction') await this.#call(() => this.#transact(first, rest))
    else if (name === 'fault') await this.#call(() => this.#inject(first, rest))
    else if (name === 'checkpoint' || name === 'revert') {
      const sockets = cluster.brokers.map(({ id }) => ({ id, socket: socketOf(id) }))
      await this.#call(() => (name === 'revert' ? revert : takeCheckpoint)(sockets, {}))
    } else if (name === 'write') write(first, Buffer.concat(parsePieces(rest) as Buffer[]))
    else if (name === 'kill' || name === 'wait') {
      const job = this.#jobs.splice(Number(name === 'wait' ? first : (rest[0] ?? 0)) - 1, 1)[0]!
      if (name === 'kill')
        job.process.signal(`SIG${choose(first, ['-INT', '-TERM', '-HUP']).slice(1)}` as Signal)
      return job.finish()
    } else {
      const isBackground = stages.at(-1)!.at(-1) === '&' && stages.at(-1)!.pop()
      const job = this.#start(stages)
      if (!isBackground) return job.finish()
      this.#jobs.push(job)
    }
    return []
  }

  #start(stages: string[][]) {
    const [sourceName, ...pieces] = stages[0]!
    const kind = ({ feed: 'pipe', type: 'typed' } as const)[sourceName!]
    const [words, ...later] = stages.slice(kind ? 1 : 0) as [string[], ...string[][]]
    let input: Launch['input'] = kind && { kind, pieces: parsePieces(pieces) }
    if (words.at(-2) === '<') input = { kind: 'file', pieces: [readFileSync(words.splice(-2)[1]!)] }
    const env: Record<string, string> = {}
    while (words[0]!.includes('='))
      Object.assign(env, Object.fromEntries([words.shift()!.split('=')]))
    const columns = words[0] === 'tty' && words.shift() ? Number(env.COLUMNS ?? 200) : undefined
    const linesMax = later[0]?.[0] === 'head' ? Number(later.shift()![1]) : undefined
    const launch = { words, env, columns, linesMax, ...(input && { input }) }
    const process = new Process(this.#cluster, launch)
    const finish = async () => {
      const hasEnded = await this.#cluster.until(() => process.code !== null)
      if (process.failure !== null) throw process.failure
      const lines = later.reduce(applyFilter, listLines(process))
      if (!hasEnded) throw new Error(`${words.join(' ')} is still running:\n${lines.join('\n')}`)
      if (process.code !== 0) lines.push(`${lines.pop() ?? ''} [${process.code}]`.trimStart())
      return lines
    }
    return { process, finish }
  }

  /** Runs client code of the test's own, and gives the brokers a moment to follow it up. */
  async #call(work: () => Promise<unknown>): Promise<void> {
    const results: PromiseSettledResult<unknown>[] = []
    this.#own ??= new Process(this.#cluster)
    this.#own.after(0, async () => results.push(...(await Promise.allSettled([work()]))))
    await this.#cluster.until(() => results.length > 0)
    if (results[0]?.status !== 'fulfilled') throw results[0]?.reason ?? new Error('timed out')
    await this.#cluster.sleep(100)
  }

  async #inject(api: string, [effect = '', topic]: string[]): Promise<void> {
    const delayMs = readDuration(effect)
    const isHeld = effect === 'hold' || effect === 'off'
    const answer = delayMs === null ? { error: effect } : { delayMs }
    const how = isHeld ? { hold: true } : { ...answer, times: 1_000_000 }
    const added = [faultOf(api, { api, topic, ...how })]
    const changes = effect === 'off' ? { removed: [api] } : { added }
    for (const { id } of this.#cluster.brokers) await changeFaults(socketOf(id), changes)
  }

  async #transact(outcome: string, [topicName, ...values]: string[]): Promise<void> {
    if (this.#producer === null) {
      const bootstrap = parseBootstrap(this.#cluster.bootstrap)
      this.#producer = new Producer({ bootstrap }, { transactionalId: 'tx' })
      await this.#producer.initTransactions()
    }
    const topic = await this.#producer.topic(topicName!)
    for (const value of values)
      topic.append(this.#own!.now(), Buffer.from(value[0]!), Buffer.from(value), [], 0)
    await this.#producer.flush()
    if (choose(outcome, ['commit', 'abort', 'open']) !== 'open')
      await this.#producer.endTransaction({ committed: outcome === 'commit' })
  }
}
