// @module-tag slow-file
/** Our tools with a broker of Apache Kafka, and Apache Kafka's tools with our broker. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type ApacheCluster, startApacheKafka } from '../../support/apache-cluster.ts'
import { apache, runApacheTool } from '../../support/apache-tools.ts'
import { type Jackdaw, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { digestOf, LineDigest, type Lines, writeLines } from '../../support/sample-lines.ts'
import { newSession, type Session } from '../session.ts'

const had = apache()
/** The Java process that tools share keeps their output in memory, which 100 MB would exceed. */
const ownJava = { java: ['-Xmx512m'] }
const missing = had.ok ? '' : ` (skipped: ${had.reason})`

describe.skipIf(!had.ok)(`with Apache Kafka${missing}`, () => {
  let folder: string
  let lines: Lines
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'jackdaw-crosswise-'))
    lines = await writeLines(join(folder, 'in.txt'), 100e6)
  })
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  describe('our tools with Apache Kafka’s broker', () => {
    let kafka: ApacheCluster | undefined
    let session: Session
    beforeAll(async () => {
      kafka = await startApacheKafka()
      session = newSession()
    })
    afterAll(async () => {
      await session?.end()
      await kafka?.stop()
    })

    test('a pipe of 100 MB of real lines arrives unchanged', {
      tags: 'slow',
      timeout: 180_000,
    }, async () => {
      const server = `--bootstrap-server ${kafka!.bootstrap}`
      const { sh } = session
      expect(
        await sh(`topics ${server} --create --topic orders --partitions 1 --replication-factor 1`),
      ).toEqual({ code: 0, stdout: 'Created topic orders.\n', stderr: '' })
      expect(
        await sh(`cat ${lines.path} | console-producer ${server} --topic orders`, 120_000),
      ).toEqual({ code: 0, stdout: '', stderr: '' })
      const read = await sh(
        `console-consumer ${server} --topic orders --group billing --from-beginning --max-messages ${lines.count} > out.txt`,
        120_000,
      )
      expect(read.code).toBe(0)
      const path = join(session.folder, 'out.txt')
      expect(await digestOf(path)).toEqual({ ...lines, path })
      const described = await sh(`consumer-groups ${server} --describe --group billing`)
      expect(described.stdout).toMatch(
        new RegExp(`^billing +orders +0 +${lines.count} +${lines.count} +0 +- +- +-\\n`, 'm'),
      )
      expect(await sh(`topics ${server} --delete --topic orders`)).toMatchObject({ code: 0 })
    })

    test('apply finds nothing to change the second time, nor in an exported file', async () => {
      const { sh, folder } = session
      const server = `--bootstrap-server ${kafka!.bootstrap}`
      const topics = {
        filed: { partitions: 2, config: { 'min.cleanable.dirty.ratio': '0.50' }, records: ['one'] },
        usual: { config: { 'retention.ms': 604800000 } },
      }
      const file = join(folder, 'topics.json')
      writeFileSync(file, JSON.stringify({ topics }))
      expect(await sh(`jackdaw apply ${file} ${server}`)).toMatchObject({ code: 0, stderr: '' })
      const same = { code: 0, stdout: `nothing to change for ${file}\n`, stderr: '' }
      expect(await sh(`jackdaw apply ${file} ${server}`)).toEqual(same)
      expect((await sh(`jackdaw export ${server} > exported.yaml`)).code).toBe(0)
      const exported = await sh(`jackdaw apply exported.yaml --plan ${server}`)
      expect(exported).toMatchObject({ code: 0, stdout: 'nothing to change for exported.yaml\n' })

      const more = {
        filed: { partitions: 3, config: { 'retention.ms': 5 } },
        wrong: { config: { x: 1 } },
      }
      writeFileSync(file, JSON.stringify({ topics: more }))
      const refused = await sh(`jackdaw apply ${file} ${server}`)
      expect(refused.stderr).toBe(
        `jackdaw apply: ${file}:1: topic wrong: Unknown topic config name: x\n`,
      )
      writeFileSync(file, JSON.stringify({ topics: { filed: more.filed } }))
      const pruned = await sh(`jackdaw apply ${file} --prune ${server}`)
      expect(pruned.stdout).toBe(
        `change filed: partitions 2 -> 3, retention.ms 604800000 -> 5\ndelete usual\napplied ${file}\n`,
      )
    })
  })

  describe('Apache Kafka’s tools with our broker', () => {
    let jackdaw: Jackdaw | undefined
    beforeAll(async () => {
      jackdaw = await startJackdaw()
    })
    afterAll(() => jackdaw?.stop())

    test('a pipe of 100 MB of real lines arrives unchanged', { timeout: 240_000 }, async () => {
      const tool = (name: string, args: string[], stdin: string | Buffer = '') =>
        runApacheTool(name, ['--bootstrap-server', jackdaw!.bootstrap, ...args], stdin, ownJava)
      const created = await tool('kafka-topics', ['--create', '--topic', 'orders'])
      expect(String(created.stdout)).toBe('Created topic orders.\n')
      const produced = await tool(
        'kafka-console-producer',
        ['--topic', 'orders'],
        readFileSync(lines.path),
      )
      expect(produced).toMatchObject({ code: 0 })
      const consumed = await tool('kafka-console-consumer', [
        ...['--topic', 'orders', '--group', 'billing', '--from-beginning'],
        ...['--max-messages', String(lines.count)],
      ])
      expect(consumed.code).toBe(0)
      const digest = new LineDigest()
      digest.add(consumed.stdout)
      expect({ ...digest.result(), path: lines.path }).toEqual(lines)
      const described = await tool('kafka-consumer-groups', ['--describe', '--group', 'billing'])
      expect(String(described.stdout)).toMatch(
        new RegExp(`^billing +orders +0 +${lines.count} +${lines.count} +0 `, 'm'),
      )
    })
  })
})
