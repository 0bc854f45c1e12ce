/** The configs that qualify a topic's figures. With IAM, Amazon MSK bills each request for them. */
import { type ConfigEntry, describeConfigs } from '../../client/admin/configs.ts'
import type { Result } from '../../client/result.ts'
import type { Denials } from '../denials.ts'
import type { LagSource } from './offsets.ts'

const names = ['retention.ms', 'retention.bytes', 'cleanup.policy']
const keptMs = 60_000

type Described = Map<string, Result<readonly ConfigEntry[]>>

export class TopicConfigs {
  readonly #source: LagSource
  readonly #denials: Denials
  /** The last request for each topic, which may still be running. */
  readonly #requests = new Map<string, { at: number; results: Promise<Described> }>()

  constructor(source: LagSource, denials: Denials) {
    this.#source = source
    this.#denials = denials
  }

  /** Asks about each topic once a minute, unless that fails. */
  async read(topics: readonly string[]): Promise<Described> {
    const now = this.#source.cluster.settings.host.clock.monotonic()
    for (const [topic, { at }] of this.#requests)
      if (now - at >= keptMs) this.#requests.delete(topic)
    const due = topics.filter((topic) => !this.#requests.has(topic))
    const results = this.#denials.ask('configs', due, (allowed) => this.#describe(allowed))
    for (const topic of due) this.#requests.set(topic, { at: now, results })
    const entries = topics.map(async (topic) => {
      const result = (await this.#requests.get(topic)!.results).get(topic)!
      if (!result.ok) this.#requests.delete(topic)
      return [topic, result] as const
    })
    return new Map(await Promise.all(entries))
  }

  async #describe(topics: readonly string[]): Promise<Described> {
    const { cluster, timeoutMs } = this.#source
    const resources = topics.map((name) => ({ type: 'topic' as const, name }))
    const configs = await describeConfigs(cluster, resources, { timeoutMs, names })
    return new Map([...configs].map(([{ name }, result]) => [name, result]))
  }
}
