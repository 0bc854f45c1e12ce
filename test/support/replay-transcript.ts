/**
 * Runs a transcript with any tools against any cluster, and reports the differences. `Tools` and
 * `ReplayCluster` provide Apache Kafka or Jackdaw.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type Bindings,
  compareOutput,
  withoutClientWarnings,
  withoutProgress,
} from './compare-output.ts'
import { jackdawCommand, noCluster } from './jackdaw-cluster.ts'
import {
  type CommandStep,
  type Expectation,
  splitWords,
  type Transcript,
} from './parse-transcript.ts'
import { holdPort } from './ports.ts'
import {
  type Command,
  end,
  type Finished,
  type Running,
  type StartOptions,
  start,
} from './processes.ts'

/** The command for a tool's name. Null if these tools have none. */
export type Tools = (tool: string, args: readonly string[]) => Command | null

export type ReplayCluster = {
  /** The addresses of all brokers, separated by commas. */
  bootstrap: string
  startBroker(id: number): Promise<void>
  stopBroker(id: number): Promise<void>
  /**
   * Whether the cluster may confirm a change before all brokers know it. Commands that only read
   * are then retried for a while.
   */
  isReadLate?: boolean
  /** Replaces real processes and real time. */
  simulation?: System
}

type System = { start: typeof start; pause(ms: number): Promise<void>; now(): number }

const realSystem: System = { start, pause, now: () => performance.now() }

/**
 * A command with an unexpected answer: its line in the transcript, the command, and the difference.
 */
export type Difference = { line: number; what: string; text: string }

const untilMs = 60_000
const awaitMs = 60_000
const lateMs = 5_000

/** Called with an unexpected answer: the line of its step, and the result. */
export type Heard = (line: number, finished: Finished) => void

/** All differences from the transcript. It has passed if there are none. */
export async function replay(
  transcript: Transcript,
  tools: Tools,
  cluster: ReplayCluster,
  heard: Heard = () => {},
): Promise<Difference[]> {
  const folder = mkdtempSync(join(tmpdir(), 'transcript-'))
  const scene: Scene = {
    transcript,
    tools,
    cluster,
    system: cluster.simulation ?? realSystem,
    heard,
    folder,
    bindings: new Map(),
    background: new Map(),
    stopped: new Set(),
    differences: [],
    helpers: [],
  }
  try {
    await startHelpers(scene)
    for (const step of transcript.steps) {
      try {
        await perform(scene, step)
      } catch (error) {
        const text = error instanceof Error ? error.message : String(error)
        scene.differences.push({ line: step.line, what: step.kind, text: `  ${text}` })
        // If a background command does not start, all later steps are meaningless.
        break
      }
    }
  } finally {
    for (const { running } of scene.background.values()) await end(running, 'SIGKILL')
    for (const id of scene.stopped) await cluster.startBroker(id)
    for (const stop of scene.helpers) await stop()
    rmSync(folder, { recursive: true, force: true })
  }
  return scene.differences
}

type Scene = {
  transcript: Transcript
  tools: Tools
  cluster: ReplayCluster
  system: System
  heard: Heard
  folder: string
  bindings: Bindings
  background: Map<string, { running: Running; step: CommandStep }>
  stopped: Set<number>
  differences: Difference[]
  /** Functions that stop what the commands need. */
  helpers: (() => unknown)[]
}

/**
 * Starts what the commands name: `<registry>`, a schema registry of the cluster, and
 * `<host:port:nowhere>`, where nothing listens.
 */
async function startHelpers({ transcript, cluster, bindings, helpers }: Scene): Promise<void> {
  const isNamed = (name: string) =>
    transcript.steps.some((step) => step.kind === 'command' && step.source.includes(name))
  if (isNamed('<host:port:nowhere>')) {
    const { port, release } = await holdPort()
    bindings.set('host:port:nowhere', `127.0.0.1:${port}`)
    helpers.push(release)
  }
  if (isNamed('<registry>')) {
    const options = ['--port', '0', '--bootstrap-server', cluster.bootstrap]
    const registry = start(jackdawCommand('jackdaw', ['schemas', 'serve', ...options], noCluster)!)
    helpers.push(() => end(registry, 'SIGINT'))
    await registry.outputs((output) => /http:\S+\n/.test(output), awaitMs)
    bindings.set('registry', /http:\S+/.exec(registry.stdout().toString())![0])
  }
}

async function perform(scene: Scene, step: Transcript['steps'][number]): Promise<void> {
  switch (step.kind) {
    case 'command':
      if (step.name === null) return foreground(scene, step)
      scene.background.set(step.name, { running: launch(scene, step), step })
      return
    case 'await': {
      const { running } = backgroundOf(scene, step.name)
      const pattern = patternOf(step.pattern)
      return running.outputs((output) => pattern.test(toBytes(output)), awaitMs)
    }
    case 'wait':
    case 'kill': {
      const { running, step: command } = backgroundOf(scene, step.name)
      scene.background.delete(step.name)
      const finished =
        step.kind === 'kill' ? await end(running, step.signal) : await running.finished
      judge(scene, { ...command, line: step.line }, step.expected, finished)
      return
    }
    case 'file':
      writeFileSync(
        join(scene.folder, text(step.name)),
        Buffer.from(filled(step.stdin, scene), 'latin1'),
      )
      return
    case 'broker-stop':
      scene.stopped.add(step.id)
      return scene.cluster.stopBroker(step.id)
    case 'broker-start':
      await scene.cluster.startBroker(step.id)
      scene.stopped.delete(step.id)
  }
}

