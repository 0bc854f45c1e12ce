/**
 * `npm run transcripts`: replays the transcripts with the tools of one maker against the broker of
 * one, or in all four combinations.
 */

import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { findFlakiness } from '../transcripts/flaky-with-kafka.ts'
import { archiveBrokerClasses } from './apache-cluster.ts'
import { runInSharedJava } from './apache-tools.ts'
import { run, type StartOptions } from './processes.ts'
import { setCertificatesAside } from './project.ts'
import { record } from './record-transcript.ts'
import type { Tools } from './replay-transcript.ts'
import { type Replayed, replayAll, report, type Scenario, scenariosIn } from './scenarios.ts'
import { type Combination, combinations, Verdicts } from './session-results.ts'
import {
  asAnsweredBy,
  clustersOf,
  isPlayable,
  isToDiffer,
  type Maker,
  makers,
  toolsOf,
} from './tools-and-brokers.ts'
import { kafkaFolder } from './vectors.ts'

const usage = `npm run transcripts -- [--tools apache|jackdaw] [--broker apache|jackdaw] [--all] [--table] [--only 'kafka-topics/*'] [--jobs N] [--folder DIR] [--differences] [--record] [--prepare]
  --all    plays the four combinations and shows them in one table
  --table  shows what was gathered in the file that JACKDAW_VERDICTS names
  --record rewrites, in the folder, what these tools and this broker answer otherwise; each session on a cluster of its own
  --prepare fetches Apache Kafka and makes what its tools and brokers start quicker with, and plays nothing`

type Values = { only?: string[]; jobs: string; folder: string; differences: boolean }
type Counts = { passed: number; failed: number }

/** Runs the command line. Returns the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      tools: { type: 'string', default: 'jackdaw' },
      broker: { type: 'string', default: 'jackdaw' },
      help: { type: 'boolean', default: false },
      all: { type: 'boolean', default: false },
      table: { type: 'boolean', default: false },
      only: { type: 'string', multiple: true },
      jobs: { type: 'string', default: '1' },
      folder: { type: 'string', default: transcriptsFolder },
      differences: { type: 'boolean', default: false },
      record: { type: 'boolean', default: false },
      prepare: { type: 'boolean', default: false },
    },
  })
  setCertificatesAside()
  if (values.prepare) {
    const version = await runInSharedJava('kafka-topics', ['--version'])
    if (version?.code === 0) await archiveBrokerClasses()
    return version?.code ?? 1
  }
  const { tools, broker } = values
  if (values.help || !isMaker(tools) || !isMaker(broker)) {
    console.error(usage)
    return 1
  }
  if (values.record) return recordAll({ tools, broker }, values)
  const verdicts = values.table ? Verdicts.saved() : new Verdicts()
  const counts: Counts = { passed: 0, failed: 0 }
  if (!values.table) {
    for (const combination of values.all ? combinations : [{ tools, broker }]) {
      const more = await playIn(combination, values, verdicts)
      if (more === null) return 1
      counts.passed += more.passed
      counts.failed += more.failed
    }
  }
  if (values.all || values.table) {
    const names = scenariosIn(values.folder, values.only).map(({ name }) => name)
    console.log(`\n${verdicts.table(names)}`)
  }
  if (values.table) return 0
  console.log(`\n${counts.passed} passed, ${counts.failed} failed`)
  return counts.failed === 0 && counts.passed > 0 ? 0 : 1
}

/** Records the answers of tools. Returns the exit code. */
async function recordAll(combination: Combination, values: Values): Promise<number> {
  const tools = toolsOf(combination.tools)
  const clusters = clustersOf(combination.broker)
  if (!tools.ok || !clusters.ok) return 1
  for (const { name, transcript } of scenariosIn(values.folder, values.only)) {
    const cluster = await clusters.value(transcript)
    try {
      const count = await record(join(values.folder, `${name}.txt`), tools.value, cluster)
      console.log(`${name}: ${count} answers rewritten`)
    } finally {
      await cluster.close()
    }
  }
  return 0
}

