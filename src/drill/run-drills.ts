/** Runs the baseline and the drills, and turns the judge's findings into a report. */
import { durationText } from '../base/duration.ts'
import { plural } from '../base/format.ts'
import { murmur2, toPositive } from '../base/murmur2.ts'
import type { AttachedCluster } from '../cluster/attached.ts'
import { advise } from './advice/causes.ts'
import { readSigns } from './advice/signs.ts'
import { describeJump, followFinding } from './advice/trail.ts'
import type { DrillId } from './drill-ids.ts'
import { drills } from './drills.ts'
import { type Judgement, judge } from './judge/judge.ts'
import { judgeReplay } from './judge/replay.ts'
import type { Plan } from './plan.ts'
import { listAlternatives, type PreparedInput, prepareInput } from './prepare-input.ts'
import { awaitLateOutput, drain, finishDrill, needsPatience } from './progress.ts'
import type { DrillReport, DrillResult } from './report.ts'
import { NotReading, Run, type Setup } from './run.ts'
import { type BaselineOutcome, type Knowledge, runBaseline } from './run-baseline.ts'
import type { Script } from './scene.ts'
import { selectEnd } from './service-log.ts'
import { TemporaryCluster } from './temporary-cluster.ts'

export interface Listener {
  onStart(title: string): void
  onBaseline(report: Pick<DrillReport, 'service' | 'notes' | 'baseline'>): void
  onResult(result: DrillResult): void
}

export type Surroundings = Pick<
  Setup,
  'clock' | 'signal' | 'command' | 'env' | 'prepareCommand'
> & {
  readonly cluster: AttachedCluster
}

export async function runDrills(
  plan: Plan,
  surroundings: Surroundings,
  listener: Listener,
): Promise<DrillReport> {
  const cluster = new TemporaryCluster(surroundings.cluster, surroundings.clock)
  try {
    const prepared = await prepareInput(plan, surroundings.cluster.registryUrl)
    await cluster.prepare([...plan.reads, ...plan.writes])
    const alternatives = listAlternatives(plan, surroundings.cluster.registryUrl, prepared)
    const setup = { ...plan, ...surroundings, cluster, ...prepared }
    return await runAll(setup, alternatives, plan, listener)
  } finally {
    cluster.client.close()
  }
}

/** The first input with which a loss would show, or else the given one. */
async function chooseBaseline(
  given: Setup,
  alternatives: AsyncIterable<PreparedInput>,
): Promise<BaselineOutcome & { setup: Setup }> {
  const first = { ...(await runBaseline(given)), setup: given }
  if (first.knowledge?.canSeeLoss !== false) return first
  for await (const prepared of alternatives) {
    const setup = { ...given, ...prepared }
    const outcome = await runBaseline(setup)
    if (outcome.knowledge?.canSeeLoss) return { ...outcome, setup }
  }
  return first
}

async function runAll(
  given: Setup,
  alternatives: AsyncIterable<PreparedInput>,
  { ids, seed }: Plan,
  listener: Listener,
): Promise<DrillReport> {
  const { clock, command } = given
  const [startedAt, began] = [new Date(clock.now()).toISOString(), clock.monotonic()]
  listener.onStart('baseline')
  const { setup, ...outcome } = await chooseBaseline(given, alternatives)
  const { knowledge, service, notes, result: baseline } = outcome
  listener.onBaseline({ service, notes, baseline })
  const results: DrillResult[] = []
  for (const id of knowledge === null ? [] : ids) {
    listener.onStart(drills[id].title)
    results.push(await runDrill(setup, knowledge!, id, seed))
    listener.onResult(results.at(-1)!)
  }
  const durationMs = Math.round(clock.monotonic() - began)
  return {
    version: 1,
    command,
    seed,
    startedAt,
    durationMs,
    service,
    notes,
    baseline,
    drills: results,
  }
}

/** Each drill has its own sequence, so that `--only` repeats it. */
function createRandom(seed: number, id: DrillId): () => number {
  let draws = 0
  return () => toPositive(murmur2(Buffer.from(`${seed} ${id} ${draws++}`))) / 2 ** 31
}

interface Outcome {
  readonly run: Run
  readonly judgement: Judgement
  /** Why the fault didn't take effect. Null if it did. */
  readonly miss: string | null
}

async function runDrill(
  setup: Setup,
  knowledge: Knowledge,
  id: DrillId,
  seed: number,
): Promise<DrillResult> {
  const { clock, exactlyOnce } = setup
  const { title, description, plan } = drills[id]
  const began = clock.monotonic()
  const describe = (result: Partial<DrillResult>): DrillResult => ({
    ...{ id, title, description, verdict: 'inconclusive', failed: false, summary: '' },
    ...{ findings: [], advice: [], events: [], log: [], ...result },
    durationMs: Math.round(clock.monotonic() - began),
  })
  const scripts = plan(knowledge.traits)
  if (typeof scripts === 'string') return describe({ summary: scripts })

  const random = createRandom(seed, id)
  const outcomes: Outcome[] = []
  for (const script of scripts) {
    const isPatient = needsPatience(knowledge.expectation)
    const outcome = await runScript(setup, knowledge, { script, random, isPatient })
    if (!('run' in outcome)) return describe(outcome)
    outcomes.push(outcome)
    const [worst] = outcome.judgement.findings
    if (worst === undefined || (worst.problem === 'duplicated' && !exactlyOnce)) continue
    return describe(explainFailure(outcome, knowledge))
  }
  const passed = summarizePass(outcomes)
  if (knowledge.canSeeLoss || passed.verdict !== 'ok') return describe(passed)
  return describe({
    ...passed,
    verdict: 'inconclusive',
    summary: "A loss wouldn't show in the output",
  })
}

