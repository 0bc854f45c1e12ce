/** The recorded sessions of the four main tools, which `test/transcripts` runs with real processes. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { escapeLine } from '../../support/compare-output.ts'
import type { Finished } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import { rewritten } from '../../support/record-transcript.ts'
import { report, scenariosIn } from '../../support/scenarios.ts'
import { isToDiffer } from '../../support/tools-and-brokers.ts'
import { realShareSessions } from '../../transcripts/simulated-sessions.ts'
import { replaySimulated } from './replay.ts'
import { updateLines } from './update-lines.ts'

const mainTools = [
  'kafka-topics/*',
  'kafka-console-producer/*',
  'kafka-console-consumer/*',
  'kafka-consumer-groups/*',
  // It shares `src/cli/groups` with `consumer-groups`.
  'kafka-share-groups/*',
]
/** Slow sessions that take no branch of the tools beyond what the other quick tests take. */
const thoroughOnly = [
  'kafka-console-consumer/consumer-offsets',
  'kafka-console-consumer/follow',
  'kafka-console-consumer/unauthorized',
  'kafka-consumer-groups/several',
  ...realShareSessions,
  'kafka-topics/life',
  'kafka-topics/three-brokers',
]
/** Only these have Jackdaw's own output. The others were recorded from Apache Kafka. */
const ownFolder = join(projectRoot, 'test/transcripts/jackdaw')
const own = scenariosIn(ownFolder, ['a-topic-twice', 'files', 'json*', 'select'])
const scenarios = [
  ...scenariosIn(join(projectRoot, 'test/kafka/transcripts'), mainTools),
  ...scenariosIn(join(projectRoot, 'test/transcripts/kafka'), mainTools),
  ...own,
].filter((scenario) => !isToDiffer(scenario, 'jackdaw') && !thoroughOnly.includes(scenario.name))

function updateAnswer({ stdout, stderr, code }: Finished, oldLines: readonly string[]): string[] {
  const update = (mark: string, output: Buffer) => {
    const expected = oldLines.filter((line) => line[0] === mark).map((line) => line.slice(2))
    const lines = output.toString('latin1').split('\n')
    const unfinished = lines.pop()!
    const updated = updateLines(expected, lines)
    if (unfinished !== '') updated.push(`${escapeLine(unfinished).replace(/\\$/, '')}\\c`)
    return updated.map((line) => (line === '' ? mark : `${mark} ${line}`))
  }
  return [...update('>', stdout), ...update('!', stderr), ...(code === 0 ? [] : [`[${code}]`])]
}

test.for(scenarios)('$name: $transcript.title', async (scenario) => {
  const answers = new Map<number, Finished>()
  const differences = await replaySimulated(scenario, (line, finished) =>
    answers.set(line, finished),
  )
  const isRecordable = own.includes(scenario) && differences.every(({ line }) => answers.has(line))
  if (process.env.JACKDAW_RECORD === '1' && isRecordable && answers.size > 0) {
    const path = join(ownFolder, `${scenario.name}.txt`)
    writeFileSync(path, rewritten(readFileSync(path, 'latin1'), answers, updateAnswer), 'latin1')
    return
  }
  expect(report(scenario.name, differences)).toBe('')
})
