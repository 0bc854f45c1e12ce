/** AlterConfigs and IncrementalAlterConfigs: what a node checks besides the controller. */
import { applyOperation, checkChanges } from '../../metadata/alter-configs.ts'
import { attempt, type Fault, fault } from '../../metadata/faults.ts'
import { configsOf } from '../../metadata/image.ts'
import { alterConfigs } from '../../protocol/apis/alter-configs.ts'
import { incrementalAlterConfigs } from '../../protocol/apis/incremental-alter-configs.ts'
import { BrokerConfigs, type Properties } from '../../protocol/configs/effective.ts'
import { resourceTypes } from '../../protocol/configs/resource-types.ts'
import { findCordonFault } from '../../protocol/configs/rules.ts'
import type { Broker } from '../broker.ts'
import { alterLoggers } from './alter-loggers.ts'
import { type Call, type Handler, handler, isOnControllerListener } from './handler.ts'

export const alterConfigsHandlers: readonly Handler[] = [
  handler(alterConfigs, (broker, request, call) =>
    answer(broker, request, {
      call,
      async forward(resources, validateOnly) {
        const changed = { resources, validateOnly }
        return (await broker.quorum.forwardFrom(call, alterConfigs, changed)).responses
      },
      predict: ({ configs }) => new Map(configs.map(({ name, value }) => [name, value ?? ''])),
    }),
  ),
  handler(incrementalAlterConfigs, (broker, request, call) =>
    answer(broker, request, {
      call,
      async forward(resources, validateOnly) {
        const changed = { resources, validateOnly }
        return (await broker.quorum.forwardFrom(call, incrementalAlterConfigs, changed)).responses
      },
      predict({ resourceName, configs }) {
        const result = new Map(configsOf(broker.image, 'broker', resourceName))
        for (const change of configs) {
          const value = applyOperation('broker', change, result.get(change.name))
          if (value === null) result.delete(change.name)
          else result.set(change.name, value)
        }
        return result
      },
      decideLocally(resource) {
        if (resource.resourceType !== resourceTypes.brokerLogger) return null
        const malformed = attempt(() => checkChanges(resource.configs))
        if (malformed.errorCode !== 0) return malformed
        return alterLoggers(broker, resource, { call, validateOnly: request.validateOnly })
      },
    }),
  ),
]

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

interface Outcome extends Resource, Fault {}

interface Deciding<R> {
  readonly call: Call
  readonly forward: (resources: R[], validateOnly: boolean) => Promise<readonly Outcome[]>
  /** The dynamic configurations of a broker after a change that the controller has validated. */
  readonly predict: (resource: R) => Properties
  /** The outcome of a resource that the controller has no say in. Null for all others. */
  readonly decideLocally?: (resource: R) => Fault | null
}

async function answer<R extends Resource & { readonly configs: readonly { name: string }[] }>(
  broker: Broker,
  { resources, validateOnly }: { resources: readonly R[]; validateOnly: boolean },
  { call, forward, predict, decideLocally }: Deciding<R>,
) {
  // A controller takes changes for any broker, even one that is down (KIP-919).
  const decideEarly = (resource: R) =>
    decideLocally?.(resource) ??
    (isOnControllerListener(call) ? null : refuseOtherBroker(broker.id, resource))
  const needsCheck = ({ resourceType, configs }: R) =>
    resourceType === resourceTypes.broker &&
    configs.some(({ name }) => name === cordons || ofListeners.test(name))
  const responses = await alterEach(resources, decideEarly, async (accepted) => {
    if (!accepted.some(needsCheck)) return forward(accepted, validateOnly)
    // The controller says first whether this client may change them. Only then does the broker look
    // at the files and directories that they name.
    const validated = new Map((await forward(accepted, true)).map((one) => [keyOf(one), one]))
    const outcomes: Outcome[] = []
    const good: R[] = []
    for (const resource of accepted) {
      const outcome = validated.get(keyOf(resource))!
      const ownFault =
        outcome.errorCode === 0 && needsCheck(resource)
          ? await findOwnFault(broker, resource, predict(resource))
          : null
      if (outcome.errorCode === 0 && ownFault === null && !validateOnly) good.push(resource)
      else outcomes.push({ ...outcome, ...ownFault })
    }
    return good.length === 0 ? outcomes : [...outcomes, ...(await forward(good, false))]
  })
  return { throttleTimeMs: 0, responses }
}

