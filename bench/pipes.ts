/**
 * `console-producer` and `console-consumer` as parts of a pipe, against kcat in each mode, and
 * against Apache Kafka's tools with plain lines. All use the same broker, one after another.
 *
 *   npm run bench -- pipes      ROUNDS=2 LINES=1000000 MODES=in-plain,out-json as the environment
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createTopics, deleteTopics } from '../src/client/admin/topics.ts'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { Cluster } from '../src/client/cluster.ts'
import { orThrow } from '../src/client/result.ts'
import { startJackdaw } from '../test/support/jackdaw-cluster.ts'
import type { Command } from '../test/support/processes.ts'
import { ours, type Rival, rivals, theirs } from './support/contestants.ts'
import {
  cpuSecondsUsed,
  type Measured,
  measure,
  peakMbOf,
  secondsOf,
  sideBySide,
} from './support/measure.ts'
import { each, print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 2)
const count = Number(process.env.LINES ?? 1_000_000)

const lines = {
  plain: value,
  long: (i: number) => value(i).padEnd(100, '.'),
  keyed: (i: number) => `key-${i % 1000}:${value(i)}`,
  headers: (i: number) => `trace:${i % 10}\t${value(i)}`,
  json: (i: number) => JSON.stringify({ key: `key-${i % 1000}`, value: value(i) }),
}
type Input = keyof typeof lines

/** The arguments of the tools. Apache Kafka's tools take part where `apache` is set. */
type Mode = {
  readonly jackdaw: readonly string[]
  readonly kcat: readonly string[]
  readonly apache?: boolean
  /** What the lines are, or for a consumer what the topic has. */
  readonly input: Input
  /** For kcat, if it cannot read those of Jackdaw. */
  readonly kcatInput?: Input
  /** Standard input is the file itself instead of a pipe. */
  readonly isRedirected?: boolean
  /** The text in the wanted lines, for which kcat needs grep. */
  readonly filter?: string
}

const plain: Mode = { input: 'plain', jackdaw: [], kcat: [], apache: true }
const compressed = (codec: string): Mode => ({
  input: 'plain',
  jackdaw: ['--compression-codec', codec],
  kcat: ['-z', codec],
})

const into: Record<string, Mode> = {
  plain,
  file: { input: 'long', jackdaw: [], kcat: [], isRedirected: true },
  keyed: {
    input: 'keyed',
    jackdaw: ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:'],
    kcat: ['-K', ':'],
  },
  // kcat gives the same headers to all lines: it cannot read them from its input.
  headers: {
    input: 'headers',
    jackdaw: ['--reader-property', 'parse.headers=true'],
    kcat: ['-H', 'trace=1'],
  },
  // kcat cannot read JSON, so it gets the same records as lines with keys.
  json: { input: 'json', kcatInput: 'keyed', jackdaw: ['--input', 'jsonl'], kcat: ['-K', ':'] },
  gzip: compressed('gzip'),
  snappy: compressed('snappy'),
  lz4: compressed('lz4'),
  zstd: compressed('zstd'),
}

const outOf: Record<string, Mode> = {
  plain,
  keyed: {
    input: 'keyed',
    jackdaw: ['--formatter-property', 'print.key=true'],
    kcat: ['-K', ':'],
  },
  headers: {
    input: 'headers',
    jackdaw: ['--formatter-property', 'print.headers=true'],
    kcat: ['-f', '%h\\t%s\\n'],
  },
  json: { input: 'keyed', jackdaw: ['--output', 'jsonl'], kcat: ['-J'] },
  grep: { input: 'plain', jackdaw: ['--grep', '77 the'], kcat: [], filter: '77 the' },
}

const modes = process.env.MODES?.split(',') ?? [
  ...Object.keys(into).map((name) => `in-${name}`),
  ...Object.keys(outOf).map((name) => `out-${name}`),
]

const folder = mkdtempSync(join(tmpdir(), 'bench-'))
const files = new Map<Input, string>()
/** The topics from which the consumers read, by what they have. */
const topics = new Map<Input, string>()
const jackdaw = await startJackdaw()
const admin = new Cluster({ bootstrap: parseBootstrap(jackdaw.bootstrap) })
try {
  for (const [name, mode] of Object.entries(into)) {
    if (modes.includes(`in-${name}`)) await produce(name, mode)
  }
  for (const [name, mode] of Object.entries(outOf)) {
    if (modes.includes(`out-${name}`)) await consume(name, mode)
  }
} finally {
  admin.close()
  await jackdaw.stop()
  rmSync(folder, { recursive: true, force: true })
}
print([`medians of ${rounds} rounds; a ratio above 1: ours is better`])

