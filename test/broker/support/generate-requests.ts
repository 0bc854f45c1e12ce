/** Random requests from the protocol's declarations, about a few resources with known names. */
import { zeroUuid } from '../../../src/base/uuid.ts'
import { decode, encode } from '../../../src/protocol/codec.ts'
import { resourceTypes } from '../../../src/protocol/configs/resource-types.ts'
import type { AnyApi, Field, Shape, Type } from '../../../src/protocol/schema.ts'
import { batch } from '../../log/support.ts'
import type { SeededRandom } from '../../sim/random.ts'

/** Topics, groups and transactional IDs share these names. `absent` names nothing. */
export const names = { open: 'open', secret: 'secret', absent: 'absent' } as const
export const unknownId = 'unknownunknownunknownA'

/** Names that a broker refuses before it authorizes them. */
const oddNames = ['', 'a b', '__cluster_metadata', '__consumer_offsets']

const batches = [
  batch({ records: ['k=v'] }),
  batch({ records: ['k=v'], producerId: 1n, producerEpoch: 0, transactional: true }),
]

/** The fields in which the usual small numbers would mostly be invalid. */
const numbers: Readonly<Record<string, readonly number[]>> = {
  resourceType: [...Object.values(resourceTypes), resourceTypes.topic, 99],
  keyType: [0, 0, 1, 2, 9],
  maxBytes: [100_000],
  partitionMaxBytes: [100_000],
  responsePartitionLimit: [100],
}

export class RequestGenerator {
  readonly #random: SeededRandom
  readonly #topicIds: readonly string[]

  constructor(random: SeededRandom, topicIds: readonly string[]) {
    this.#random = random
    this.#topicIds = [...topicIds, ...topicIds, unknownId, zeroUuid, zeroUuid, zeroUuid]
  }

  /** A request as a broker would decode it. */
  // biome-ignore lint/suspicious/noExplicitAny: a request of any API
  generate(api: AnyApi, version: number): any {
    const request = this.#struct(api.request.fields, version)
    return decode(api.request, version, encode(api.request, version, request))
  }

  /** The request with a random value in one of its fields. */
  vary(api: AnyApi, version: number, request: object): object {
    const other = this.#struct(api.request.fields, version)
    const name = this.#random.pick(Object.keys(other))
    return { ...request, [name]: other[name] }
  }

  #struct(fields: Shape, version: number): Record<string, unknown> {
    const present = Object.entries(fields).filter(([, type]) => {
      const { from = 0, to = version } = type as Field<unknown>
      return from <= version && version <= to
    })
    return Object.fromEntries(
      present.map(([name, type]) => [name, this.#value(name, type, version)]),
    )
  }

  #value(name: string, type: Type<unknown>, version: number): unknown {
    const random = this.#random
    const isNullable = version >= (type.nullableFrom ?? Number.POSITIVE_INFINITY)
    if (isNullable && random.chance(0.3)) return null
    switch (type.kind) {
      case 'struct':
        return this.#struct(type.fields!, version)
      case 'array':
        return this.#list(name, type.of!, version)
      case 'string':
        // Committed metadata comes back in later responses, where it would look like a leak.
        if (name === 'committedMetadata') return ''
        return random.pick(random.chance(0.15) ? oddNames : Object.values(names))
      case 'uuid':
        return random.pick(this.#topicIds)
      case 'boolean':
        return random.chance(0.5)
      case 'bytes':
        return random.bytes(random.below(5))
      case 'records':
        return random.pick(batches)
      case 'int64':
        return random.pick([-1n, 0n, 1n])
      default:
        return random.pick(numbers[name] ?? (type.kind.startsWith('u') ? [0, 1] : [-1, 0, 0, 1]))
    }
  }

  /** Empty, or with different, equal and partly equal items. */
  #list(name: string, type: Type<unknown>, version: number): unknown[] {
    const random = this.#random
    const items: unknown[] = []
    for (let count = random.pick([0, 1, 1, 2, 2, 3]); count > 0; count--) {
      const fresh = this.#value(name, type, version)
      const earlier = items.at(-1)
      if (earlier === undefined || random.chance(0.5)) items.push(fresh)
      else if (type.kind !== 'struct' || random.chance(0.5)) items.push(earlier)
      else {
        const shared = random.pick(Object.keys(fresh as object))
        items.push({ ...(fresh as object), [shared]: (earlier as Record<string, unknown>)[shared] })
      }
    }
    return items
  }
}

export const listVersions = ({ versions: [lowest], stable }: AnyApi): number[] =>
  Array.from({ length: stable - lowest + 1 }, (_, index) => lowest + index)
