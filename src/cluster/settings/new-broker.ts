/** What a new broker gets: the file and the overrides of a model, except for what identifies that. */
import { type ListenerAddress, listenerText } from '../../broker/network/listener-addresses.ts'
import { defaultListeners, listListeners } from '../addresses.ts'
import { type BrokerProcess, brokerIds } from '../brokers.ts'
import { certificatePath, dataPath, ownerOnly, propertiesPath } from '../home.ts'
import type { LocalCluster } from '../local-cluster.ts'
import { choosePort } from '../ports.ts'
import { inheritCertificate } from '../secure.ts'
import { readFileText, readWritten, type Settings, withProperty } from './file.ts'
import {
  findOverrides,
  formatOverrides,
  type Overrides,
  parseOverrides,
  readRecord,
  recordOverrides,
} from './overrides.ts'
import { listDataBrokers } from './size.ts'
import { resizeText } from './template.ts'

const identifying = [
  /^(node\.id|broker\.id|broker\.rack|process\.roles|jackdaw\.cluster\.id)$/,
  /^(log\.dirs?|metadata\.log\.dir|cordoned\.log\.dirs)$/,
  /^jackdaw\.(socket|(card|history|log|remote)\.file|checkpoint\.folder|port\.fallback)$/,
  // How the model found its quorum. A new broker finds it through the home.
  /^(jackdaw\.(voters|standalone|peers)|controller\.quorum\.(voters|bootstrap\.servers))$/,
]

export const isIdentifying = (name: string): boolean =>
  identifying.some((pattern) => pattern.test(name))

export interface Model {
  readonly broker: BrokerProcess
  readonly overrides: Overrides
  /** Its own dynamic configs. A secret has no value. */
  readonly dynamic: ReadonlyMap<string, string | null>
  /** What it runs with instead of the edits to its file. So does the new broker, until it stops. */
  readonly unapplied: ReadonlyMap<string, string | null>
}

/** Writes the file of broker `id`, and returns its overrides. The caller has locked the home. */
export async function writeNewBroker(
  local: LocalCluster,
  id: number,
  model: Model,
): Promise<Overrides> {
  const { host, home } = local
  const from = model.broker.id
  const written = readWritten(host, home, from)
  const inherit = (settings: Settings) =>
    new Map(
      [...settings]
        .filter(([name]) => !isIdentifying(name))
        .map(([name, value]) => [
          name,
          value === certificatePath(home, from) ? certificatePath(home, id) : value,
        ]),
    )
  const overrides = inherit(parseOverrides(model.overrides))
  const file = new Map([
    ['listeners', defaultListeners],
    ...inherit(written),
    ['process.roles', 'broker,controller'],
    ['node.id', String(id)],
    ['log.dirs', dataPath(home, id)],
    ['jackdaw.cluster.id', model.broker.clusterId],
  ])
  const first = inherit(omitNulls(model.unapplied))
  if (model.unapplied.get('listeners') === null) first.set('listeners', defaultListeners)
  const layers = [overrides, first, file]
  const inForce = layers.find((layer) => layer.has('listeners'))
  for (const layer of layers) dropClosedListeners(layer, model, layer === inForce)
  await moveListeners(local, { overrides, first, file })
  let text = readFileText(host, home, from).replace(`# Broker ${from} of a`, `# Broker ${id} of a`)
  for (const name of new Set([...written.keys(), ...file.keys()])) {
    if (file.get(name) !== written.get(name))
      text = withProperty(text, name, file.get(name) ?? null)
  }
  text = resizeText(text, listDataBrokers(local).length + 1, overrides)
  // The record comes first, so that no temporary broker ever exists without its overrides.
  recordOverrides(host, home, id, formatOverrides(overrides), {
    temporary: readRecord(home, from)?.temporary,
    atFirstStart: [...[...model.unapplied.keys()].map((name) => [name, null] as const), ...first],
  })
  host.disk.replaceFile(propertiesPath(home, id), Buffer.from(text), ownerOnly)
  inheritCertificate(host, home, { id, from })
  return formatOverrides(overrides)
}

type Layer = Map<string, string>

const omitNulls = (values: ReadonlyMap<string, string | null>): Layer =>
  new Map([...values].flatMap(([name, value]) => (value === null ? [] : [[name, value] as const])))

function setListeners(layer: Layer, name: string, listeners: readonly ListenerAddress[]): void {
  if (listeners.length > 0) layer.set(name, listeners.map(listenerText).join(','))
  else layer.delete(name)
}

/** Dynamic listeners aren't copied, but what they have closed or narrowed must not open again. */
function dropClosedListeners(layer: Layer, { dynamic }: Model, isInForce: boolean): void {
  const dynamicListeners = dynamic.get('listeners')
  if (!dynamicListeners) return
  const open = listListeners(new Map([['listeners', dynamicListeners]]))
  const among = (others: readonly ListenerAddress[]) => (listener: ListenerAddress) =>
    others.some(({ name }) => name === listener.name)
  const kept = open.filter(among(listListeners(layer)))
  if (layer.has('listeners') && kept.length === 0) {
    if (!isInForce) return
    // A broker can't start without a listener, so here they and their configs become static.
    kept.push(...open)
    for (const [name, value] of omitNulls(dynamic))
      if (/^(listener|ssl|sasl)\./.test(name)) layer.set(name, value)
  }
  setListeners(layer, 'listeners', kept)
  setListeners(layer, advertised, listListeners(layer, advertised).filter(among(open)))
}

const advertised = 'advertised.listeners'

/** Each listener takes the next free port after its namesakes, and its advertised port moves as far. */
async function moveListeners(
  { host, home }: LocalCluster,
  { overrides, first, file }: Record<'overrides' | 'first' | 'file', Layer>,
): Promise<void> {
  const layers = [overrides, first, file]
  const ids = brokerIds(host, home)
  const written = ids.flatMap((id) => listListeners(readWritten(host, home, id)))
  const overridden = ids.flatMap((id) =>
    listListeners(parseOverrides(findOverrides(host, home, id))),
  )
  const taken = new Set(
    [...overridden, ...layers.flatMap((layer) => listListeners(layer))].map(({ port }) => port),
  )
  const moves: (ListenerAddress & { readonly to: number; readonly layer: Layer })[] = []
  const findMove = ({ name, port }: ListenerAddress) =>
    moves.find((move) => move.name === name && move.port === port)
  for (const layer of layers) {
    const moved: ListenerAddress[] = []
    for (const listener of listListeners(layer)) {
      const namesakes = (layer === overrides ? overridden : written).filter(
        ({ name }) => name === listener.name,
      )
      const last = listener.port && Math.max(listener.port, ...namesakes.map(({ port }) => port))
      const to = findMove(listener)?.to ?? (await choosePort(host, home, last, taken))
      taken.add(to)
      moves.push({ ...listener, to, layer })
      moved.push({ ...listener, port: to })
    }
    // The broker explains a value that it can't read.
    if (moved.length > 0) setListeners(layer, 'listeners', moved)
  }
  for (const layer of layers) {
    const moved = listListeners(layer, advertised).map((listener) => {
      const named = moves.filter(({ name }) => name === listener.name)
      const move = findMove(listener) ?? named.find((other) => other.layer === layer) ?? named[0]
      return move && listener.port > 0
        ? { ...listener, port: listener.port + move.to - move.port }
        : listener
    })
    if (moved.length > 0) setListeners(layer, advertised, moved)
  }
}
