import { expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { searchMessages } from '../../../src/inspect/messages/search.ts'
import { newSession } from '../session.ts'

test('consume, find and the UIs mark exactly the records of aborted transactions', async () => {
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