function explainFailure(
  { run, judgement }: Outcome,
  { client, hasCommitTimer }: Knowledge,
): Partial<DrillResult> {
  const { findings, subject, inputs, hasMovedPast } = judgement
  const { problem, summary } = findings[0]!
  const { history } = run
  const trail = followFinding(history, inputs)
  const signs = readSigns({ history, client, inputs, trail, hasMovedPast, hasCommitTimer })
  const advice = advise(problem, signs, client)
  if (problem === 'stuck' && !signs.crashed) {
    const patience = durationText(run.setup.patienceMs)
    advice.push(`If it's meant to pause for more than ${patience}, raise --patience.`)
  }
  const jump = trail?.jump
  const events = jump ? run.listEvents(jump.record, [describeJump(jump)]) : run.listEvents(subject)
  return {
    verdict: problem,
    failed: true,
    summary,
    findings,
    advice,
    events,
    log: run.excerptLog(),
  }
}

/** The last lines of the last instance that exited by itself. */
function readCrashLog({ service }: Run): string[] {
  const crashed = service.lives.findLast(({ hasCrashed }) => hasCrashed)
  return selectEnd(service.log.list(({ source }) => source === crashed))
}

function summarizePass(outcomes: readonly Outcome[]): Partial<DrillResult> {
  const sum = (count: (judgement: Judgement) => number) =>
    outcomes.reduce((total, { judgement }) => total + count(judgement), 0)
  const findings = outcomes.flatMap(({ judgement }) => judgement.findings)
  const missed = outcomes.find(({ miss }) => miss !== null)
  if (missed) return { summary: missed.miss!, findings, log: readCrashLog(missed.run) }
  const changed = sum((judgement) => judgement.changed)
  if (changed > 0) {
    const summary = `${plural(changed, 'record')} had other values than without faults; the output depends on state or timing`
    return { summary, findings }
  }
  const unconfirmed = sum((judgement) => judgement.unconfirmed)
  if (unconfirmed > 0) {
    const summary = `The service fetched ${plural(unconfirmed, 'record')} without committing; add --writes or --check`
    return { summary, findings }
  }
  const duplicates = findings.reduce((total, { count }) => total + count, 0)
  const deadLettered = sum((judgement) => judgement.deadLettered)
  const summary = [
    duplicates > 0 && `${plural(duplicates, 'duplicate')}, which at-least-once delivery allows`,
    deadLettered > 0 && `${plural(deadLettered, 'record')} went to a dead-letter topic instead`,
  ]
  return { verdict: 'ok', summary: summary.filter(Boolean).join('; '), findings }
}

interface Attempt {
  readonly script: Script
  readonly isPatient: boolean
  random(): number
}

/** Resolves with the reason instead if the service didn't start. */
async function runScript(
  setup: Setup,
  knowledge: Knowledge,
  attempt: Attempt,
): Promise<Outcome | Pick<DrillResult, 'summary' | 'log'>> {
  const { expectation, outputs } = knowledge
  const { script, random, isPatient } = attempt
  const run = new Run(setup)
  try {
    await run.begin()
    await run.feed(planWarmUp(setup, expectation, random))
    await drain(run, expectation)
    const miss = await script({ run, expectation, outputs, random })
    await run.feed(setup.input.length)
    await finishDrill(run, expectation, isPatient)
    const { judgement, isReplay } = await judgeRun(run, expectation)
    if (!isReplay || isPatient) return { run, miss, judgement }
  } catch (error) {
    if (!(error instanceof NotReading)) throw error
    return { summary: error.message, log: selectEnd(run.service.log.list()) }
  } finally {
    await run.close()
  }
  // A service that rereads committed input doesn't rely on its commits. It may have been about to
  // retry when the drill stopped it, so only a run that waits can accuse it.
  return runScript(setup, knowledge, { ...attempt, isPatient: true })
}

/** Confirms a loss with an extra restart. `isReplay`: the output came from rereading the input. */
async function judgeRun(
  run: Run,
  expectation: Knowledge['expectation'],
): Promise<{ judgement: Judgement; isReplay: boolean }> {
  const recording = await run.conclude()
  const first = judge(expectation.baseline, recording)
  if (first.findings[0]?.problem !== 'lost') return { judgement: first, isReplay: false }
  const restartedAt = run.setup.clock.now()
  await awaitLateOutput(run, expectation)
  const second = judge(expectation.baseline, await run.conclude())
  const problem = second.findings[0]?.problem
  if (problem === 'lost') return { judgement: second, isReplay: false }
  // A service that invents a group ID at each start has no commits after the restart.
  if (problem === 'stuck') return { judgement: first, isReplay: false }
  const replay = judgeReplay(first, recording, run.timeline.listFetched(restartedAt))
  return { judgement: replay ?? second, isReplay: replay !== null }
}

/**
 * How many records come before the fault. They should reach every output partition, because a
 * broker can't tell that an idempotent producer's very first batch was overtaken.
 */
function planWarmUp(
  { input }: Setup,
  { baseline }: Knowledge['expectation'],
  random: () => number,
): number {
  const firsts = new Map<string, number>()
  for (const { topic, partition, source } of baseline.topics.flatMap(({ records }) => records)) {
    const name = `${topic} ${partition}`
    if (source !== null) firsts.set(name, Math.min(firsts.get(name) ?? source, source))
  }
  const covering = Math.min(Math.max(0, ...firsts.values()) + 1, input.length * 0.4)
  return Math.ceil(Math.max(covering, input.length * (0.1 + 0.08 * random())))
}
