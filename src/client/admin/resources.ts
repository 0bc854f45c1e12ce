/** Resources with configurations, and the brokers that answer requests about them. */
import { groupBy } from '../../base/group-by.ts'
import { type ResourceType, resourceTypes } from '../../protocol/configs/resource-types.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import type { Result } from '../result.ts'

/** The name of a broker is its id. An empty name stands for the defaults of all brokers. */
export type Resource = { type: ResourceType; name: string }

export function resourceTypeOf(number: number): ResourceType {
  const found = Object.entries(resourceTypes).find(([, each]) => each === number)
  return (found?.[0] ?? 'topic') as ResourceType
}

/**
 * Requests the configurations of a broker from that broker, and all others from any broker, for
 * which `brokerId` is null.
 */
export async function byBroker<V>(
  resources: readonly Resource[],
  request: (
    resources: readonly Resource[],
    brokerId: number | null,
  ) => Promise<Map<Resource, Result<V>>>,
): Promise<Map<Resource, Result<V>>> {
  const groups = groupBy(resources, ({ type, name }) => {
    const isOfBroker = (type === 'broker' || type === 'brokerLogger') && name !== ''
    return isOfBroker ? Number(name) : null
  })
  const results = await Promise.all([...groups].map(([id, group]) => request(group, id)))
  if (results.length === 1) return results[0]!
  const all = new Map(results.flatMap((each) => [...each]))
  return new Map(resources.map((resource) => [resource, all.get(resource)!]))
}

export async function connectionFor(
  cluster: Cluster,
  brokerId: number | null,
): Promise<Connection> {
  if (brokerId === null) return cluster.any()
  await cluster.ensureFresh()
  return cluster.requireBroker(brokerId)
}

type ResourceResponse = { readonly resourceType: number; readonly resourceName: string }

/** Finds the response for each resource. Brokers usually answer in the order of the request. */
export function matched<E extends ResourceResponse, V>(
  resources: readonly Resource[],
  responses: readonly E[],
  result: (response: E) => Result<V>,
): Map<Resource, Result<V>> {
  const found = new Map<Resource, Result<V>>()
  let byName: Map<string, E> | null = null
  resources.forEach((resource, index) => {
    let response = responses[index]
    if (response === undefined || !isOf(response, resource)) {
      byName ??= new Map(
        responses.map((each) => [`${each.resourceType} ${each.resourceName}`, each]),
      )
      response = byName.get(`${resourceTypes[resource.type]} ${resource.name}`)
    }
    if (response !== undefined) found.set(resource, result(response))
  })
  return found
}

function isOf({ resourceType, resourceName }: ResourceResponse, { type, name }: Resource): boolean {
  return resourceName === name && resourceType === resourceTypes[type]
}
