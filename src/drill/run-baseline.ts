/** Runs the service twice without faults. */
import { plural } from '../base/format.ts'
import { listDependencies } from '../host/dependencies.ts'
import { canSignalServices } from '../host/service-process.ts'
import { type ClientProfile, describeClient, profileClient } from './advice/client.ts'
import type { Traits } from './drills.ts'
import { type Baseline, learnBaseline } from './judge/baseline.ts'
import {
  type Content,
  checkTopic,
  isFetched,
  type Recording,
  recordName,
} from './judge/recording.ts'
import { isEvidentlySensitive, omitSome, showsLoss } from './judge/sensitivity.ts'
import { type Expectation, finishBaseline, type Pace } from './progress.ts'
import type { DrillResult } from './report.ts'
import { isStreamsTopic, NotReading, Run, type Setup } from './run.ts'
import { selectEnd } from './service-log.ts'

/** What the drills need to know about the service. */
export interface Knowledge {
  readonly expectation: Expectation
  readonly client: ClientProfile
  readonly hasCommitTimer: boolean
  readonly traits: Traits
  readonly outputs: readonly string[]
  /** False if the output stays the same when records are lost. */
  readonly canSeeLoss: boolean
}

export interface BaselineOutcome {
  /** Null if there is no repeatable baseline. */
  readonly knowledge: Knowledge | null
  readonly service: string | null
  readonly notes: readonly string[]
  readonly result: DrillResult
}

interface Observed {
  readonly run: Run
  readonly recording: Recording
  readonly pace: Pace
  readonly topics: readonly string[]
  readonly dependencies: readonly string[]
}

export class NoBaseline extends Error {}

const list = (names: readonly string[]): string => new Intl.ListFormat('en').format(names)

export const suggestReset = ({ reset }: Pick<Setup, 'reset'>): string =>
  reset === null ? '. If the service keeps state outside Kafka, clear it with --reset' : ''

export async function runBaseline(setup: Setup): Promise<BaselineOutcome> {
  const { clock, writes, check } = setup
  const began = clock.monotonic()
  const runs: Run[] = []
  const describeResult = (summary: string, failed: boolean): DrillResult => ({
    ...{
      id: 'baseline',
      title: 'baseline',
      description: 'Runs the service twice without faults, to learn what it writes.',
      verdict: failed ? 'inconclusive' : 'ok',
      failed,
      summary,
    },
    ...{ findings: [], advice: [] },
    events: failed ? runs.at(-1)!.listEvents(null) : [],
    log: failed ? selectEnd(runs.at(-1)!.service.log.list()) : [],
    durationMs: Math.round(clock.monotonic() - began),
  })
  try {
    const first = await observe(setup, runs, null)
    const second = await observe(setup, runs, first.recording)
    const learned = learnBaseline(first.recording, second.recording, [
      ...writes,
      ...(check === null ? [] : [checkTopic]),
    ])
    if ('difference' in learned) {
      throw new NoBaseline(
        `Two runs without faults differ: ${learned.difference}${suggestReset(setup)}`,
      )
    }
    const { baseline } = learned
    const pace = {
      ...first.pace,
      pauseMs: Math.max(first.pace.pauseMs, second.pace.pauseMs),
      outputGapMs: Math.max(first.pace.outputGapMs, second.pace.outputGapMs),
    }
    const { connections } = first.run.timeline
    const written = listWritten(first.recording)
    const outputs = writes.length > 0 ? writes.filter((topic) => written.includes(topic)) : written
    const client = profileClient(connections, {
      dependencies: first.dependencies,
      log: first.run.service.log.list(),
    })
    const hasCommitTimer = first.run.timeline.hasCommitTimer(first.run.endedAt)
    const traits = {
      hasOutput: outputs.length > 0,
      hasGroup: connections.some(({ memberships }) => memberships.length > 0),
      hasStreamsState: first.topics.some((topic) => isStreamsTopic(setup, topic)),
    }
    const canSeeLoss = isEvidentlySensitive(baseline) || (await probeLoss(setup, baseline))
    const result = describeResult(summarize(setup, baseline), false)
    const summary = `${result.summary}. A run with a tenth of the input left out gave the same output, so the drills can't judge losses`
    const advice = [
      'Use records that each leave their own trace in the output. For an example, choose the fields with --vary.',
    ]
    const expectation = { baseline, pace }
    return {
      knowledge: { expectation, client, hasCommitTimer, traits, outputs, canSeeLoss },
      service: describeService(first.run, written, client),
      notes: listNotes(first.run, baseline, written),
      result: canSeeLoss ? result : { ...result, verdict: 'inconclusive', summary, advice },
    }
  } catch (error) {
    if (!(error instanceof NoBaseline || error instanceof NotReading)) throw error
    return {
      knowledge: null,
      service: null,
      notes: [],
      result: describeResult(error.message, true),
    }
  }
}

/** Loses some records on purpose. Returns whether that shows. */
async function probeLoss(setup: Setup, baseline: Baseline): Promise<boolean> {
  const probe = { ...setup, input: omitSome(setup.input) }
  try {
    return showsLoss(baseline, (await observe(probe, [], null)).recording)
  } catch (error) {
    // The service has crashed or written nothing, or --check has failed.
    if (error instanceof NoBaseline) return true
    throw error
  }
}

