/**
 * `produce`, `consume` and Kafka's console tools as parts of a pipe, beside kcat, on three
 * partitions. Then one option at a time, and `find`, `copy` and `redrive`, beside the plain
 * command.
 *
 *   npm run bench -- pipes      ROUNDS=3 LINES=1000000 JOBS=main|sweep|REGEX as the environment
 */
import { jackdawCommand } from '../test/support/jackdaw-cluster.ts'
import type { Command } from '../test/support/processes.ts'
import { type Rival, rivals, theirs } from './support/contestants.ts'
import {
  type Measured,
  measure,
  median,
  peakMbOf,
  secondsOf,
  sideBySide,
} from './support/measure.ts'
import { type ContentName, startPipeFixture } from './support/pipe-fixture.ts'
import {
  type Content,
  contents,
  type Job,
  mainJobs,
  sweptJobs,
  tunedKcat,
} from './support/pipe-jobs.ts'
import { each, print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 3)
const lineCount = Number(process.env.LINES ?? 1_000_000)
const wanted = process.env.JOBS ?? ''

const fixture = await startPipeFixture()
const { kafka, schemaFile } = fixture
try {
  const isWanted = (job: Job, part: string) =>
    wanted === part || new RegExp(wanted).test(titleOf(job))
  for (const job of mainJobs.filter((job) => isWanted(job, 'main'))) report(job, await compare(job))
  print([`medians of ${rounds} rounds with ${lineCount} lines; a ratio above 1: ours is better`])
  for (const job of sweptJobs.filter((job) => isWanted(job, 'sweep'))) await sweep(job)
  print([
    'the plain command is "produce" or "consume --to end" with lines, run in turn with each job',
  ])
} finally {
  await fixture.stop()
}

function titleOf([command, content = 'lines']: Job): string {
  return `${command} (${content})`
}

function isWriting([command]: Job): boolean {
  return /^(produce|console-producer)/.test(command)
}

function report(job: Job, results: Partial<Record<Rival, Measured[]>>): void {
  const printed = new Set(Object.values(results).flatMap((runs) => runs.map(({ lines }) => lines)))
  if (printed.size > 1)
    throw new Error(`${titleOf(job)} printed ${[...printed].join(' and ')} lines`)
  row(`${titleOf(job)}, s`, each(results, secondsOf), 2)
  row('   peak memory, MB', each(results, peakMbOf), 0)
}

function listRivals([command, , kcat]: Job): Rival[] {
  const isKafkas = /^console-\w+( --from-beginning.*)?$/.test(command)
  return rivals.filter(
    (rival) => ({ jackdaw: true, kcat: kcat !== undefined, apache: isKafkas })[rival],
  )
}

function compare(job: Job): Promise<Partial<Record<Rival, Measured[]>>> {
  return sideBySide(listRivals(job), rounds, (rival) => run(job, rival))
}

async function sweep(job: Job): Promise<void> {
  const plainJob: Job = [isWriting(job) ? 'produce' : 'consume --to end']
  const { plain, ...results } = await sideBySide([...listRivals(job), 'plain'], rounds, (rival) =>
    rival === 'plain' ? run(plainJob, 'jackdaw') : run(job, rival),
  )
  const plainSeconds = median(plain!.map(secondsOf))
  row(`${titleOf(job)}, s`, each(results, secondsOf), 2)
  row('   peak memory, MB', each(results, peakMbOf), 0)
  row(
    '   times the plain command',
    { jackdaw: median(results.jackdaw!.map(secondsOf)) / plainSeconds },
    1,
  )
}

function run(job: Job, rival: Rival): Promise<Measured> {
  const [line, content = 'lines'] = job
  return fixture.withTopic(async (target) => {
    // `redrive` remembers what it has sent, so each round needs new dead letters.
    if (line.startsWith('redrive')) {
      return fixture.withTopic(async (source) => {
        await fill(source, content)
        return measure(commandOf(job, rival, source, target))
      })
    }
    const topic = isWriting(job)
      ? target
      : await fixture.findTopic(content, (empty) => fill(empty, content))
    const command = commandOf(job, rival, topic, target)
    if (!isWriting(job))
      return await measure(line.startsWith('find') ? allowNoMatch(command) : command)
    const file = fixture.findFile(content, countLines(content))
    return await (line.endsWith('< FILE')
      ? measure(redirect(command, file))
      : measure(command, file))
  })
}

function commandOf(job: Job, rival: Rival, topic: string, target: string): Command {
  const [line, content = 'lines', kcat = ''] = job
  const broker = kafka.bootstrapServers
  const split = (text: string) => text.split(' ').filter((word) => word !== '')
  if (rival === 'kcat') {
    const mode = isWriting(job) ? '-P -X acks=all' : `-C -o beginning -e -q ${tunedKcat}`
    return { command: 'kcat', args: split(`-b ${broker} -t ${topic} ${mode} ${kcat}`) }
  }
  const values: Record<string, string> = {
    BROKER: broker,
    COUNT: String(countLines(content)),
    GROUP: target,
    REGISTRY: kafka.schemaRegistryUrl,
    SCHEMA: schemaFile,
    TARGET: target,
  }
  const [name = '', ...options] = split(line.replace('< FILE', '')).map(
    (word) => values[word] ?? word,
  )
  const words = [...(name.startsWith('console-') ? ['--topic'] : []), topic, ...options]
  if (rival === 'apache') return theirs(`kafka-${name}`, broker, words)
  // As in the README, Jackdaw finds the local cluster and reaches it over its unix socket.
  return jackdawCommand('jackdaw', [name, ...words], { JACKDAW_HOME: kafka.home })!
}

function redirect({ command, args, ...rest }: Command, file: string): Command {
  return { ...rest, command: 'sh', args: ['-c', 'exec "$@" < "$0"', file, command, ...args] }
}

/** `find` exits with 1 if nothing matches. The measured memory is then that of the shell. */
function allowNoMatch({ command, args, ...rest }: Command): Command {
  return { ...rest, command: 'sh', args: ['-c', '"$0" "$@" || [ $? = 1 ]', command, ...args] }
}

function fill(topic: string, content: ContentName): Promise<Measured> {
  const { options = '' }: Content = contents[content]
  const file = fixture.findFile(content, countLines(content))
  return measure(commandOf([`produce ${options}`], 'jackdaw', topic, topic), file)
}

function countLines(content: ContentName): number {
  const { share = 1 }: Content = contents[content]
  return Math.ceil(lineCount * share)
}