const cordons = 'cordoned.log.dirs'

/** Those that a running listener may be unable to take over. Limits always fit. */
const ofListeners =
  /^(?:ssl|sasl)\.|^listener\.(?:security\.protocol\.map$|name\.[^.]+\.(?!max\.conn|num\.network))/

/** The checks that need a broker's properties file or disk, which the controller doesn't have. */
async function findOwnFault(
  broker: Broker,
  { resourceName, configs }: Resource & { readonly configs: readonly { name: string }[] },
  dynamic: Properties,
): Promise<Fault | null> {
  if (resourceName !== '' && Number(resourceName) !== broker.id) {
    // Without knowing that broker's directories, this node can only lift cordons.
    const before = splitCordons(configsOf(broker.image, 'broker', resourceName))
    if (splitCordons(dynamic).every((path) => before.includes(path))) return null
    return fault(
      'INVALID_CONFIG',
      `When updating ${cordons} via controllers,  the new value must be a subset of the current configuration value.`,
    )
  }
  const names = configs.map(({ name }) => name)
  const { fixed, clusterDefault, broker: own } = broker.settings.broker
  const next =
    resourceName === ''
      ? new BrokerConfigs({ fixed, clusterDefault: dynamic, broker: own })
      : new BrokerConfigs({ fixed, clusterDefault, broker: dynamic })
  const cordonFault = names.includes(cordons) ? findCordonFault(next) : null
  if (cordonFault !== null) return fault('INVALID_REQUEST', `requirement failed: ${cordonFault}`)
  if (!names.some((name) => ofListeners.test(name))) return null
  const listenersFault = await broker.listenersFault(next)
  return listenersFault === null ? null : fault('INVALID_REQUEST', listenersFault)
}

const splitCordons = (dynamic: Properties): string[] =>
  (dynamic.get(cordons) ?? '').split(',').flatMap((path) => path.trim() || [])

/**
 * Forwards the resources that `decideEarly` has no outcome for, and returns all outcomes in the
 * order of the request.
 */
export async function alterEach<R extends Resource>(
  resources: readonly R[],
  decideEarly: (resource: R) => Fault | null,
  decide: (resources: R[]) => Promise<readonly Outcome[]>,
): Promise<Outcome[]> {
  const seen = new Set<string>()
  const repeated = new Set<string>()
  for (const resource of resources) {
    const key = keyOf(resource)
    if (seen.has(key)) repeated.add(key)
    seen.add(key)
  }
  const outcomes = new Map<string, Outcome>()
  const accepted: R[] = []
  for (const resource of resources) {
    // The controller refuses all resources that are repeated.
    const early = repeated.has(keyOf(resource)) ? null : decideEarly(resource)
    const { resourceType, resourceName } = resource
    if (early === null) accepted.push(resource)
    else outcomes.set(keyOf(resource), { resourceType, resourceName, ...early })
  }
  const decided = accepted.length === 0 ? [] : await decide(accepted)
  for (const outcome of decided) outcomes.set(keyOf(outcome), outcome)
  return resources.flatMap((resource) => outcomes.get(keyOf(resource)) ?? [])
}

const keyOf = ({ resourceType, resourceName }: Resource): string =>
  `${resourceType} ${resourceName}`

/** A broker only changes its own configurations and those for all brokers (KIP-226). */
export function refuseOtherBroker(
  brokerId: number,
  { resourceType, resourceName }: Resource,
): Fault | null {
  if (resourceType !== resourceTypes.broker || resourceName === '') return null
  if (!/^[+-]?\d+$/.test(resourceName)) {
    return fault('INVALID_REQUEST', `Node id must be an integer, but it is: ${resourceName}`)
  }
  if (Number(resourceName) === brokerId) return null
  const message = `Unexpected broker id, expected ${brokerId}, but received ${resourceName}`
  return fault('INVALID_REQUEST', message)
}
