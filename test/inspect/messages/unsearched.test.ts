import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Cluster } from '../../../src/client/cluster.ts'
import { continueQuery, isComplete, joinResults } from '../../../src/inspect/messages/coverage.ts'
import { searchMessages } from '../../../src/inspect/messages/search.ts'
import type { MessageQuery } from '../../../src/inspect/messages/types.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { recordValue } from '../../../src/protocol/batch/reader.ts'
import type { RecordDecoder } from '../../../src/record-json/record-view.ts'
import { ScriptedCluster } from '../../client/support/scripted-cluster.ts'
import { play } from '../../client/support/time.ts'
import { noSchemas } from '../../support/no-schemas.ts'

/** It fails for the value `avro`. */
const decoder: RecordDecoder = {
  ...noSchemas,
  mayHaveSchema: () => true,
  findFailure: ({ cursor }) => (`${Buffer.from(recordValue(cursor)!)}` === 'avro' ? 'down' : null),
}

/** Each record's timestamp is its offset. Returns the result after all continuations. */
async function searchAll(partitions: readonly string[][], given: Omit<MessageQuery, 'topic'>) {
  const scripted = await ScriptedCluster.start(1)
  const leaders = partitions.map(() => 1)
  for (const [index, { batches }] of scripted.addTopic('t', leaders).entries()) {
    for (const [offset, value] of partitions[index]!.entries()) {
      const fields = { baseOffset: BigInt(offset), baseTimestamp: BigInt(offset) }
      batches.push(encodeBatch(fields, [{ key: null, value: Buffer.from(value) }]))
    }
  }
  const cluster = new Cluster(scripted.options())
  const search = (query: MessageQuery) =>
    play(scripted.clock, searchMessages(cluster, query, { decoder, onFound() {} }))
  const query = { topic: 't', ...given }
  let result = await search(query)
  for (let rest = continueQuery(query, result); rest; rest = continueQuery(query, result))
    result = joinResults(result, await search(rest))
  cluster.close()
  return result
}

test('a search counts each undecoded record once, however often it is continued', async () => {
  const values = fc.array(fc.constantFrom('hit', 'miss', 'avro'), { minLength: 1, maxLength: 12 })
  const partitions = fc.array(values, { minLength: 1, maxLength: 3 })
  const from = fc.constantFrom('newest' as const, 'oldest' as const)
  await fc.assert(
    fc.asyncProperty(partitions, from, fc.integer({ min: 1, max: 4 }), async (all, from, limit) => {
      const result = await searchAll(all, { from, limit, filter: { text: 'hit' } })
      const count = all.flat().filter((value) => value === 'avro').length
      expect(result.progress.undecoded?.count ?? 0).toBe(count)
      expect(isComplete(result)).toBe(count === 0)
    }),
    { numRuns: 60, seed: 1 },
  )
})

test.each([
  ['is outside the period', { filter: { text: 'hit' }, until: 1, allowsUnorderedTimes: true }],
  ['only has to be in the period', { since: 0 }],
])('a search is complete if the undecoded record %s', async (_, query) => {
  expect(isComplete(await searchAll([['hit', 'avro']], { from: 'oldest', ...query }))).toBe(true)
})
