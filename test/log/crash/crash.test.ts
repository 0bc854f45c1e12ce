/**
 * Crashes the log on a simulated disk at every single operation. A kill tears the current write. A
 * power cut keeps what was synced and any part of the rest. Acknowledged records must survive. Some
 * of the recoveries are crashed at every operation, too. To repeat a failed seed, set
 * `JACKDAW_CRASH_SEEDS=17`, or `1-500` for a long run.
 */
import { expect, test } from 'vitest'
import { splitSlow } from '../../support/slow.ts'
import { everywhere } from './everywhere.ts'
import { seedsOf } from './seeds.ts'
import { verify } from './verify.ts'
import { Workload } from './workload.ts'

async function crashEverywhere(seed: number): Promise<number> {
  const { tried, names } = await everywhere({
    seed,
    steps: 80,
    live: (observe) => new Workload(seed, { observe }),
    verify,
  })
  for (const name of names) {
    for (const [what, pattern] of Object.entries(wanted)) if (pattern.test(name)) stopped.add(what)
  }
  return tried
}

/** Operations that the crashes must include. If one is missing, the workload does too little. */
const wanted = {
  'an append': /write .*plain-0\/\d+\.log$/,
  'a roll': /create .*\d+\.log$/,
  'a roll’s indexes': /write .*\d+\.timeindex$/,
  'a producer snapshot': /write .*\.snapshot$/,
  'an aborted transaction': /write .*\.txnindex$/,
  'a flush': /sync .*\d+\.log$/,
  'a folder’s flush': /syncFolder \/data\/plain-0$/,
  retention: /rename \/data\/plain-0\/\d+\.log$/,
  'a removal': /remove .*\.log\.deleted$/,
  compaction: /write .*\.log\.cleaned$/,
  'the first step of a swap': /rename .*\.log\.cleaned$/,
  'the last step of a swap': /rename .*\.log\.swap$/,
  'a recovery point': /rename .*\/recovery-point-offset-checkpoint\.tmp$/,
  'a log start': /rename .*\/log-start-offset-checkpoint\.tmp$/,
  'a leader epoch': /rename .*\/leader-epoch-checkpoint\.tmp$/,
  'a creation': /folder \/data\/doomed/,
  'a deletion': /rename \/data\/doomed-\d+-0$/,
  'the removal of a topic': /remove .*-delete\b/,
  'a clean stop': /rename .*\.kafka_cleanshutdown\.tmp$/,
  'a cut by recovery': /truncate .*\d+\.log$/,
}
const stopped = new Set<string>()

let tried = 0
// The next test checks that these seeds reach every kind of operation.
for (const { rows, tags } of splitSlow(seedsOf([2, 3, 6, 7, 10, 48, 70, 71, 1003, 1096]), (seed) =>
  [2, 3, 6, 7, 10, 48, 71, 1003, 1096].includes(seed),
))
  test.each(rows)('no acknowledged record is lost in a crash (seed %i)', { tags }, async (seed) => {
    tried += await crashEverywhere(seed)
  })

test('the crashes include at least 10,000 points and every kind of operation', { tags: 'slow' }, ({
  skip,
}) => {
  skip(process.env.JACKDAW_CRASH_SEEDS !== undefined, `the chosen seeds have ${tried} points`)
  expect(tried).toBeGreaterThanOrEqual(10_000)
  expect([...stopped].sort()).toEqual(Object.keys(wanted).sort())
})
