/** `jackdaw find` returns to the partitions that it skipped, if their leader is back in time. */
import { expect, onTestFinished, test } from 'vitest'
import { Cluster } from '../../../src/client/cluster.ts'
import { pause } from '../../../src/host/clock.ts'
import { searchEverywhere } from '../../../src/inspect/messages/search.ts'
import { apiVersions } from '../../../src/protocol/apis/api-versions.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { ScriptedCluster } from '../../client/support/scripted-cluster.ts'
import { play } from '../../client/support/time.ts'

/** The other partitions take this long, as they do if the output goes to a slow pipe. */
const readingMs = 20_000

test.each([
  { when: 'is back before the others are read', pauseMs: 7000, found: [0, 2, 1], skipped: [] },
  { when: 'is still silent', pauseMs: 600_000, found: [0, 2], skipped: [1] },
  {
    when: 'is back, but the limit is reached',
    pauseMs: 7000,
    limit: 2,
    found: [0, 2],
    skipped: [1],
  },
])('find counts each match once if a leader $when', async ({ pauseMs, limit, found, skipped }) => {
  const scripted = await ScriptedCluster.start(3)
  const { clock } = scripted
  scripted.isReplicated = false
  for (const [partition, { batches }] of scripted.addTopic('t', [1, 2, 3]).entries()) {
    const record = { key: null, value: Buffer.from('a') }
    batches.push(encodeBatch({ baseTimestamp: BigInt(1 + partition) }, [record]))
  }
  const broker = scripted.brokers.get(2)!
  const greet = broker.scriptOf(apiVersions)!
  const backAt = clock.monotonic() + pauseMs
  broker.on(apiVersions, async (...given) => {
    await pause(clock, Math.max(0, backAt - clock.monotonic()))
    return greet(...given) as never
  })
  const cluster = new Cluster({ ...scripted.options(), caller: 'command' })
  onTestFinished(() => cluster.close())

  const partitions: number[] = []
  const search = searchEverywhere(
    cluster,
    { topic: 't', from: 'oldest', ...(limit && { limit }) },
    {
      async onMatches(matches) {
        partitions.push(...matches.map(({ partition }) => partition))
        await pause(clock, readingMs)
        return matches.length
      },
    },
  )
  const { progress } = await play(clock, search)
  expect(partitions).toEqual(found)
  expect(progress).toMatchObject({ found: found.length, withoutLeader: skipped })
})

test.each([
  { when: 'by default', userTimeoutMs: 0, found: 1, skipped: [1] },
  { when: 'unless a longer timeout is set', userTimeoutMs: 30_000, found: 2, skipped: [] },
])('find skips a partition without a leader $when', async ({ userTimeoutMs, found, skipped }) => {
  const scripted = await ScriptedCluster.start(2)
  const { clock } = scripted
  const partitions = scripted.addTopic('t', [1, -1])
  for (const { batches } of partitions) {
    batches.push(encodeBatch({ baseTimestamp: 1n }, [{ key: null, value: Buffer.from('a') }]))
  }
  clock.schedule(8000, () => Object.assign(partitions[1]!, { leader: 2 }))
  const cluster = new Cluster({ ...scripted.options(), caller: 'command', userTimeoutMs })
  onTestFinished(() => cluster.close())
  const search = searchEverywhere(
    cluster,
    { topic: 't', from: 'oldest' },
    { onMatches: async (matches) => matches.length },
  )
  expect((await play(clock, search)).progress).toMatchObject({ found, withoutLeader: skipped })
})
