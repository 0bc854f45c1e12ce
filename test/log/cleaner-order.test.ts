import { expect, test } from 'vitest'
import type { LogConfig } from '../../src/log/log-config.ts'
import { append, defaults, listeningLogger, topicId, world } from './support.ts'

test('the cleaner takes the dirtiest log first and skips those that are clean', async () => {
  const cleanerLogger = listeningLogger()
  const properties = { 'log.cleaner.backoff.ms': '1000' }
  const { logs, clock } = await world(undefined, { cleanerLogger, properties })
  const config: LogConfig = { ...defaults, cleanupPolicies: ['compact'], dirtyRatioMin: 0.6 }
  const partitions = [config, config, config, config, defaults].map((config, partition) =>
    logs.create('t', partition, topicId, config),
  )
  async function compactAfter(recordCounts: number[]) {
    for (const [partition, log] of partitions.entries()) {
      for (let count = 0; count < recordCounts[partition]!; count++) append(log, 'k=v')
      log.roll()
      log.advanceHighWatermark(log.logEndOffset)
    }
    clock.advance(1000)
    await new Promise((resolve) => setImmediate(resolve))
    return cleanerLogger.lines.splice(0).map((line) => /^info: compacted (\S+)/.exec(line)?.[1])
  }
  expect(await compactAfter([1, 1, 1, 1, 1])).toEqual(['t-0', 't-1', 't-2', 't-3'])
  expect(await compactAfter([3, 4, 2, 1, 9])).toEqual(['t-1', 't-0', 't-2'])
})
