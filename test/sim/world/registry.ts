/** The real schema registry on a simulated machine, without its HTTP server. */
import { Cluster } from '../../../src/client/cluster.ts'
import { groupId, Leadership } from '../../../src/registry/server/leadership.ts'
import { LiveRegistry } from '../../../src/registry/server/live-registry.ts'
import { SchemaTopic } from '../../../src/registry/server/schema-topic.ts'
import { SeededRandom } from '../random.ts'
import { bootstrapOf, clusterId } from './broker.ts'
import { Machine } from './machine.ts'
import type { ClusterWorld } from './world.ts'

export class SimRegistry {
  readonly machine: Machine
  /** The records of `_schemas` that a replay has ignored. */
  readonly warnings: string[] = []
  readonly #world: ClusterWorld
  #live: LiveRegistry

  constructor(world: ClusterWorld) {
    this.#world = world
    this.machine = new Machine('registry', world.time)
    this.#live = this.#open()
  }

  /** Kills the process and starts another. Pending requests never end. */
  restart(): void {
    this.#world.trace.add('registry', 'restarts')
    this.machine.end()
    this.#world.net.ended(this.machine)
    this.machine.begin()
    this.#live = this.#open()
  }

  /** Registers a schema with one field. Resolves with its ID, or with null after an error. */
  async register(subject: string, field: string): Promise<number | null> {
    const fields = [{ name: field, type: 'long', default: 0 }]
    const schema = JSON.stringify({ type: 'record', name: 'Order', fields })
    const body = await this.#call('POST', `/subjects/${subject}/versions`, { schema })
    this.#world.trace.add('registry', 'registers', field, 'as', body)
    return body.id ?? null
  }

  /** The field of the schema with this ID, or null. */
  async findField(id: number): Promise<string | null> {
    const { schema } = await this.#call('GET', `/schemas/ids/${id}`)
    return schema === undefined ? null : JSON.parse(schema).fields[0].name
  }

  async #call(
    method: string,
    path: string,
    body?: object,
  ): Promise<{ id?: number; schema?: string }> {
    const response = await this.#live.respond({
      ...{ method, path, contentType: 'application/json', body: JSON.stringify(body) },
      // A forwarded request is never forwarded again, which would use the real network.
      isForwarded: true,
      login: null,
      ownerToken: null,
    })
    return JSON.parse(response.body)
  }

  #open(): LiveRegistry {
    const { brokers, net, random } = this.#world
    const { machine } = this
    const cluster = new Cluster({
      bootstrap: bootstrapOf(brokers.map(({ id }) => id)),
      host: {
        clock: machine,
        net: net.of(machine),
        random: new SeededRandom(random.below(2 ** 31)),
      },
      socketConnectionSetupTimeoutMs: 500,
    })
    const own = { version: 1, host: machine.name, port: 8081, scheme: 'http' } as const
    return new LiveRegistry(cluster, {
      topic: new SchemaTopic(cluster, (text) => this.warnings.push(text)),
      leadership: new Leadership(cluster, { ...own, master_eligibility: true }),
      identity: { kafkaClusterId: clusterId, groupId },
    })
  }
}
