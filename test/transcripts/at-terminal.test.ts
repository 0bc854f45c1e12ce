/**
 * Runs the recorded sessions of the main tools through the launchers of `jackdaw shims`, with
 * terminals as stdout and stderr. Where Kafka's tool fails, ours may print a hint instead.
 * `reference.test.ts` and `kafka.test.ts` play all of them in a pipe, so CI only plays a sample here.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe } from 'vitest'
import { jackdawCommand, noCluster } from '../support/jackdaw-cluster.ts'
import { runChecked } from '../support/processes.ts'
import { projectRoot, which } from '../support/project.ts'
import type { Tools } from '../support/replay-transcript.ts'
import { testScenarios, withoutRepeats } from '../support/scenario-tests.ts'
import { type Scenario, scenariosIn } from '../support/scenarios.ts'
import { asAnsweredBy } from '../support/tools-and-brokers.ts'
import { transcriptsFolder } from '../support/transcripts-main.ts'

const toolNames = [
  'topics',
  'console-producer',
  'console-consumer',
  'consumer-groups',
  'get-offsets',
]

/** The everyday output of each tool, which Jackdaw's own names would lay out for a terminal. */
const sample = [
  'kafka-topics/create-with-config',
  'kafka-topics/delete',
  'kafka-topics/list-empty-cluster',
  'kafka-console-producer/parse-key',
  'kafka-console-consumer/group',
  'kafka-console-consumer/interrupt',
  'kafka-consumer-groups/describe-active',
  'kafka-consumer-groups/list',
  'kafka-consumer-groups/reset-execute',
  'kafka-get-offsets/filters',
]

const ownTimes = /--to-datetime (yesterday|20\d\d-01-01(T00:00:00)?) |--by-duration 1d /

/** The commands that Kafka's tool refuses and ours accepts at a terminal, by session. */
const exceptions: { readonly [session: string]: RegExp } = {
  'kafka-topics/life': /--alter .* --config/,
  'kafka-topics/no-arguments': /--help/,
  'kafka-console-consumer/mixed': /--offset -5/,
  'kafka-console-consumer/odd-uses': /--offset -1 |xcc-a --offset 0$/,
  'kafka-consumer-groups/reset-all': ownTimes,
  'kafka-consumer-groups/reset-errors': ownTimes,
}

function adaptToTerminal(scenario: Scenario): Scenario {
  const { name, transcript } = asAnsweredBy({ tools: 'jackdaw', broker: 'jackdaw' }, scenario)
  const steps = transcript.steps
    .filter((step) => step.kind !== 'command' || !exceptions[name]?.test(step.source))
    .map((step) => {
      if (!('expected' in step)) return step
      // Higher exit codes are those of signals.
      const allowsAnyOutput = step.expected.code > 0 && step.expected.code < 128
      return { ...step, expected: { ...step.expected, allowsAnyOutput } }
    })
  return { name, transcript: { ...transcript, steps } }
}

describe.skipIf(process.platform !== 'linux' || which('python3') === null)('at a terminal', () => {
  let shims: string
  let python: string
  beforeAll(async () => {
    shims = mkdtempSync(join(tmpdir(), 'jackdaw-shims-'))
    await runChecked(jackdawCommand('jackdaw', ['shims', shims])!)
    // A version manager's wrapper would take longer than the tool.
    const { stdout } = await runChecked({
      command: 'python3',
      args: ['-c', 'import sys; print(sys.executable)'],
    })
    python = String(stdout).trim()
  })
  afterAll(() => rmSync(shims, { recursive: true }))

  const wrapper = join(projectRoot, 'test', 'support', 'output-terminals.py')
  const tools: Tools = (tool, args) => ({
    command: python,
    args: ['-S', wrapper, join(shims, `${tool}.sh`), ...args],
    env: noCluster,
  })
  const patterns = toolNames.map((tool) => `kafka-${tool}/*`)
  const play = (scenarios: readonly Scenario[]) => {
    const chosen = withoutRepeats(scenarios, ({ name }) => !sample.includes(name))
    testScenarios(chosen.map(adaptToTerminal), undefined, tools)
  }
  describe('the reference', () => play(scenariosIn(transcriptsFolder, patterns)))
  describe('further sessions', () =>
    play(scenariosIn(join(projectRoot, 'test', 'transcripts', 'kafka'), patterns)))
})
