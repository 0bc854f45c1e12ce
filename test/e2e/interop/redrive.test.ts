// @module-tag slow-file
/**
 * `jackdaw redrive` with real frameworks, kills and large topics, judged by the Java client.
 * `npm run test:all` runs every framework and the full sizes, on Apache Kafka too.
 */

import { readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { readOffsets } from '../../../src/client/read-committed.ts'
import { writeRecords } from '../../../src/client/write-records.ts'
import { startApacheKafka } from '../../support/apache-cluster.ts'
import { apacheRelease } from '../../support/apache-releases.ts'
import { mavenClasspath } from '../../support/apache-tools.ts'
import { createTopic, readCommitted, springHeaders } from '../../support/dead-letters.ts'
import { runsAll } from '../../support/level.ts'
import { settings } from '../../support/one-broker.ts'
import { end, runChecked } from '../../support/processes.ts'
import { projectRoot, which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

const frameworks = runsAll
  ? ['recoverer', 'retryable', 'connect', 'streams', 'share']
  : ['retryable']
const [recordCount, killCount] = runsAll ? [100_000, 20] : [10_000, 4]
const program = join(projectRoot, 'test', 'programs', 'dead-letters')
const jars = which('javac') === null ? null : mavenClasspath(program, 'dead-letters')
// Kafka 3.9 has the transaction protocol from before KIP-890, and no share groups.
const kinds = runsAll ? (['Jackdaw', '4.4', '3.9'] as const) : (['Jackdaw'] as const)

describe.each(kinds)('on %s', (kind) => {
  let session: Session
  let cluster: Cluster
  let address: string
  let stopKafka = async () => {}

  beforeAll(async () => {
    session = newSession()
    if (kind !== 'Jackdaw') {
      const release = apacheRelease(kind)
      if (!release.ok) throw new Error(release.reason)
      const config = {
        ...settings,
        'share.coordinator.state.topic.num.partitions': 1,
        'share.coordinator.state.topic.replication.factor': 1,
        'share.coordinator.state.topic.min.isr': 1,
      }
      const kafka = await startApacheKafka({ release: release.value, config })
      address = kafka.bootstrap
      stopKafka = () => kafka.stop()
    } else {
      const line = 'jackdaw start --no-registry && features upgrade --release-version 4.4'
      expect(await session.sh(line)).toMatchObject({ code: 0 })
      address = (await session.status()).brokers[0]!.address!
    }
    cluster = new Cluster({ bootstrap: parseBootstrap(address) })
    if (!jars?.ok) return
    const sources = ['DeadLetters.java', 'Values.java'].map((name) => join(program, name))
    const args = ['-proc:none', '-cp', jars.value, '-d', session.folder, ...sources]
    await runChecked({ command: 'javac', args }, { timeoutMs: 120_000 })
  })

  afterAll(async () => {
    cluster?.close()
    await stopKafka()
    await session?.end()
  })

  async function runJava(...words: string[]): Promise<string> {
    const classpath = [session.folder, program, jars?.ok && jars.value].join(delimiter)
    const flags = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', classpath]
    const args = [...flags, '-Dorg.slf4j.simpleLogger.defaultLogLevel=off', ...words]
    const command = { command: 'java', args, env: session.env }
    return (await runChecked(command, { timeoutMs: 280_000 })).stdout.toString()
  }

  test.skipIf(!jars?.ok).each(kind === '3.9' ? [] : frameworks)(
    'the dead letters of "%s" return unchanged, and get all their attempts again',
    async (framework) => {
      const jackdaw = join(projectRoot, 'bin', 'jackdaw')
      const output = await runJava('DeadLetters', framework, address, jackdaw, session.folder)
      expect(output).toMatch(/database is down|rejected by client/)
      expect(output).toContain('16 records came back twice, unchanged')
      if (runsAll) console.log(output)
    },
  )

  const redriveLine = (topic: string, words = '') =>
    `jackdaw redrive ${topic}-dlt --bootstrap-server ${address} --execute ${words}`
  // On a busy machine, 100,000 records take longer than a session's default limit.
  const redrive = (topic: string, words = '') => session.sh(redriveLine(topic, words), 280_000)

  /** Record `n` has the value `n` and belongs in partition `n % 3`. Every other one timed out. */
  async function prepare(topic: string, count: number): Promise<void> {
    await createTopic(cluster, topic)
    await createTopic(cluster, `${topic}-dlt`)
    function* listLetters() {
      for (let n = 0; n < count; n++) {
        const partition = n % 3
        const headers = springHeaders({ topic, partition }, n % 2 ? { cause: 'a.Other' } : {})
        yield { partition, key: Buffer.from(`k${n}`), value: Buffer.from(String(n)), headers }
      }
    }
    await writeRecords(cluster, [{ topic: `${topic}-dlt`, records: listLetters() }])
  }

  async function expectEachOnce(topic: string): Promise<void> {
    const own = (await readCommitted(cluster, topic)).map((r) => `${r.partition} ${r.value}`)
    const lines = jars?.ok ? (await runJava('Values', address, topic)).trim().split('\n') : own
    const found = new Set(lines)
    const missing = Array.from({ length: recordCount }, (_, n) => `${n % 3} ${n}`).filter(
      (line) => !found.has(line),
    )
    expect({ count: lines.length, missing: missing.slice(0, 10) }).toEqual({
      count: recordCount,
      missing: [],
    })
  }

  /** Includes aborted records and transaction markers. */
  async function countOffsets(topic: string): Promise<number> {
    const all = { topic, partitions: [0, 1, 2] }
    const ends = await readOffsets(cluster, all, 'latest', 'read_uncommitted')
    return Number([...ends.values()].reduce((sum, offset) => sum + offset))
  }

  test(`each record arrives once although the command is killed ${killCount} times`, async () => {
    await prepare('killed', recordCount)
    let seed = 68
    let kills = 0
    for (let round = 0; round < killCount; round++) {
      seed = (seed * 48_271) % 2_147_483_647
      const goal = (await countOffsets('killed')) + 1 + (seed % (recordCount / killCount))
      const { child, finished } = session.start(`exec ${redriveLine('killed')}`)
      while (child.exitCode === null && (await countOffsets('killed')) < goal);
      // A few more requests move the kill to another phase of the transaction.
      for (let delay = seed % 8; delay > 0; delay--) await countOffsets('killed')
      child.kill('SIGKILL')
      await finished
      if (child.signalCode === 'SIGKILL') kills++
    }
    expect(await redrive('killed')).toMatchObject({ code: 0 })
    await expectEachOnce('killed')
    expect(kills).toBeGreaterThanOrEqual(runsAll ? killCount : 1)
    if (runsAll) console.log(`${kills} kills, ${await countOffsets('killed')} offsets`)
  }, 900_000)

  test('each record arrives once when two runs start together', async () => {
    await prepare('twice', recordCount)
    const runs = await Promise.all([0, 1].map(() => redrive('twice')))
    expect(runs.map(({ code }) => code)).toContain(0)
    for (const { code, stderr } of runs) if (code !== 0) expect(stderr).toContain('another redrive')
    await expectEachOnce('twice')
  })

  test('each record arrives once after an interrupted, a filtered and an unfiltered run', async () => {
    await prepare('filtered', recordCount)
    const slow = session.start(`exec ${redriveLine('filtered', '--reason Other --rate 10')}`)
    while (slow.child.exitCode === null && (await countOffsets('filtered')) === 0);
    const interrupted = await end(slow, 'SIGINT')
    expect(interrupted.code).toBe(130)
    expect(interrupted.stdout.toString()).toMatch(/^Sent \d+ records to filtered/)
    const { stdout } = await redrive('filtered', '--reason Timeout')
    expect(stdout).toBe(`Sent ${(recordCount / 2).toLocaleString('en')} records to filtered.\n`)
    expect(await redrive('filtered')).toMatchObject({ code: 0 })
    await expectEachOnce('filtered')
  })

  test.skipIf(!runsAll || kind !== 'Jackdaw' || process.platform !== 'linux')(
    'a million dead letters need at most twice the memory of 100,000',
    async () => {
      const peaks: number[] = []
      for (const count of [100_000, 1_000_000]) {
        const topic = `memory-${count}`
        await prepare(topic, count)
        const { child, finished } = session.start(`exec ${redriveLine(topic)}`)
        let peakKib = 0
        const sampler = setInterval(() => {
          if (child.exitCode !== null) return
          const status = readFileSync(`/proc/${child.pid}/status`, 'utf8')
          peakKib = Number(/VmHWM:\s*(\d+)/.exec(status)?.[1] ?? peakKib)
        }, 20)
        const startedAt = performance.now()
        const { stdout } = await finished.finally(() => clearInterval(sampler))
        expect(stdout.toString()).toContain(`Sent ${count.toLocaleString('en')} records`)
        console.log(`${count}: ${peakKib} KiB, ${Math.round(performance.now() - startedAt)} ms`)
        peaks.push(peakKib)
      }
      expect(peaks[1]).toBeLessThanOrEqual(2 * peaks[0]!)
    },
    900_000,
  )
})
