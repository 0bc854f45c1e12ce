/**
 * Our tool and Apache Kafka's show the lag of the same log. docs/concepts/lag.md lists the
 * differences, and this test checks them.
 */
import { stripVTControlCharacters } from 'node:util'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { recordTimes } from '../../../src/client/admin/record-times.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import { openMetricsFaults } from '../../cli/tools/consumer-groups/open-metrics.ts'
import { startApacheKafka } from '../../support/apache-cluster.ts'
import { apache, runApacheTool } from '../../support/apache-tools.ts'
import { startJackdaw } from '../../support/jackdaw-cluster.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

type Server = { bootstrap: string; socket?: string; stop(): Promise<void> }
const had = apache()
const options = { config: { 'log.cleaner.backoff.ms': 100 } }
const servers: [string, boolean, () => Promise<Server>][] = [
  ['Jackdaw', true, () => startJackdaw(options)],
  ['Apache Kafka', had.ok, () => startApacheKafka(options)],
]

const group = 'g'
/** The topic `t` has this many partitions with ten records each. */
const part = { read: 0, deleted: 1, nothingCommitted: 2, beyondTheEnd: 3, behind: 4, open: 5 }

describe.each(servers)('with %s', (name, isThere, startServer) => {
  const tags = name === 'Apache Kafka' ? ['slow'] : []
  describe.skipIf(!isThere)('consumer-groups --describe', { tags }, () => {
    let server: Server | undefined
    let session: Session
    let began = 0
    let kafka!: kafkajs.Kafka
    const open: (() => Promise<void>)[] = []

    beforeAll(async () => {
      server = await startServer()
      session = newSession()
      began = Date.now()
      kafka = new kafkajs.Kafka({
        brokers: server.bootstrap.split(','),
        logLevel: kafkajs.logLevel.NOTHING,
      })
      const admin = kafka.admin()
      const producer = kafka.producer()
      await Promise.all([admin.connect(), producer.connect()])
      open.push(
        () => producer.disconnect(),
        () => admin.disconnect(),
      )
      await admin.createTopics({ topics: [{ topic: 't', numPartitions: 6 }] })
      for (const partition of Object.values(part)) {
        const messages = Array.from({ length: 10 }, (_, i) => ({ value: `${i}`, partition }))
        await producer.send({ topic: 't', messages })
      }
      await leaveOpen()
      const offsets: Record<number, string> = {
        [part.read]: '10',
        [part.deleted]: '2',
        [part.beyondTheEnd]: '15',
        [part.behind]: '3',
        [part.open]: '4',
      }
      await admin.setOffsets({
        groupId: group,
        topic: 't',
        partitions: Object.entries(offsets).map(([partition, offset]) => ({
          partition: Number(partition),
          offset,
        })),
      })
      await admin.deleteTopicRecords({
        topic: 't',
        partitions: [{ partition: part.deleted, offset: '6' }],
      })
    })

    // The three records of a transaction that stays open.
    async function leaveOpen(): Promise<void> {
      const producer = kafka.producer({
        transactionalId: 'x',
        idempotent: true,
        maxInFlightRequests: 1,
        // With the default, the transaction would be aborted after a minute, during the tests.
        transactionTimeout: 900_000,
      })
      await producer.connect()
      const transaction = await producer.transaction()
      const messages = ['a', 'b', 'c'].map((value) => ({ value, partition: part.open }))
      await transaction.send({ topic: 't', messages })
      open.unshift(async () => {
        await transaction.abort()
        await producer.disconnect()
      })
    }

    afterAll(async () => {
      for (const close of open) await close()
      await session?.end()
      await server?.stop()
    })

    const ask = (line: string) =>
      session.sh(`consumer-groups --bootstrap-server ${server!.bootstrap} --describe ${line}`)
    const partitionsOf = (stdout: string) =>
      new Map<number, Record<string, unknown>>(
        JSON.parse(stdout).groups[0].partitions.map((each: { partition: number }) => [
          each.partition,
          each,
        ]),
      )
    /** The lag of all partitions, including three records of the open transaction. */
    const total = 30
    /** The records that were deleted before the group read them. */
    const deleted = 4

    test('counts from the committed offset, or the log start, to the end of the log', async () => {
      const { code, stdout, stderr } = await ask(`--group ${group} --max-lag 100 --output json`)
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
      const found = partitionsOf(stdout)
      expect([...found.keys()].sort()).toEqual([0, 1, 2, 3, 4, 5])
      expect(found.get(part.nothingCommitted)).toMatchObject({ lag: 10, currentOffset: null })
      expect(found.get(part.read)).toMatchObject({ lag: 0, timeLagMs: 0, currentOffset: 10 })
      expect(found.get(part.deleted)).toMatchObject({
        lag: 4,
        logStartOffset: 6,
        isEndangered: true,
      })
      expect(found.get(part.beyondTheEnd)).toMatchObject({ lag: 0, currentOffset: 15 })
      expect(found.get(part.behind)).toMatchObject({ lag: 7, lastStableOffset: 10 })
      expect(found.get(part.open)).toMatchObject({
        lag: 9,
        lastStableOffset: 10,
        logEndOffset: 13,
      })
      const { timeLagMs } = found.get(part.behind)!
      expect(timeLagMs).toBeGreaterThanOrEqual(0)
      expect(timeLagMs).toBeLessThanOrEqual(Date.now() - began)
    })

    test('shows the lag of Kafka’s own report, except where docs/concepts/lag.md says otherwise', async () => {
      const { stdout } = await ask(`--group ${group} --max-lag 100 --output json`)
      const ours = partitionsOf(stdout)
      const report = (await ask(`--group ${group}`)).stdout
      const theirs = had.ok
        ? await runApacheTool('kafka-consumer-groups', [
            ...['--bootstrap-server', server!.bootstrap, '--describe', '--group', group],
          ])
        : null
      if (theirs !== null) expect(String(theirs.stdout)).toBe(report)
      const rows = report.matchAll(/^g +t +(\d+) +(\d+|-) +(\d+) +(-?\d+|-) /gm)
      const lags = new Map([...rows].map(([, partition, , , lag]) => [Number(partition), lag]))
      expect(lags.size).toBe(5)
      for (const [partition, lag] of lags) {
        if (partition === part.deleted) expect(lag).toBe('8')
        else if (partition === part.beyondTheEnd) expect(lag).toBe('-5')
        else expect(lag).toBe(String(ours.get(partition)!.lag))
      }
    })

    test('counts offsets on a compacted topic, and takes the age of the next record that still exists', async () => {
      const [admin, producer] = [kafka.admin(), kafka.producer()]
      await Promise.all([admin.connect(), producer.connect()])
      open.push(
        () => producer.disconnect(),
        () => admin.disconnect(),
      )
      const configEntries = Object.entries({
        'cleanup.policy': 'compact',
        'min.cleanable.dirty.ratio': '0.01',
        'segment.ms': '1000',
      }).map(([key, value]) => ({ name: key, value }))
      await admin.createTopics({ topics: [{ topic: 'c', numPartitions: 1, configEntries }] })
      // The last two records begin a segment each, so that compaction can clean all before the last
      // one.
      const hourMs = 3_600_000
      const ages = [...Array.from({ length: 10 }, () => hourMs), hourMs / 60, 0]
      for (const age of ages) {
        const message = { key: 'k', value: 'v', timestamp: `${Date.now() - age}` }
        await producer.send({ topic: 'c', messages: [message] })
      }
      const partitions = [{ partition: 0, offset: '3' }]
      await admin.setOffsets({ groupId: 'compacted', topic: 'c', partitions })
      const timeLagMs = async (): Promise<number> => {
        const { stdout } = await ask('--group compacted --max-lag 100 --output json')
        const [found] = JSON.parse(stdout).groups[0].partitions
        expect(found).toMatchObject({ lag: 9, logStartOffset: 0, logEndOffset: 12 })
        return found.timeLagMs
      }
      await timeLagMs()
      const cluster = new Cluster({ bootstrap: parseBootstrap(server!.bootstrap) })
      open.push(async () => cluster.close())
      const next = { topic: 'c', partition: 0, offset: 3n }
      await retryUntil(
        async () => orThrow((await recordTimes(cluster, [next])).get(next)!),
        (timestamp) => timestamp !== null && Date.now() - Number(timestamp) < hourMs,
      )
      expect(await timeLagMs()).toBeLessThan(hourMs)
      const report = await ask('--group compacted')
      expect(report.stdout).toMatch(/^compacted +c +0 +3 +12 +9 /m)
    })

    test('shows the size of a partition with retention.bytes', async () => {
      const at = `--bootstrap-server ${server!.bootstrap}`
      const made = await session.sh(
        `topics ${at} --create --topic sized --config retention.bytes=1000000 && seq 100 | console-producer ${at} --topic sized && consumer-groups ${at} --reset-offsets --group sized --topic sized --to-offset 40 --execute`,
      )
      expect(made).toMatchObject({ code: 0 })
      const { stdout } = await ask('--group sized --max-lag 100 --output json')
      const dirs = await session.sh(`log-dirs ${at} --describe --topic-list sized`)
      const [, size] = /"size":(\d+)/.exec(dirs.stdout) ?? []
      expect(JSON.parse(stdout).groups[0].partitions).toMatchObject([
        { lag: 60, retentionBytes: 1_000_000, sizeBytes: Number(size) },
      ])
    })

    test('exits with 0 within --max-lag, 1 beyond it, and 2 without an answer', async () => {
      expect(await ask(`--group ${group} --max-lag ${total + deleted}`)).toMatchObject({ code: 0 })
      for (const limit of [`--max-lag ${total + deleted - 1}`, '--max-time-lag 1h']) {
        expect(await ask(`--group ${group} ${limit}`)).toMatchObject({
          code: 1,
          stderr: expect.stringContaining(
            `a lag of up to ${total}, and up to ${deleted} records were deleted`,
          ),
        })
      }
      const intact = `--group ${group} --topic t:${part.behind}`
      expect(await ask(`${intact} --max-time-lag 1h`)).toMatchObject({ code: 0 })
      const late = await ask(`${intact} --max-time-lag 0ms`)
      expect(late).toMatchObject({ code: 1 })
      expect(late.stderr).toMatch(/^group g is \d+ ms behind\n$/)
      expect(await ask(`--group ${group} --until-lag ${total - 1} --timeout 2000`)).toMatchObject({
        code: 1,
        stderr: `group g has a lag of up to ${total}\nnot reached within 2000 ms (--timeout)\n`,
      })
      const nobody = await session.sh(
        'consumer-groups --bootstrap-server 127.0.0.1:1 --describe --group g --max-lag 1 --timeout 500',
      )
      expect(nobody).toMatchObject({ code: 2, stdout: '' })
      expect(await ask('--group never-seen --max-lag 5')).toMatchObject({
        code: 1,
        stderr: 'there is no group never-seen\n',
      })
    })

    test('waits until the group reaches --until-lag', async () => {
      const waiting = ask(`--group later --until-lag 0 --interval 100ms --timeout 600000`)
      for (const offset of [9, 13]) {
        const set = await session.sh(
          `consumer-groups --bootstrap-server ${server!.bootstrap} --reset-offsets --group later --topic t --to-offset ${offset} --execute`,
        )
        expect(set).toMatchObject({ code: 0 })
      }
      expect(await waiting).toMatchObject({ code: 0, stderr: '' })
    })

    test('shows past lag over the unix socket of our broker, and elsewhere explains why not', async () => {
      const line = `--describe --group ${group} --since 1h`
      if (name === 'Jackdaw') {
        const told = await session.sh(
          `consumer-groups --bootstrap-server ${server!.socket} ${line}`,
        )
        expect(told).toMatchObject({ code: 0, stderr: '' })
        expect(told.stdout).not.toContain('open transaction')
        const table = await session.sh(
          `consumer-groups --bootstrap-server ${server!.socket} ${line} --output table`,
        )
        expect(table.stdout).toContain('up to 3 records are waiting for an open transaction\n')
      }
      // Over TCP, a broker answers only Kafka's own requests.
      const asked = await ask(`--group ${group} --since 1h`)
      const stderr =
        'this broker does not provide group history; it is only available from a local Jackdaw broker, over its unix socket\n'
      expect(asked).toEqual({ code: 2, stdout: '', stderr })
    })

    test('prints valid OpenMetrics', async () => {
      const { code, stdout } = await ask(`--group ${group} --output prometheus`)
      expect(code).toBe(0)
      expect(openMetricsFaults(stdout)).toEqual([])
      expect(stdout).toContain(`kafka_consumergroup_total_lag{group="g"} ${total + deleted}\n`)
    })

    test('repeats with --watch until Ctrl-C', async () => {
      const watch = session.start(
        `exec consumer-groups --bootstrap-server ${server!.bootstrap} --describe --group ${group} --watch --interval 50ms --top 2`,
      )
      await watch.outputs((text) => text.includes('written 0/s, read 0/s'), 50_000)
      watch.child.kill('SIGINT')
      const { code } = await watch.finished
      expect(code).toBe(130)
      expect(String(watch.stdout())).toContain('and 4 more partitions with equal or lower lag\n')
    })

    test('--watch refreshes a terminal in place, and keeps within its height and width', async (ctx) => {
      if (!hasTerminals) return ctx.skip('requires the script of util-linux')
      const [rows, columns] = [8, 70]
      const watch = `consumer-groups --bootstrap-server ${server!.bootstrap} --describe --group ${group} --watch --interval 50ms`
      const terminal = session.start(
        `exec script -qec "stty rows ${rows} cols ${columns}; exec ${watch}" /dev/null`,
        { keepStdinOpen: true },
      )
      const home = '\u001b[H'
      await terminal.outputs((text) => text.split(home).length > 4, 50_000)
      // Sends Ctrl-C as the keyboard does.
      terminal.child.stdin!.write('\u0003')
      const { code, stdout } = await terminal.finished
      expect(code).toBe(130)
      const [, ...screens] = String(stdout).replaceAll('\r', '').split(home)
      // Some terminals save cleared lines in their scrollback. So only the first screen clears the
      // terminal.
      expect(screens.map((screen) => screen.startsWith('\u001b[J'))).toEqual(
        screens.map((_, index) => index === 0),
      )
      // The last screen may be cut off, and contains the terminal's echo of Ctrl-C.
      for (const screen of screens.slice(0, -1)) {
        const lines = stripVTControlCharacters(screen).split('\n')
        expect(lines.pop()).toBe('')
        expect(lines.length).toBeLessThan(rows)
        for (const line of lines) expect(line.length).toBeLessThanOrEqual(columns)
        expect(lines[0]).toMatch(/^g {2}lag up to \d+/)
        expect(lines.at(-1)).toMatch(/^and \d more partitions with equal or lower lag$/)
      }
    })
  })
})
