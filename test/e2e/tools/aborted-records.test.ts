import { expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { searchMessages } from '../../../src/inspect/messages/search.ts'
import { newSession } from '../session.ts'

test('consume, find and the UIs mark or leave out exactly the records of aborted transactions', async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  await session.sh('jackdaw start --no-registry && topics --create --topic t --partitions 1')
  const cluster = new Cluster({
    bootstrap: parseBootstrap((await session.status()).brokers[0]!.address!),
  })
  onTestFinished(() => cluster.close())
  const producer = new Producer(cluster, { transactionalId: 'p' })
  await producer.initTransactions()
  const topic = await producer.topic('t')
  // The transactions are longer than one window of the lookup, and the last one stays open.
  for (const outcome of ['commit', 'abort', 'commit', 'abort', 'open']) {
    for (let i = 0; i < 70; i++) topic.append(Date.now(), null, Buffer.from(outcome), [], 0)
    await producer.flush()
    if (outcome !== 'open') await producer.endTransaction({ committed: outcome === 'commit' })
  }
  const expected = { commit: 140, 'aborted abort': 140, open: 70 }
  const count = (lines: string[]) =>
    lines.reduce<Record<string, number>>(
      (counts, line) => Object.assign(counts, { [line]: (counts[line] ?? 0) + 1 }),
      {},
    )

  for (const command of ['consume t --from-beginning --max-messages 350', 'find t --limit 350']) {
    const readCounts = (text: string) =>
      count(
        text
          .trim()
          .split('\n')
          .map((line) => line.split(/ +/).slice(2).join(' ')),
      )
    // The coordinator writes the last marker after it has answered.
    const text = await session.until(
      `jackdaw ${command} --output pretty`,
      (output) => readCounts(output).abort === undefined,
    )
    expect(readCounts(text), command).toEqual(expected)
  }

  // In a pipe nothing marks them, so they're left out.
  const readValues = (text: string) =>
    count(
      text
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line).value),
    )
  const dump = await session.sh('jackdaw consume t --to end')
  expect(readValues(dump.stdout)).toEqual({ commit: 140 })
  expect(dump.stderr).toContain('partition 0 of t has an open transaction')
  const timedOut = await session.sh('jackdaw consume t --offset latest --timeout-ms 100')
  expect(timedOut.stderr).toContain('partition 0 of t has an open transaction')
  const asked = await session.sh('jackdaw consume t --to end --isolation-level read_uncommitted')
  expect(readValues(asked.stdout)).toEqual({ commit: 140, abort: 140, open: 70 })
  expect(asked.stderr).toContain('the output includes 140 aborted records')
  const found = await session.sh('jackdaw find t --limit 100')
  expect(readValues(found.stdout)).toEqual({ commit: 100 })
  expect(found.stderr).toContain('left out 140 matches from an aborted transaction')
  expect(await session.sh('jackdaw find t abort')).toMatchObject({ code: 1, stdout: '' })
  expect(await session.sh('jackdaw find t open')).toMatchObject({ code: 2, stdout: '' })
  const kafkas = await session.sh('console-consumer --topic t --from-beginning --max-messages 350')
  expect(count(kafkas.stdout.trim().split('\n'))).toEqual({ commit: 140, abort: 140, open: 70 })

  const views: string[] = []
  await searchMessages(
    cluster,
    { topic: 't', from: 'newest' },
    {
      onFound: (found) =>
        views.push(
          ...found.map(({ isAborted, value }) => `${isAborted ? 'aborted ' : ''}${value!.text}`),
        ),
    },
  )
  expect(count(views)).toEqual(expected)
  await producer.endTransaction({ committed: false })
  await producer.close()
})
