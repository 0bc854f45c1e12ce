/** Frees a copy of a cluster directory from the ports that its original keeps. */
import { type ListenerAddress, listenerText } from '../broker/network/listener-addresses.ts'
import { isSameFile } from '../host/files.ts'
import { listListeners } from './addresses.ts'
import type { Home } from './home.ts'
import { choosePort, chooseRegistryPort, keeperOf, type PortHost } from './ports.ts'
import { registryPortIn, registryPortProperty } from './registry.ts'
import { editFile, readWritten, withProperty } from './settings/file.ts'

/**
 * Moves the registry and the further listeners off the ports of another directory, whether that runs
 * or not. `left` has the ports that the first listeners had, which may still be advertised.
 */
export async function moveCopiedPorts(
  host: PortHost,
  home: Home,
  left: ReadonlyMap<number, number>,
  onMoved: (message: string) => void,
): Promise<void> {
  const findOtherKeeper = (port: number) => {
    const keeper = keeperOf(host, home, port)
    return keeper === null || isSameFile(keeper, home.root) ? null : keeper
  }
  const setListeners = (id: number, name: string, listeners: readonly ListenerAddress[]) =>
    editFile(host, home, id, (text) =>
      withProperty(text, name, listeners.map(listenerText).join(',')),
    )
  const tell = (what: string, from: number, to: number) =>
    onMoved(
      `moved ${what} to port ${to}, because ${from} belongs to the cluster in ${findOtherKeeper(from)}`,
    )

  const registryPorts = new Map<number, number>()
  for (const [id, leftPort] of left) {
    const settings = readWritten(host, home, id)
    const listeners = listListeners(settings)
    const moves = new Map(findOtherKeeper(leftPort) ? [[leftPort, listeners[0]!.port]] : [])
    for (const [index, { name, port }] of listeners.entries()) {
      if (index === 0 || findOtherKeeper(port) === null) continue
      moves.set(port, await choosePort(host, home, port))
      listeners[index] = { ...listeners[index]!, port: moves.get(port)! }
      // The file reserves the port, which the next choice must skip.
      setListeners(id, 'listeners', listeners)
      tell(`listener ${name} of broker ${id}`, port, moves.get(port)!)
    }
    const advertised = listListeners(settings, 'advertised.listeners')
    if (advertised.some(({ port }) => moves.has(port))) {
      const moved = advertised.map((at) => ({ ...at, port: moves.get(at.port) ?? at.port }))
      setListeners(id, 'advertised.listeners', moved)
    }
    const port = registryPortIn(settings)
    if (port === null || findOtherKeeper(port) === null) continue
    if (!registryPorts.has(port)) {
      registryPorts.set(port, await chooseRegistryPort(host, home))
      tell('the schema registry', port, registryPorts.get(port)!)
    }
    editFile(host, home, id, (text) =>
      withProperty(text, registryPortProperty, String(registryPorts.get(port))),
    )
  }
}
