// @module-tag slow-file
/**
 * Our tools with brokers of other releases of Apache Kafka: the oldest that the tools support, the
 * last with ZooKeeper, and the newest.
 */
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  apacheRelease,
  type Broker,
  releaseLines,
  startRelease,
} from '../../support/apache-releases.ts'
import { projectRoot } from '../../support/project.ts'
import { replay } from '../../support/replay-transcript.ts'
import { report, type Scenario, scenariosIn } from '../../support/scenarios.ts'
import { toolsOf } from '../../support/tools-and-brokers.ts'

const tools = toolsOf('jackdaw')
const everyday = scenariosIn(join(projectRoot, 'test', 'transcripts', 'jackdaw'), ['any-kafka'])
const own = scenariosIn(join(projectRoot, 'test', 'kafka-versions'))

for (const line of releaseLines) {
  const had = apacheRelease(line)
  const missing = [tools, had].flatMap((each) => (each.ok ? [] : [` (skipped: ${each.reason})`]))[0]

  describe.skipIf(missing !== undefined)(
    `our tools, Kafka ${line}'s broker${missing ?? ''}`,
    () => {
      let broker: Broker | undefined
      beforeAll(async () => {
        if (had.ok) broker = await startRelease(line, had.value)
      })
      afterAll(() => broker?.stop())

      const scenarios = [...everyday, ...own.filter(({ name }) => name === line)]
      test.each(scenarios)('$name: $transcript.title', { timeout: 300_000 }, async (scenario) => {
        expect(await differences(scenario, broker!)).toBe('')
      })
    },
  )
}

async function differences({ name, transcript }: Scenario, { bootstrap }: Broker): Promise<string> {
  if (!tools.ok) throw new Error(tools.reason)
  // All sessions share one broker, so none may stop it.
  const never = () => Promise.reject(new Error('the broker of a release stays up'))
  const cluster = { bootstrap, startBroker: never, stopBroker: never }
  return report(name, await replay(transcript, tools.value, cluster))
}