export async function observe(
  setup: Setup,
  runs: Run[],
  earlier: Recording | null,
  { feed = (run: Run) => run.feed(setup.input.length), requiresOutput = true, settleMs = 0 } = {},
): Promise<Observed> {
  const run = new Run(setup)
  runs.push(run)
  try {
    await run.begin()
    const launcher = { words: [...setup.command, setup.env.CLASSPATH ?? ''], directory: '.' }
    const dependencies =
      earlier === null ? listDependencies([launcher, ...run.service.listCommands()]) : []
    if (earlier !== null && setup.check !== null) await ensureCleared(run, earlier)
    await feed(run)
    const output = earlier?.written.filter(({ topic }) => setup.writes.includes(topic))
    const pace = await finishBaseline(run, output?.length ?? null, settleMs)
    const recording = await run.conclude()
    const problem = findProblem(requiresOutput ? setup : { ...setup, writes: [] }, recording)
    if (problem !== null) throw new NoBaseline(problem)
    return { run, recording, pace, dependencies, topics: await setup.cluster.listTopics() }
  } finally {
    await run.close()
  }
}

/** Rows that an earlier run has left behind would hide every loss. */
async function ensureCleared(run: Run, earlier: Recording): Promise<void> {
  const rows = earlier.written.filter(({ topic }) => topic === checkTopic).map(({ value }) => value)
  // A check without output may assert an invariant, which holds at any time.
  if (rows.length === 0 && run.setup.writes.length > 0) return
  const { lines, failure } = await run.runCheck()
  if (failure !== null || [...lines].sort().join('\n') !== rows.sort().join('\n')) return
  throw new NoBaseline(
    "--check gives the same result before and after the input is sent, so it can't show a loss. Make it print the service's results, and clear them with --reset",
  )
}

const listWritten = ({ written }: Recording): string[] =>
  [...new Set(written.map(({ topic }) => topic))].filter((topic) => topic !== checkTopic)

function findProblem({ writes, check }: Setup, recording: Recording): string | null {
  if (recording.exits > 0) {
    return `The service exited by itself without any fault, ${plural(recording.exits, 'time')}`
  }
  const unread = recording.sent.find((record) => !isFetched(recording, record))
  if (unread !== undefined)
    return `Without any fault, the service never fetched ${recordName(unread)}`
  if (recording.checkFailure !== null) return `Without any fault, ${recording.checkFailure}`
  const written = listWritten(recording)
  if (check !== null || writes.length === 0 || writes.some((topic) => written.includes(topic)))
    return null
  const instead = written.length > 0 ? `; it wrote to ${list(written)}` : ''
  return `Without any fault, the service wrote nothing to ${writes.join(' or ')}${instead}`
}

function describeService(run: Run, written: readonly string[], client: ClientProfile): string {
  const groups = [...new Set([...run.groups.values()].flatMap((names) => [...names]))]
  const who = groups.length === 0 ? 'The service' : `Group ${groups.join(' + ')}`
  const writing = written.length > 0 ? ` and writes ${list(written)}` : ''
  const details = describeClient(client)
  return `${who} reads ${list(run.setup.reads)}${writing}${details && ` (${details})`}`
}

function summarize({ input }: Setup, { topics, count }: Baseline): string {
  const outputs = topics.map(({ topic, records }) =>
    topic === checkTopic
      ? `${plural(records.length, 'line')} from --check`
      : `${records.length} in ${topic}`,
  )
  if (count !== null) outputs.push(`--check printed ${count}`)
  const isOneToOne =
    topics.length === 1 && topics[0]!.records.length === input.length && count === null
  if (isOneToOne) return `${input.length} of ${input.length} records`
  return [`${input.length} records read`, ...outputs].join(', ')
}

function listNotes(run: Run, baseline: Baseline, written: readonly string[]): string[] {
  const { writes, check } = run.setup
  const notes = [...run.setup.inputNotes]
  const unchecked = written.filter((topic) => !writes.includes(topic))
  if (writes.length === 0 && check === null) {
    notes.push(
      'Without --writes or --check, the drills find only records that are skipped or stuck.',
    )
  }
  if (unchecked.length > 0)
    notes.push(`To check ${list(unchecked)} too, add --writes ${unchecked.join(' --writes ')}.`)
  const pending = new Set(run.listRelayed().flatMap((at) => (at.isPending ? [at.topic] : [])))
  if (pending.size > 0) {
    notes.push(
      `Records in ${list([...pending])} were still uncommitted after --patience, so their output may go unchecked.`,
    )
  }
  if (!canSignalServices)
    notes.push("Windows can't freeze the service, so kill -9 may miss the worst moment.")
  if (baseline.committedInputs.size === 0) notes.push("The service doesn't commit offsets.")
  for (const { topic, records, identities, ignoredPaths, lanes } of baseline.topics) {
    if (records.length === 0) continue
    const name = topic === checkTopic ? 'the output of --check' : topic
    if (identities[0]!.every((path) => path === 'key') && ignoredPaths.length > 0) {
      notes.push(`No value in ${name} repeats between runs, so duplicates can hide a loss.`)
    }
    if (lanes.length === 0 && topic !== checkTopic) {
      notes.push(explainUncheckedOrder(run.setup, topic, records))
    }
  }
  return notes
}

function explainUncheckedOrder(
  { input }: Setup,
  topic: string,
  output: readonly Content[],
): string {
  const keys = input.flatMap(({ key }) => key ?? [])
  const unchecked = `The order in ${topic} isn't checked`
  if (keys.length === 0) return `${unchecked}, because the input has no keys.`
  if (output.every(({ key }) => key === null)) {
    return `The input has keys, but the records in ${topic} have none, so Kafka doesn't keep a key's order there and the drills don't check it.`
  }
  if (new Set(keys).size === keys.length) return `${unchecked}, because no input key repeats.`
  return `${unchecked}: no key's records followed the input order.`
}
