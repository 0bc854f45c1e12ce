/**
 * Overrides end when a broker stops, and that must not open a cluster unnoticed. So a start notes
 * the overrides that protect a broker better than its file does, in a file that outlasts a reboot.
 */
import { withDefaults } from '../../broker/configs/jackdaw-configs.ts'
import { readText } from '../../host/lock-mark.ts'
import { listListeners } from '../addresses.ts'
import { ClusterError, type ClusterHost } from '../brokers.ts'
import { type Home, ownerOnly, propertiesPath, protectionPath } from '../home.ts'
import { findProtocol, listenerPrefix, splitList } from '../node-access.ts'
import type { Settings } from './file.ts'
import { type Overrides, parseOverrides, readSettings } from './overrides.ts'

/** The configs that give each kind of protection, or that it needs in order to work. */
const configsOf = {
  ACLs: /^(authorizer\.class\.name|allow\.everyone\.if\.no\.acl\.found|super\.users)=/,
  'listener security':
    /^((advertised\.)?listeners=|(listener|ssl|sasl|security|inter\.broker\.listener)\.)/,
}
type Protection = keyof typeof configsOf

/** Any other value may be a password, and is noted as `…`. */
const publicConfig =
  /^(authorizer|allow|super)\.|(listeners|protocol|map|listener\.name|mechanisms|client\.auth|location|type|class)$/

const readNote = (home: Home, id: number): Overrides =>
  readText(protectionPath(home, id)).split('\n').filter(Boolean)

/** Notes a start's overrides, and returns a function that undoes that. */
export function noteProtection(
  host: ClusterHost,
  home: Home,
  id: number,
  overrides: Overrides,
): () => void {
  const write = (lines: Overrides) =>
    lines.length === 0
      ? host.disk.remove(protectionPath(home, id))
      : host.disk.replaceFile(protectionPath(home, id), Buffer.from(lines.join('\n')), ownerOnly)
  const earlier = readNote(home, id)
  const lines = [...parseOverrides(overrides)].map(
    ([name, value]) => `${name}=${publicConfig.test(name) ? value.replace(/\s+/g, ' ') : '…'}`,
  )
  write(selectLines(lines, findLosses(host, home, id, lines, [])))
  return () => write(earlier)
}

/**
 * Throws if one of these brokers would lose protection with its new overrides. With `warn`, it
 * reports that instead.
 */
export function checkProtection(
  host: ClusterHost,
  home: Home,
  starts: ReadonlyMap<number, Overrides>,
  warn: ((text: string) => void) | undefined,
): void {
  const advice: string[] = []
  const all = new Set<Protection>()
  for (const [id, overrides] of starts) {
    const noted = readNote(home, id)
    const losses = findLosses(host, home, id, noted, overrides)
    if (losses.length === 0) continue
    warn?.(`broker ${id} starts without the ${losses.join(' and ')} that an --override gave it`)
    for (const loss of losses) all.add(loss)
    const lines = selectLines(noted, losses).map((line) => `  ${line.replaceAll('\\', '\\\\')}`)
    const secrets = lines.some((line) => line.endsWith('=…')) ? ', with your values for …' : ''
    advice.push(`To keep that, add to ${propertiesPath(home, id)}${secrets}:`, ...lines)
  }
  if (warn !== undefined || all.size === 0) return
  const problem = `no broker was started, because it would lose the ${[...all].join(' and ')} that an --override gave it`
  throw new ClusterError(
    [problem, ...advice, 'To start without that, run "jackdaw start".'].join('\n'),
  )
}

const selectLines = (lines: Overrides, kinds: readonly Protection[]): string[] =>
  lines.filter((line) => kinds.some((kind) => configsOf[kind].test(line)))

/** What the broker's present file protects with the first overrides, but not with the second. */
function findLosses(
  host: ClusterHost,
  home: Home,
  id: number,
  first: Overrides,
  second: Overrides,
): Protection[] {
  if (first.length === 0) return []
  const read = (overrides: Overrides) => withDefaults(readSettings(host, home, id, overrides))
  const [before, after] = [read(first), read(second)]
  const earlier = describeListeners(before)
  const isOpened = describeListeners(after).some(({ name, port, guards }) => {
    // A listener that didn't exist may be as open as one of those that did.
    const same = earlier.filter((other) => other.name === name || (port > 0 && other.port === port))
    const models = same.length > 0 ? same : earlier
    return (
      models.length > 0 &&
      models.every((other) => other.guards.some((has, index) => has && !guards[index]))
    )
  })
  return [
    ...(rankAuthorizer(after) < rankAuthorizer(before) ? (['ACLs'] as const) : []),
    ...(isOpened ? (['listener security'] as const) : []),
  ]
}

function rankAuthorizer(settings: Settings): number {
  if (!settings.get('authorizer.class.name')?.trim()) return 0
  return /^\s*true\s*$/i.test(settings.get('allow.everyone.if.no.acl.found') ?? '') ? 1 : 2
}

/** `guards` says whether a listener for clients encrypts, and whether it authenticates. */
function describeListeners(
  settings: Settings,
): { name: string; port: number; guards: boolean[] }[] {
  const controllers = splitList(settings.get('controller.listener.names'))
  return listListeners(settings)
    .filter(({ name }) => !controllers.includes(name))
    .map(({ name, port }) => {
      const protocol = findProtocol(settings, name)
      const clientAuth =
        settings.get(`${listenerPrefix(name)}ssl.client.auth`) ?? settings.get('ssl.client.auth')
      const needsCertificate = protocol === 'SSL' && clientAuth?.trim().toLowerCase() === 'required'
      return {
        name,
        port,
        guards: [protocol.endsWith('SSL'), protocol.startsWith('SASL') || needsCertificate],
      }
    })
}
