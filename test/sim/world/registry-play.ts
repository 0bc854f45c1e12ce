/**
 * Plays one seed of the schema registry. Registrations fail, are repeated or abandoned, and the
 * registry restarts, while `_schemas` is compacted. An ID must never change its meaning.
 */
import { createTopics } from '../../../src/client/admin/topics.ts'
import { schemaTopicName } from '../../../src/protocol/names.ts'
import { reached } from '../reach.ts'
import type { Trace } from '../trace.ts'
import { batchesOf, ensure } from './history.ts'
import { LedgerWorld, soonMs } from './ledger-world.ts'
import { faultOf } from './play.ts'
import { SimRegistry } from './registry.ts'
import { chooseShape } from './shape.ts'
import { partitions } from './topics.ts'

const troubleMs = 20_000
const restMsMax = 600
const restartEveryMs = 9000
const writeTimeoutMs = 10_000
const properties = { 'log.cleaner.backoff.ms': '500' }

class Developer {
  readonly registry: SimRegistry
  /** What the registry has said about each ID. */
  readonly fields = new Map<number, string>()
  readonly failed = new Set<string>()
  readonly #world: LedgerWorld
  #count = 0
  #pending: string | null = null
  isOver = false

  constructor(world: LedgerWorld) {
    this.#world = world
    this.registry = new SimRegistry(world)
  }

  get isIdle(): boolean {
    return this.#pending === null
  }

  work(): void {
    if (this.isOver) return
    const { random } = this.#world
    const isRepeated = this.failed.size > 0 && random.chance(0.3)
    const field = isRepeated ? random.pick([...this.failed]) : `field${++this.#count}`
    this.#pending = field
    void this.registry.register('orders-value', field).then((id) => {
      this.#pending = null
      if (id === null) this.failed.add(field)
      else this.note(id, field)
      this.registry.machine.after(random.number() * restMsMax, () => this.work())
    })
  }

  restartOften(): void {
    const { time, random } = this.#world
    time.after(random.number() * 2 * restartEveryMs, () => {
      if (this.isOver) return
      if (this.#pending !== null) {
        reached.add('the registry restarted during a registration')
        this.failed.add(this.#pending)
      }
      this.registry.restart()
      this.work()
      this.restartOften()
    })
  }

  note(id: number, field: string | null): void {
    const known = this.fields.get(id) ?? field
    if (known !== field) this.#world.fault ??= `ID ${id} was ${known}, and is now ${field}`
    if (field !== null) this.fields.set(id, field)
  }
}

async function play(world: LedgerWorld): Promise<void> {
  const { client, shape, history, trouble } = world
  history.compactedTopics.add(schemaTopicName)
  world.clientTimeoutsMs.push(writeTimeoutMs, writeTimeoutMs)
  world.aimedApis.push('Produce')
  const configs = {
    ...{ 'cleanup.policy': 'compact', 'min.insync.replicas': String(shape.minInSync) },
    ...{ 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0.01', 'delete.retention.ms': '0' },
  }
  const wanted = {
    name: schemaTopicName,
    partitions: 1,
    replicationFactor: shape.replicas,
    configs,
  }
  await world.prepare(partitions, async () => void (await createTopics(client.admin, [wanted])))
  const developer = new Developer(world)
  const { registry } = developer
  developer.work()
  await world.until(soonMs, 'a schema is registered', () => developer.fields.size > 0)
  developer.restartOften()
  await trouble.run(troubleMs)
  trouble.end()
  developer.isOver = true
  await world.until(soonMs, 'all is quiet', () => developer.isIdle && world.inSync())

  const readAll = async () => {
    const highest = Math.max(...developer.fields.keys()) + developer.failed.size
    for (let id = 1; id <= highest; id++) {
      const field = await registry.findField(id)
      if (field !== null && developer.failed.has(field) && !developer.fields.has(id)) {
        reached.add('a registration failed and survived')
      }
      developer.note(id, field)
    }
  }
  // A GET may answer from what it knows. A registration reads the log to its end first.
  const catchUp = async (field: string) => {
    while ((await world.settle('it answers', registry.register('other-value', field))) === null) {
      await world.run(500)
    }
  }
  await catchUp('before')
  await world.settle('all IDs are read', readAll())
  await world.run(1500)
  // Only a closed segment is compacted.
  await catchUp('roll')
  await world.run(2000)
  await world.until(soonMs, 'all are in sync', () => world.inSync())
  const log = world.leading(schemaTopicName, 0)!
  if ([...batchesOf(log, log.logStartOffset, log.logEndOffset)].length < log.logEndOffset) {
    reached.add('the schemas were read from a compacted log')
  }
  registry.restart()
  await catchUp('after')
  await world.settle('all IDs are read again', readAll())
  ensure(registry.warnings.length === 0, `the registry warns: ${registry.warnings[0]}`)
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playRegistrySeed(seed: number, trace?: Trace): Promise<string | null> {
  const shape = chooseShape(seed)
  const options = { seed, shape, voters: 3, others: seed % 2, troubleMs: 0, properties, trace }
  const world = new LedgerWorld(options)
  return faultOf(seed, world, play(world))
}
