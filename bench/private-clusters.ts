/**
 * Clusters for tests, from nothing to the first acknowledged record and to the last trace of them, and
 * back to a clean state between two tests.
 *   npm run bench -- private-clusters    ROUNDS=2 as the environment; ALONE=1: without Apache Kafka
 */

import { execFileSync } from 'node:child_process'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { startKafka } from '../src/library/kafka.ts'
import { writeTopic } from '../src/library/write.ts'
import { smallBroker, startApacheKafka } from '../test/support/apache-cluster.ts'
import { jackdawCommand } from '../test/support/jackdaw-cluster.ts'
import type { Command } from '../test/support/processes.ts'
import { apacheRecreationMs, cleaningMs } from './support/clean-state.ts'
import { kinds } from './support/contestants.ts'
import { secondsToRun, sideBySide } from './support/measure.ts'
import { print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 2)
const runRounds = 21

await compareRunWithNode()
// The `brokers` benchmark measures this for one broker.
const firstRecord = await sideBySide(kinds, rounds, (kind) =>
  kind === 'jackdaw' ? ours(3) : theirs(3),
)
row('3 brokers, start to first record, s', firstRecord, 3)
for (const brokers of [1, 3] as const) {
  const { revert, rollback, recreation } = await cleaningMs(brokers, rounds)
  const what = `${brokers} ${brokers === 1 ? 'broker' : 'brokers'}, 1,000 records in 10 topics`
  row(`${what}: revert, ms`, { jackdaw: revert }, 0)
  row(`${what}: rollback, ms`, { jackdaw: rollback }, 0)
  const theirs = kinds.includes('apache')
    ? { apache: await apacheRecreationMs(brokers, rounds) }
    : {}
  row(`${what}: delete and create them, ms`, { jackdaw: recreation, ...theirs }, 0)
}
const together = performance.now()
await Promise.all(Array.from({ length: 8 }, () => ours(1)))
row('8 clusters at once, s', { jackdaw: (performance.now() - together) / 1000 }, 1)
print([`medians of ${rounds} rounds; a ratio above 1: ours is better`])

async function compareRunWithNode(): Promise<void> {
  const commands = {
    'node -e 0': { command: process.execPath, args: ['-e', '0'] },
    'jackdaw run -- true': jackdawCommand('jackdaw', ['run', '--', 'true'])!,
    'jackdaw run --brokers 3 -- true': jackdawCommand('jackdaw', [
      'run',
      '--brokers',
      '3',
      '--',
      'true',
    ])!,
  }
  const names = Object.keys(commands) as (keyof typeof commands)[]
  // The first round may save the compiled code.
  const runs = await sideBySide(names, 1 + runRounds, async (name) => {
    const { command, args, env } = commands[name] as Command
    return (
      1000 *
      secondsToRun(() =>
        execFileSync(command, args, { env: { ...process.env, ...env }, stdio: 'ignore' }),
      )
    )
  })
  for (const name of names) row(`${name}, ms`, { jackdaw: runs[name]!.slice(1) }, 0)
}

async function ours(brokers: number): Promise<number> {
  const began = performance.now()
  const kafka = await startKafka({ brokers, topics: ['t'] })
  await kafka.produce('t', 'first')
  const seconds = (performance.now() - began) / 1000
  await kafka.stop()
  return seconds
}

async function theirs(nodes: 1 | 3): Promise<number> {
  const began = performance.now()
  const kafka = await startApacheKafka({ nodes, java: smallBroker })
  try {
    await writeTopic({ bootstrap: parseBootstrap(kafka.bootstrap) }, 't', ['first'])
    return (performance.now() - began) / 1000
  } finally {
    await kafka.stop()
  }
}
