/** Runs transcripts as tests, one for each scenario. Scenarios share clusters. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { describeLanes } from './lanes.ts'
import { runsAll } from './level.ts'
import { replay, type Tools } from './replay-transcript.ts'
import { type OwnedCluster, report, type Scenario, type Stage, stageKey } from './scenarios.ts'
import type { Verdict } from './session-results.ts'
import { asAnsweredBy, clustersOf, isPlayable, isToDiffer, toolsOf } from './tools-and-brokers.ts'

/**
 * Declares the tests of scenarios with Jackdaw's tools and broker. The results of recorded sessions
 * go into the common table.
 */
export function testScenarios(
  scenarios: readonly Scenario[],
  note: (name: string, verdict: Verdict) => void = () => {},
  tools?: Tools,
): void {
  const playable = scenarios.filter(
    (scenario) => isPlayable(scenario, 'jackdaw', 'jackdaw') && !isToDiffer(scenario, 'jackdaw'),
  )
  for (const scenario of scenarios) {
    if (playable.includes(scenario)) continue
    note(scenario.name, isToDiffer(scenario, 'jackdaw') ? 'differs' : '–')
  }
  const check = async (scenario: Scenario, cluster: OwnedCluster) => {
    const said = await differences(scenario, cluster, tools ?? jackdawTools())
    note(scenario.name, said === '' ? 'pass' : 'FAIL')
    // The difference is also the message, so that the summary of a run shows it.
    expect(said, said).toBe('')
  }
  const checkAlone = async (scenario: Scenario) => {
    const cluster = await newCluster(scenario.transcript)
    try {
      await check(scenario, cluster)
    } finally {
      await cluster.close()
    }
  }
  const shared = playable.filter(({ transcript }) => !transcript.fresh)
  const fresh = playable.filter(({ transcript }) => transcript.fresh)

  for (const key of new Set(shared.map(({ transcript }) => stageKey(transcript)))) {
    const members = shared.filter(({ transcript }) => stageKey(transcript) === key)
    const stage = members[0]!.transcript
    const { cluster: brokers, config } = stage
    const settings = Object.keys(config).map((name) => ` with ${name}`)
    describe.concurrent(`on one cluster of ${brokers}${settings.join('')}`, () => {
      let cluster: OwnedCluster | undefined
      beforeAll(async () => {
        cluster = await newCluster(stage)
      })
      afterAll(() => cluster?.close())
      // With several brokers, run one scenario at a time: a stopped broker would affect the others.
      testInLanes(members, brokers > 1 ? 1 : 2, (scenario) => check(scenario, cluster!))
    })
  }

  if (fresh.length > 0) {
    describe.concurrent('on a cluster of its own', () => testInLanes(fresh, 2, checkAlone))
  }
}

/**
 * Leaves the sessions that another file plays too to `npm run test:all`, and declares a skipped test
 * in their place.
 */
export function withoutRepeats(
  scenarios: readonly Scenario[],
  isRepeat: (scenario: Scenario) => boolean,
): readonly Scenario[] {
  const repeats = runsAll ? [] : scenarios.filter(isRepeat)
  if (repeats.length > 0) test(`${repeats.length} of its sessions`, ({ skip }) => skip('a repeat'))
  return scenarios.filter((scenario) => !repeats.includes(scenario))
}

/** Runs several scenarios at once, because they wait more than they work. */
function testInLanes(
  scenarios: readonly Scenario[],
  laneCount: number,
  play: (scenario: Scenario) => Promise<void>,
): void {
  describeLanes(scenarios, laneCount, (lane) =>
    test.sequential.each(lane)('$name: $transcript.title', { timeout: 300_000 }, play),
  )
}

async function differences(
  scenario: Scenario,
  cluster: OwnedCluster,
  tools: Tools,
): Promise<string> {
  const { transcript } = asAnsweredBy({ tools: 'jackdaw', broker: 'jackdaw' }, scenario)
  return report(scenario.name, await replay(transcript, tools, cluster))
}

function jackdawTools() {
  const tools = toolsOf('jackdaw')
  if (!tools.ok) throw new Error(tools.reason)
  return tools.value
}

function newCluster(stage: Stage): Promise<OwnedCluster> {
  const clusters = clustersOf('jackdaw')
  if (!clusters.ok) throw new Error(clusters.reason)
  return clusters.value(stage)
}
