/** The nodes on which a move ends. All others lose their replicas and their votes. */
import { type BrokerProcess, ClusterError } from '../../cluster/brokers.ts'
import type { Graduation, NodeListener } from '../../cluster/graduation.ts'
import { controllerName, listenerNamed } from '../../cluster/node-files.ts'
import { listenersOf } from '../../cluster/remote-listeners.ts'

export interface Staying {
  readonly brokers: readonly number[]
  /** In the order in which they become voters. */
  readonly controllers: readonly number[]
  /** Throws if this controller has no listener. */
  endpointOf(id: number): NodeListener
}

/**
 * `running`: the brokers of the home. On the way home all of them stay, also if a listener has
 * failed. Throws if one lacks the listener between brokers.
 */
export function stayingNodes(
  { target, nodes, interBrokerListener }: Graduation,
  running: readonly BrokerProcess[],
): Staying {
  if (target === 'away') {
    return {
      brokers: nodes.flatMap(({ id, forBrokers }) => (forBrokers === null ? [] : id)),
      controllers: nodes.flatMap(({ id, controller }) => (controller === null ? [] : id)),
      endpointOf: (id) => nodes.find((each) => each.id === id)!.controller!,
    }
  }
  const brokers = running.filter(({ roles }) => roles.includes('broker'))
  for (const each of brokers) neededListener(each, interBrokerListener)
  const isClosed = (each: BrokerProcess) => !listenerNamed(listenersOf(each), controllerName)
  const controllers = running
    .filter(({ roles }) => roles.includes('controller'))
    .sort((a, b) => Number(isClosed(a)) - Number(isClosed(b)))
  return {
    brokers: brokers.map(({ id }) => id),
    controllers: controllers.map(({ id }) => id),
    endpointOf: (id) => neededListener(running.find((each) => each.id === id)!, controllerName),
  }
}

function neededListener(broker: BrokerProcess, name: string): NodeListener {
  const listener = listenerNamed(listenersOf(broker), name)
  if (listener !== null) return listener
  const fault = broker.remote?.fault ?? 'it is not open'
  throw new ClusterError(
    `broker ${broker.id} needs its listener ${name}: ${fault}\n` +
      'Once it can open the listener, run "jackdaw graduate" to resume.',
  )
}
