/**
 * Plays a scenario and checks one property: either `jackdaw copy` fails and says why, or everything
 * in the source is in the target, once, in order, and no more exposed than the command said.
 */
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { clustersFile } from '../../src/cli/connect/settings/named-clusters.ts'
import { alterGroupOffsets, groupOffsets } from '../../src/client/admin/group-offsets.ts'
import { alterClientQuotas } from '../../src/client/admin/quotas.ts'
import { Producer } from '../../src/client/producer.ts'
import { orThrow } from '../../src/client/result.ts'
import type { BatchRecord } from '../../src/protocol/batch/reader.ts'
import { noCluster } from '../support/jackdaw-cluster.ts'
import { run } from '../support/processes.ts'
import { projectRoot } from '../support/project.ts'
import { TestCluster } from './clusters.ts'
import {
  type GeneratedRecord,
  generateScenario,
  type Interruption,
  type Scenario,
  topic,
  type Write,
} from './generate.ts'

export type Outcome = 'copied' | 'refused' | 'interrupted'

/** The target is wrong. `isSeenByVerify` tells whether `copy --verify` says so too. */
export class Violation extends Error {
  isSeenByVerify = false
}

const group = 'billing'
/** What a user adds if the command can't tell whether the keys have schema IDs. */
const keepIds = ['--keep-ids', `${topic}-key`]

/** Returns the outcome of each round. `program` is the `jackdaw` command that copies. */
export async function playSeed(
  seed: number,
  program = join(projectRoot, 'bin', 'jackdaw'),
): Promise<Outcome[]> {
  const scenario = generateScenario(seed)
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-migration-'))
  const started = await Promise.allSettled(
    [scenario.source, scenario.target].map(TestCluster.start),
  )
  const clusters = started.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
  try {
    for (const result of started) if (result.status === 'rejected') throw result.reason
    return await new Game(scenario, clusters[0]!, clusters[1]!, { folder, program }).play()
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()))
    rmSync(folder, { recursive: true, force: true })
  }
}

class Game {
  readonly #scenario: Scenario
  readonly #source: TestCluster
  readonly #target: TestCluster
  readonly #program: string
  readonly #env: Record<string, string>
  readonly #startedAt = Date.now()
  readonly #committed = new Map<number, GeneratedRecord>()
  #open: { producer: Producer; write: Write } | null = null
  /** The first record of partition 0 that the group hasn't consumed. */
  #nextSerial = 0
  /** Everything that the command has printed. */
  #output = ''
  /** Without refusals, which announce nothing. */
  #warnings = ''

  constructor(
    scenario: Scenario,
    source: TestCluster,
    target: TestCluster,
    { folder, program }: { folder: string; program: string },
  ) {
    this.#scenario = scenario
    this.#source = source
    this.#target = target
    this.#program = program
    this.#env = { ...noCluster, HOME: folder, XDG_CONFIG_HOME: folder }
  }