async function produce(name: string, mode: Mode): Promise<void> {
  for (const input of [mode.input, mode.kcatInput ?? mode.input]) fileOf(input)
  const results = await sideBySide(rivalsOf(mode), rounds, async (rival, round) => {
    const topic = `in-${name}-${rival}-${round}`
    await create(topic)
    const command = producerOf(rival, topic, mode)
    const input = rival === 'kcat' ? (mode.kcatInput ?? mode.input) : mode.input
    const measured = mode.isRedirected
      ? await measure(redirectInput(command, fileOf(input)))
      : await measure(command, fileOf(input))
    for (const result of (await deleteTopics(admin, [topic])).values()) orThrow(result)
    return measured
  })
  report(`${count} lines in, ${name}`, results, mode)
}

function redirectInput({ command, args, ...rest }: Command, file: string): Command {
  return { ...rest, command: 'sh', args: ['-c', 'exec "$@" < "$0"', file, command, ...args] }
}

async function consume(name: string, mode: Mode): Promise<void> {
  const topic = topics.get(mode.input) ?? (await filledTopic(mode.input))
  const results = await sideBySide(rivalsOf(mode), rounds, (rival) =>
    measure(consumerOf(rival, topic, mode)),
  )
  const found = new Set(Object.values(results).flatMap((all) => all.map(({ lines }) => lines)))
  if (found.size > 1) throw new Error(`they do not agree on ${name}: ${[...found].join(', ')}`)
  report(`${count} lines out, ${name}`, results, mode)
}

async function filledTopic(input: Input): Promise<string> {
  const topic = `out-${input}`
  topics.set(input, topic)
  await create(topic)
  await measure(producerOf('jackdaw', topic, into[input]!), fileOf(input))
  return topic
}

function rivalsOf({ apache = false }: Mode): Rival[] {
  return rivals.filter((rival) => rival !== 'apache' || apache)
}

function producerOf(rival: Rival, topic: string, mode: Mode): Command {
  const { bootstrap } = jackdaw
  switch (rival) {
    case 'jackdaw':
      return ours('console-producer', bootstrap, ['--topic', topic, ...mode.jackdaw])
    case 'apache':
      return theirs('kafka-console-producer', bootstrap, ['--topic', topic, ...mode.jackdaw])
    case 'kcat':
      return {
        command: 'kcat',
        args: ['-b', bootstrap, '-P', '-t', topic, '-X', 'acks=all', ...mode.kcat],
      }
  }
}

function consumerOf(rival: Rival, topic: string, { filter, ...mode }: Mode): Command {
  const { bootstrap } = jackdaw
  const end = filter === undefined ? ['--max-messages', String(count)] : ['--to', 'now']
  const args = ['--topic', topic, ...(filter === undefined ? ['--from-beginning'] : []), ...end]
  switch (rival) {
    case 'jackdaw':
      return ours('console-consumer', bootstrap, [...args, ...mode.jackdaw])
    case 'apache':
      return theirs('kafka-console-consumer', bootstrap, [...args, ...mode.jackdaw])
    case 'kcat': {
      const own = ['-b', bootstrap, '-C', '-t', topic, '-o', 'beginning', '-e', '-q', ...mode.kcat]
      if (filter === undefined) return { command: 'kcat', args: own }
      return { command: 'sh', args: ['-c', `kcat ${own.join(' ')} | grep '${filter}'`] }
    }
  }
}

function report(what: string, results: Partial<Record<Rival, Measured[]>>, { filter }: Mode): void {
  row(`${what}, s`, each(results, secondsOf), 2)
  // With grep, the measured process of kcat is only its shell.
  const own = filter === undefined ? results : { ...results, kcat: [] }
  row('   processor time, s', each(own, cpuSecondsUsed), 2)
  row('   peak memory, MB', each(own, peakMbOf), 0)
}

async function create(name: string): Promise<void> {
  const created = await createTopics(admin, [{ name, partitions: 1 }])
  for (const result of created.values()) orThrow(result)
}

function value(i: number): string {
  return `${i} the quick brown jackdaw jumps over the lazy dog and reads every line it finds`.slice(
    0,
    90,
  )
}

function fileOf(input: Input): string {
  const known = files.get(input)
  if (known !== undefined) return known
  const path = join(folder, `${input}.txt`)
  let text = ''
  for (let i = 0; i < count; i++) text += `${lines[input](i)}\n`
  writeFileSync(path, text)
  files.set(input, path)
  return path
}
