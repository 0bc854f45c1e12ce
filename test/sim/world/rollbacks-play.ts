/**
 * Plays one seed of rollbacks or reverts while brokers fail. Their client often gives up. What is
 * done after that must stay, unless the controller had accepted the rollback, and repeating the
 * operation must restore the checkpoint.
 */
import { incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { revert } from '../../../src/client/checkpoints/revert.ts'
import { configsOf } from '../../../src/metadata/image.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { reached } from '../reach.ts'
import type { Trace } from '../trace.ts'
import { ensure } from './history.ts'
import { LedgerWorld, soonMs } from './ledger-world.ts'
import { Machine } from './machine.ts'
import { faultOf } from './play.ts'
import { findLeader } from './script.ts'
import { chooseShape } from './shape.ts'
import { partitions, topic } from './topics.ts'

const rounds = 3
const properties = {
  'jackdaw.socket': '/run/{id}.sock',
  'jackdaw.checkpoint.folder': '/checkpoints',
}
const aimedApis = ['PrepareRollback', 'RollBackMetadata', 'RollBackMetadata', 'CompleteRollback']
const config = 'retention.ms'

type Operation = typeof rollBack

class RollbackWorld extends LedgerWorld {
  #changes = 0

  /** Resolves with false if the operation fails, or its client leaves after this time. */
  async attempt(operation: Operation, patienceMs = soonMs): Promise<boolean> {
    const machine = new Machine('operator', this.time)
    const host = { ...this.client.admin.settings.host, clock: machine, net: this.net.of(machine) }
    const first = this.random.below(this.brokers.length)
    const sockets = [...this.brokers.slice(first), ...this.brokers.slice(0, first)]
      .filter(({ isReady }) => isReady)
      .map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
    let outcome: boolean | null = null
    this.trace.add('operator', 'runs', operation.name)
    operation(sockets, { host }).then(
      () => {
        outcome = true
      },
      (error) => {
        if (!(error instanceof KafkaError)) this.fault ??= String(error.stack)
        if (error.message.includes("didn't finish")) reached.add('a rollback stopped halfway')
        this.trace.add('operator', 'fails:', error.message)
        outcome = false
      },
    )
    const cancel = this.time.after(patienceMs, () => {
      outcome ??= false
    })
    await this.until(2 * soonMs, 'the operation ends', () => outcome !== null)
    cancel()
    this.trace.add('operator', 'leaves')
    machine.end()
    this.net.ended(machine)
    // The brokers need a moment to notice.
    await this.run(400)
    return outcome!
  }

  async insist(operation: Operation): Promise<void> {
    for (let tries = 0; tries < 10; tries++) {
      await this.awaitQuiet()
      if (await this.attempt(operation)) return
    }
    ensure(false, `${operation.name} keeps failing in a healthy cluster`)
  }

  write(): string[] {
    for (let partition = 0; partition < partitions; partition++) this.client.write(partition)
    return this.client.written.slice(-partitions)
  }

  /** Returns the new value of the config, or null if the outcome is unknown. */
  async changeConfig(): Promise<string | null> {
    const value = String(10 ** 9 + ++this.#changes)
    const resource = { type: 'topic', name: topic } as const
    const changes = new Map([[resource, [{ operation: 'set', name: config, value } as const]]])
    const changing = incrementalAlterConfigs(this.client.admin, changes, { timeoutMs: 3000 })
    const results = await this.settle(
      'the change ends',
      changing.catch(() => null),
    )
    return results?.get(resource)?.ok ? value : null
  }

  /** Waits until all records are acknowledged, and every replica has them. */
  async awaitQuiet(): Promise<void> {
    await this.until(soonMs, 'all is written', () => this.client.isSettled && this.inSync())
    await this.run(1000)
    await this.until(soonMs, 'all are in sync', () => this.inSync())
  }

  listValues(): string[] {
    return Array.from({ length: partitions }, (_, partition) =>
      this.history.valuesOf(findLeader(this, topic, partition), topic, partition),
    ).flat()
  }

  /** Changes when the controller accepts a rollback that removes records. */
  listRollbackEpochs(): string {
    const { image } = this.brokers[0]!.node!
    return `${image.topicsByName.get(topic)!.partitions.map(({ rollbacks }) => rollbacks?.at(-1)?.leaderEpoch)}`
  }
}

async function playRound(world: RollbackWorld, operation: Operation): Promise<void> {
  const { trouble, random } = world
  const before = world.write()
  await world.awaitQuiet()
  const epochsBefore = world.listRollbackEpochs()
  const firstApi = random.pick([null, ...aimedApis])
  trouble.begin(firstApi)
  if (firstApi === null) await world.run(random.number() * 3000)
  await world.attempt(operation, random.chance(0.75) ? random.number() * 6000 : soonMs)
  const after = world.write()
  const value = await world.changeConfig()
  await trouble.outlast()
  trouble.end()
  await world.awaitQuiet()

  // A request that has timed out may repeat an earlier change, but only a rollback deletes it.
  const found = configsOf(world.brokers[0]!.node!.image, 'topic', topic).get(config)
  ensure(value === null || found !== undefined, `${operation.name} ran after its client had left`)
  const isAccepted = world.listRollbackEpochs() !== epochsBefore
  const kept = operation === revert ? after : isAccepted ? [] : [...before, ...after]
  const values = world.listValues()
  for (const value of kept) ensure(values.includes(value), `record ${value} is lost`)
}

async function play(world: RollbackWorld, operation: Operation): Promise<void> {
  const { client, history, brokers } = world
  history.hasRollbacks = true
  await world.prepare(partitions, () => client.open(topic))
  const seeds = world.write()
  await world.insist(takeCheckpoint)
  for (let round = 0; round < rounds; round++) await playRound(world, operation)
  await world.insist(operation)
  await world.awaitQuiet()
  for (const broker of brokers) {
    for (const [partition, seed] of seeds.entries()) {
      if (broker.node!.replicas.get(topic, partition) === undefined) continue
      const values = history.valuesOf(broker, topic, partition)
      ensure(values.join() === seed, `broker ${broker.id} has ${values} in partition ${partition}`)
    }
  }
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playRollbacksSeed(seed: number, trace?: Trace): Promise<string | null> {
  const shape = chooseShape(seed)
  const options = { seed, shape, voters: 3, others: seed % 2, troubleMs: 0, properties, trace }
  const world = new RollbackWorld(options)
  return faultOf(seed, world, play(world, seed % 3 === 0 ? revert : rollBack))
}