/** Null if a maker's tools or broker are missing. */
async function playIn(
  combination: Combination,
  values: Values,
  verdicts: Verdicts,
): Promise<Counts | null> {
  const tools = toolsOf(combination.tools)
  const cluster = clustersOf(combination.broker)
  const missing = [tools, cluster].find((each) => !each.ok)
  if (missing !== undefined && !missing.ok) console.error(`cannot run: ${missing.reason}`)
  if (!tools.ok || !cluster.ok) return null
  console.log(`tools: ${combination.tools}, broker: ${combination.broker}, from ${values.folder}`)
  const all = scenariosIn(values.folder, values.only)
  const scenarios = all
    .filter((scenario) => isPlayable(scenario, combination.tools, combination.broker))
    .filter((scenario) => isToDiffer(scenario, combination.broker) === values.differences)
    .map((scenario) => asAnsweredBy(combination, scenario))
  const play = (some: readonly Scenario[], jobs: number, played: Tools) =>
    replayAll({ scenarios: some, tools: played, cluster: cluster.value, jobs, onResult: tell })
  const first = combination.tools === 'apache' ? inSharedJava(tools.value) : tools.value
  let results = await play(scenarios, Number(values.jobs), first)
  const retried = new Set<string>()
  for (const { name } of results.filter(isMisplayed)) {
    const reason = findFlakiness(name, combination)
    if (reason === undefined) continue
    console.log(`${name} gets a second try: ${reason}`)
    retried.add(name)
  }
  if (retried.size > 0) {
    // One at a time, and each command of Apache's tools in a Java process of its own.
    const again = await play(
      scenarios.filter(({ name }) => retried.has(name)),
      1,
      tools.value,
    )
    results = [...results.filter(({ name }) => !retried.has(name)), ...again]
  }
  for (const each of results) {
    verdicts.note(combination, each.name, isMisplayed(each) ? 'FAIL' : 'pass')
  }
  const failed = results.filter(isMisplayed)
  if (failed.length > 0)
    console.log(`\nfailed:\n${failed.map(({ name }) => `  ${name}`).join('\n')}`)
  if (!values.differences) tellUnplayed(combination, { all, played: scenarios }, verdicts)
  return { passed: results.length - failed.length, failed: failed.length }
}

/** Apache's tools, several of them in one Java process. */
function inSharedJava(tools: Tools): Tools {
  return (tool, args) => {
    const command = tools(tool, args)
    if (command === null) return null
    const runShared = (options: StartOptions) =>
      runInSharedJava(tool, args, options) ?? run(command, options)
    return { ...command, runShared }
  }
}

function tellUnplayed(
  combination: Combination,
  { all, played }: { all: readonly Scenario[]; played: readonly Scenario[] },
  verdicts: Verdicts,
): void {
  const names = new Set(played.map(({ name }) => name))
  const left = all.filter(({ name }) => !names.has(name))
  const differing = left.filter((scenario) => isToDiffer(scenario, combination.broker))
  const unplayable = left.filter((scenario) => !differing.includes(scenario))
  for (const { name } of differing) verdicts.note(combination, name, 'differs')
  for (const { name } of unplayable) verdicts.note(combination, name, '–')
  reportCases('not played, because docs/reference/differences.md tells that they differ', differing)
  reportCases('not played, for want of a tool or of brokers', unplayable)
}

const isMisplayed = ({ differences }: Replayed): boolean => differences.length > 0

function tell({ name, differences, ms }: Replayed): void {
  const verdict = differences.length === 0 ? 'pass' : 'FAIL'
  console.log(`${verdict}  ${(ms / 1000).toFixed(1).padStart(6)} s  ${name}`)
  if (differences.length > 0) console.log(`\n${report(name, differences)}\n`)
}

function reportCases(what: string, scenarios: readonly Scenario[]): void {
  if (scenarios.length === 0) return
  console.log(`\n${what}:\n${scenarios.map(({ name }) => `  ${name}`).join('\n')}`)
}

/** The recorded sessions: `JACKDAW_TRANSCRIPTS`, or `test/kafka/transcripts`. */
export const transcriptsFolder = process.env.JACKDAW_TRANSCRIPTS ?? join(kafkaFolder, 'transcripts')

function isMaker(name: string): name is Maker {
  return makers.includes(name as Maker)
}
