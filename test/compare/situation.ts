/** A random situation, in which the tools of both makers do the same. */
import { plainWord } from '../../src/base/shell-word.ts'
import { reportError } from '../../src/cli/run/report-error.ts'
import { tool as configs } from '../../src/cli/tools/configs/configs.ts'
import { tool as consoleConsumer } from '../../src/cli/tools/console-consumer/console-consumer.ts'
import { tool as consoleProducer } from '../../src/cli/tools/console-producer/console-producer.ts'
import { tool as consumerGroups } from '../../src/cli/tools/consumer-groups/consumer-groups.ts'
import { tool as deleteRecordsTool } from '../../src/cli/tools/delete-records/delete-records.ts'
import { tool as getOffsets } from '../../src/cli/tools/get-offsets/get-offsets.ts'
import { tool as topics } from '../../src/cli/tools/topics/topics.ts'
import { systemClock } from '../../src/host/clock.ts'
import type { Connection } from '../../src/wire/connection.ts'
import { scriptedMachine } from '../cli/machine.ts'
import type { SeededRandom } from '../sim/random.ts'
import { runApacheTool } from '../support/apache-tools.ts'
import type { Maker } from '../support/tools-and-brokers.ts'

export type Stage = { readonly address: string; readonly connection: Connection }

/** The broker for the tools of each maker. */
export type Stages = Readonly<Record<Maker, Stage>>

export type Situation = {
  /** What a person types for it. `$B` stands for `--bootstrap-server` and the address. */
  readonly commands: readonly string[]
  /** Plays it with the tools of both makers. Returns what is wrong with Jackdaw's. */
  play(stages: Stages): Promise<string[]>
}

/**
 * An option with its possible values, and the probability that it is there. A name without dashes
 * is a configuration of the client.
 */
export type Choice = readonly [chance: number, name: string, ...values: string[]]

export function drawOptions(random: SeededRandom, choices: readonly Choice[]): string[] {
  return choices.flatMap(([chance, name, ...values]) => {
    if (!random.chance(chance)) return []
    const value = values.length === 0 ? [] : [random.pick(values)]
    return name.startsWith('--') ? [name, ...value] : ['--command-property', `${name}=${value}`]
  })
}

/** Words as one types them in a shell. */
export const typed = (words: readonly string[]): string => words.map(plainWord).join(' ')

export type Outcome = { code: number; stdout: string; stderr: string }

const tools = {
  'console-producer': consoleProducer,
  'console-consumer': consoleConsumer,
  'consumer-groups': consumerGroups,
  'delete-records': deleteRecordsTool,
  'get-offsets': getOffsets,
  configs,
  topics,
}
export type ToolName = keyof typeof tools

const timeoutMs = 30_000
/** The exit code after the timeout. */
const killed = 137
const chunkBytes = 1 << 16

/**
 * Lines that console-producer cuts are in memory that the whole process shares, so it runs alone.
 */
let producing: Promise<unknown> = Promise.resolve()

/**
 * Runs a tool of a maker to its end. It gets no process of its own, because to start one takes
 * longer than most situations.
 */
export async function runTool(
  maker: Maker,
  name: ToolName,
  argv: readonly string[],
  stdin: Buffer = Buffer.alloc(0),
): Promise<Outcome> {
  if (maker === 'apache') {
    const ended = await runApacheTool(`kafka-${name}`, argv, stdin, { timeoutMs })
    return { code: ended.code, stdout: ended.stdout.toString(), stderr: ended.stderr.toString() }
  }
  const tool = tools[name]
  const scripted = scriptedMachine({ argv })
  const start: typeof scripted.stdin.start = ({ chunk, end }) => {
    for (let at = 0; at < stdin.length; at += chunkBytes) {
      chunk(stdin.subarray(at, at + chunkBytes))
    }
    end()
  }
  const machine = { ...scripted, clock: systemClock, stdin: { ...scripted.stdin, start } }
  const play = () => tool.run(machine).catch((error) => reportError(error, { tool, machine }))
  const playing = name === 'console-producer' ? producing.then(play) : play()
  if (name === 'console-producer') producing = playing
  return { code: await playing, stdout: scripted.out(), stderr: scripted.err() }
}

/** The faults with what both tools said, or nothing if there are none. */
export function withOutput(faults: string[], apache: Outcome, jackdaw: Outcome): string[] {
  // Apache's tool takes minutes to split a batch again and again.
  if (apache.code === killed && jackdaw.code !== killed) return []
  if (apache.code !== jackdaw.code) {
    faults.unshift(`exit code ${jackdaw.code}, not ${apache.code}`)
  }
  if (faults.length === 0) return []
  const beginning = ({ stderr }: Outcome) => stderr.split('\n').slice(0, 6).join('\n    ')
  return [...faults, `Apache's stderr: ${beginning(apache)}`, `Jackdaw's: ${beginning(jackdaw)}`]
}