  async play(): Promise<Outcome[]> {
    await this.#prepare()
    const outcomes: Outcome[] = []
    try {
      for (const [index, { writes, interruption }] of this.#scenario.rounds.entries()) {
        await this.#commitOpen()
        for (const write of writes) await this.#write(write)
        if (index === 0) await this.#consume()
        outcomes.push(await this.#copyAndCheck(interruption))
      }
      if (this.#open === null) return outcomes
      await this.#commitOpen()
      return [...outcomes, await this.#copyAndCheck(null)]
    } finally {
      await this.#commitOpen()
    }
  }

  async #prepare(): Promise<void> {
    const scenario = this.#scenario
    const [source, target] = [this.#source, this.#target]
    const file = clustersFile(this.#env)
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    const profiles = { source: source.profile, target: target.profile }
    writeFileSync(file, JSON.stringify(profiles), { mode: 0o600 })
    await source.createTopic(topic, scenario.partitions, scenario.topicConfigs)
    if (scenario.isPrecreated) await target.createTopic(topic, scenario.partitions)
    if (scenario.hasSchemas) {
      await source.registerSchema('payments-value', '"bytes"')
      await target.registerSchema('invoices-value', '"double"')
    }
    await source.addAcls(scenario.source)
    await target.addAcls(scenario.target)
    if (scenario.quota === null) return
    const entity = new Map([['user', null] as const])
    await alterClientQuotas(target.client, {
      entity,
      changes: [['producer_byte_rate', scenario.quota]],
    })
  }

  async #write(write: Write): Promise<void> {
    const { outcome, compression, records } = write
    const producer = new Producer(this.#source.client, {
      compression,
      transactionalId: outcome === 'none' ? null : `writer-${outcome}`,
      transactionTimeoutMs: 600_000,
    })
    const handle = await producer.topic(topic)
    for (const { serial, partition, ageMs, key, value } of records) {
      const headers = [{ key: 'serial', value: Buffer.from(String(serial)) }]
      handle.append(this.#startedAt - ageMs + serial, key, value, headers, partition)
    }
    await producer.flush()
    if (outcome === 'open') {
      this.#open = { producer, write }
      return
    }
    if (outcome !== 'none') await producer.endTransaction({ committed: outcome === 'committed' })
    await producer.close()
    if (outcome !== 'aborted')
      for (const record of records) this.#committed.set(record.serial, record)
    if (outcome !== 'none') await this.#source.awaitMarkers()
  }

  async #commitOpen(): Promise<void> {
    if (this.#open === null) return
    const { producer, write } = this.#open
    this.#open = null
    await producer.endTransaction({ committed: true })
    await producer.close()
    for (const record of write.records) this.#committed.set(record.serial, record)
    await this.#source.awaitMarkers()
  }

  async #consume(): Promise<void> {
    const log = (await this.#source.read())[0]!
    const next = log[Math.floor(this.#scenario.consumed * log.length)]
    this.#nextSerial = next === undefined ? 0 : readSerial(next)
    const offsets = [{ topic, partition: 0, offset: next?.offset ?? 0n, metadata: '' }]
    const results = orThrow(await alterGroupOffsets(this.#source.client, group, offsets))
    for (const result of results.values()) orThrow(result)
  }

  async #run(program: string, option: string, interruption: Interruption | null) {
    const preload = interruption ? ['--require', join(import.meta.dirname, 'interrupt.cjs')] : []
    const sides = ['--from-cluster', 'source', '--to-cluster', 'target']
    const { code, stdout, stderr, timedOut } = await run(
      {
        command: process.execPath,
        args: [...preload, program, 'copy', ...this.#scenario.args, ...sides, option],
        env: { ...this.#env, INTERRUPTION: JSON.stringify(interruption) },
      },
      { timeoutMs: 240_000 },
    )
    assert(!timedOut, `the command hangs: ${stdout}${stderr}`)
    assert.doesNotMatch(String(stderr), /^\s+at /m, `the command crashed: ${stderr}`)
    return { code, stderr: String(stderr), text: `${stdout}${stderr}` }
  }

  async #copyAndCheck(interruption: Interruption | null): Promise<Outcome> {
    const { code, stderr, text } = await this.#run(this.#program, '--yes', interruption)
    if (this.#scenario.hasSchemas && code === 1 && stderr.includes(keepIds.join(' '))) {
      assert(!this.#scenario.args.includes(keepIds[0]!), text)
      this.#scenario.args.push(...keepIds)
      return this.#copyAndCheck(interruption)
    }
    this.#output += text
    const outcome = code === 0 ? 'copied' : code === 1 ? 'refused' : 'interrupted'
    if (!/or copy without ACLs/.test(stderr)) this.#warnings += stderr
    if (outcome === 'interrupted') assert(interruption !== null, `exit code ${code}: ${text}`)
    if (outcome === 'refused') {
      const reasons = /open transaction|could read/
      assert.match(stderr, reasons, `the scenario has no obstacle that explains this: ${text}`)
    }
    const verify = () => this.#run(join(projectRoot, 'bin', 'jackdaw'), '--verify', null)
    try {
      await this.#check(outcome === 'copied')
    } catch (error) {
      if (!(error instanceof Violation)) throw error
      error.isSeenByVerify = (await verify()).code === 1
      error.message += `\n${this.#output}`
      throw error
    }
    if (outcome !== 'copied') return outcome
    const verdict = await verify()
    // The copier only warns if a target without an authorizer exposes nothing new.
    const isExplained = /has no authorizer/.test(text) && /has no authorizer/.test(verdict.stderr)
    assert(verdict.code === 0 || isExplained, `--verify rejects a correct copy: ${verdict.text}`)
    return outcome
  }

  /** Even a copy that fails must not have written anything wrong. */
  async #check(isSuccess: boolean): Promise<void> {
    const { partitions, isCompacted } = this.#scenario
    if (isSuccess) await this.#target.awaitRetention()
    const logs = await this.#target.read()
    for (const [partition, log] of logs.entries()) {
      let previous = -1
      for (const record of log) {
        const serial = readSerial(record)
        const original = this.#committed.get(serial)
        ensure(original !== undefined, `record ${serial} was never committed`)
        ensure(serial > previous, `record ${serial} is duplicated or out of order`)
        const isSame =
          original!.partition === partition &&
          Number(record.timestamp) === this.#startedAt - original!.ageMs + serial &&
          toHex(record.key) === toHex(original!.key) &&
          toHex(record.value) === toHex(original!.value)
        ensure(isSame, `record ${serial} has changed`)
        previous = serial
      }
    }
    const allowed = await this.#source.listReaders()
    for (const user of await this.#target.listReaders()) {
      const isAnnounced = new RegExp(`(everyone|User:${user})\\b.* (could|can) read`).test(
        this.#warnings,
      )
      ensure(
        allowed.includes(user) || isAnnounced,
        `${user} can read the copy, but not the original`,
      )
    }
    if (!isSuccess) return
    ensure(logs.length === partitions, `the target has ${logs.length} partitions`)
    const compacts = (await this.#target.readCleanupPolicy()).includes('compact')
    ensure(isCompacted || !compacts, 'the target compacts the topic')
    const all = [...this.#committed.values()].sort((a, b) => a.serial - b.serial)
    const required = isCompacted ? new Map(all.map((record) => [toHex(record.key), record])) : all
    const present = new Set(logs.flat().map(readSerial))
    for (const { serial } of required.values())
      ensure(present.has(serial), `record ${serial} is missing`)
    await this.#checkGroup(logs[0]!)
  }

  async #checkGroup(log: readonly BatchRecord[]): Promise<void> {
    const found = await groupOffsets(this.#target.client, new Map([[group, null]]))
    const [position] = orThrow(found.get(group)!)
    ensure(position !== undefined, 'the group has no offset')
    const { offset } = orThrow(position!.result)
    const wrong = log.find(
      (record) => record.offset < offset !== readSerial(record) < this.#nextSerial,
    )
    ensure(wrong === undefined, `the group skips or repeats offset ${wrong?.offset}`)
  }
}

function ensure(holds: boolean, violation: string): void {
  if (!holds) throw new Violation(violation)
}

const readSerial = ({ headers }: BatchRecord): number =>
  Number(Buffer.from(headers[0]!.value!).toString())

const toHex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('hex')