/**
 * A pattern in the multi-line mode. `\Z` is the end of the output, and after a leading `(?s)` a dot
 * matches a newline, too.
 */
function patternOf(text: string): RegExp {
  const source = text.replace(/^\(\?s\)/, '').replaceAll('\\Z', '(?![^])')
  return new RegExp(source, text.startsWith('(?s)') ? 'ms' : 'm')
}

async function foreground(scene: Scene, step: CommandStep): Promise<void> {
  const { pause, now } = scene.system
  const { until, untilEmpty } = step.modifiers
  const pattern = until === null ? null : patternOf(until)
  const enough = (finished: Finished) =>
    pattern !== null
      ? pattern.test(latin(finished.stdout)) || pattern.test(latin(finished.stderr))
      : !untilEmpty || /^\n*$/.test(latin(finished.stdout))
  const deadline = now() + untilMs
  let finished = await finish(scene, step)
  while (!enough(finished) && now() < deadline) {
    await pause(100)
    finished = await finish(scene, step)
  }
  const late = now() + lateMs
  while (isToReadAgain(scene, step, finished) && now() < late) {
    await pause(100)
    finished = await finish(scene, step)
  }
  judge(scene, step, step.expected, finished)
}

/** Whether a command that only reads has an unexpected answer and may have come too early. */
function isToReadAgain(scene: Scene, step: CommandStep, finished: Finished): boolean {
  if (scene.cluster.isReadLate !== true || finished.timedOut) return false
  if (!/ (--list|--?describe)(?= |$)/.test(step.source)) return false
  return (
    differing({ ...scene, bindings: new Map(scene.bindings) }, step, step.expected, finished) !==
    null
  )
}

function launch(scene: Scene, step: CommandStep): Running {
  const { command, options } = prepare(scene, step)
  return scene.system.start(command, options)
}

/** Runs a command to its end, in a shared process unless it names a file of its folder. */
function finish(scene: Scene, step: CommandStep): Promise<Finished> {
  const { command, options } = prepare(scene, step)
  const namesFile = scene.transcript.steps.some((each) => {
    const file = each.kind === 'file' ? each.name : 'modifiers' in each ? each.modifiers.save : null
    return file !== null && step.source.includes(file)
  })
  if (command.runShared === undefined || namesFile || options.keepStdinOpen) {
    return scene.system.start(command, options).finished
  }
  return command.runShared(options)
}

function prepare(scene: Scene, step: CommandStep): { command: Command; options: StartOptions } {
  const words = splitWords(step.source).map((word) => text(filled(word, scene)))
  const [tool, ...rest] = words as [string, ...string[]]
  const raw = scene.transcript.raw || step.modifiers.raw
  const args = raw ? rest : ['--bootstrap-server', scene.cluster.bootstrap, ...rest]
  const command = scene.tools(tool, args)
  if (command === null) throw new Error(`there is no ${tool} among these tools`)
  return {
    command: { ...command, cwd: scene.folder },
    options: {
      stdin: Buffer.from(step.stdin, 'latin1'),
      keepStdinOpen: step.modifiers.open,
      timeoutMs: step.modifiers.timeoutSeconds * 1000,
    },
  }
}

function judge(scene: Scene, step: CommandStep, expected: Expectation, finished: Finished): void {
  if (step.modifiers.save !== null) {
    writeFileSync(join(scene.folder, text(step.modifiers.save)), finished.stdout)
  }
  const difference = differing(scene, step, expected, finished)
  if (difference === null) return
  scene.heard(step.line, finished)
  scene.differences.push({ line: step.line, what: text(step.source), text: difference })
}

function differing(
  scene: Scene,
  step: CommandStep,
  expected: Expectation,
  finished: Finished,
): string | null {
  if (expected.allowsAnyOutput && finished.code === expected.code && !finished.timedOut) return null
  const { unordered, timeoutSeconds } = step.modifiers
  const stderr = withoutClientWarnings(latin(finished.stderr))
  const stdout = withoutProgress(latin(finished.stdout))
  const stdoutDifference = compareOutput(expected.stdout, stdout, scene.bindings, { unordered })
  const stderrDifference = compareOutput(expected.stderr, stderr, scene.bindings)
  const parts = [
    finished.timedOut ? `  it did not end within ${timeoutSeconds} s` : null,
    stdoutDifference === null ? null : `  stdout:\n${stdoutDifference}`,
    stderrDifference === null ? null : `  stderr:\n${stderrDifference}`,
    finished.code === expected.code || finished.timedOut
      ? null
      : `  exit code ${finished.code} instead of ${expected.code}`,
  ].filter((part) => part !== null)
  return parts.length === 0 ? null : parts.join('\n')
}

/** A word of a command, or a file, with the values of `<bootstrap>` and of named placeholders. */
function filled(word: string, scene: Scene): string {
  return word
    .replaceAll('<bootstrap>', scene.cluster.bootstrap)
    .replace(/<([^<>]+)>/g, (whole, name: string) => scene.bindings.get(name) ?? whole)
}

function backgroundOf(scene: Scene, name: string) {
  const found = scene.background.get(name)
  if (found === undefined) throw new Error(`no background command is called ${name}`)
  return found
}

function latin(bytes: Buffer): string {
  return bytes.toString('latin1')
}

function text(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString('utf8')
}

function toBytes(utf8: string): string {
  return Buffer.from(utf8, 'utf8').toString('latin1')
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
