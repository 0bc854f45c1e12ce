/** `jackdaw clusters`: lists the clusters with names and whether they answer. */

import { isAbsolute, resolve } from 'node:path'
import { plural } from '../../../base/format.ts'
import { nearest } from '../../../base/nearest.ts'
import { describeName } from '../../../base/secret-settings.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { addressIn } from '../../../cluster/addresses.ts'
import { answeringBrokers, brokerIds } from '../../../cluster/brokers.ts'
import { findHome } from '../../../cluster/home.ts'
import { knownRoots } from '../../../cluster/ports.ts'
import { refused } from '../../../compat/tool-error.ts'
import { adminConfigs } from '../../../protocol/configs/admin.ts'
import { consumerConfigs } from '../../../protocol/configs/consumer.ts'
import { producerConfigs } from '../../../protocol/configs/producer.ts'
import { parseAddresses } from '../../connect/addresses.ts'
import { tryCluster } from '../../connect/cluster.ts'
import { ClientConfigs } from '../../connect/settings/client-configs.ts'
import { findBootstrapServers, parsePairs, readProperties } from '../../connect/settings/file.ts'
import { translateLibrdkafkaSettings } from '../../connect/settings/librdkafka-settings.ts'
import type { LoginFlags } from '../../connect/settings/login-flags.ts'
import {
  clustersFile,
  ensureLogin,
  type NamedCluster,
  readClusters,
  unknownCluster,
  updateClusters,
} from '../../connect/settings/named-clusters.ts'
import { resolveVariables } from '../../connect/settings/providers.ts'
import { openRoute, type RouteFlags, selectRouteFlags } from '../../connect/settings/route-flags.ts'
import { shows } from '../../output/display.ts'
import { announceLine, printWarning } from '../../output/messages.ts'
import { sheetOf, toned } from '../../output/sheet.ts'
import { formatTable } from '../../output/table.ts'
import type { Context } from '../../run/context.ts'
import { type Machine, silent } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import { applyLogin, selectLoginFlag } from './login.ts'

/** How long a cluster may take to answer. All clusters are asked at the same time. */
const answerLimitMs = 3000
/** A hop adds round trips, and on Windows an SSH login for each connection. */
const routedLimitMs = 10_000

type Tried = {
  readonly name: string
  readonly addresses: string
  readonly securityProtocol: string
  readonly clusterId: string | null
  readonly brokers: number | null
  /** Why there was no answer. */
  readonly error: string | null
}

export async function listClusters(
  { machine, host, home }: Context,
  { json = false }: { json?: boolean },
): Promise<void> {
  const clusters = [...readClusters(machine).values()]
  // One at a time and before the time limits, because ssh may prompt.
  for (const { route } of clusters) await openRoute(route, machine).catch(() => {})
  const all = await Promise.all(clusters.map((each) => tryToReach(each, machine)))
  if (json) return machine.stdout.write(`${JSON.stringify(all)}\n`)
  if (shows('layout', machine)) machine.stdout.write(localClusters({ machine, host, home }))
  if (all.length === 0) {
    announceLine(
      { machine },
      'no cluster profiles; run "jackdaw clusters add NAME HOST:PORT" to add one',
    )
    return
  }
  const sheet = sheetOf(all, [
    ['NAME', 'left', ({ name }) => terminalText(name)],
    ['ADDRESS', 'left', ({ addresses }) => terminalText(addresses)],
    ['SECURITY', 'left', ({ securityProtocol }) => terminalText(securityProtocol)],
    [
      'STATE',
      'prose',
      ({ brokers, error }) =>
        error === null
          ? `reachable, ${plural(brokers!, 'broker')}`
          : toned(terminalText(error), 'bad'),
    ],
  ])
  machine.stdout.write(formatTable(sheet, machine))
}

/** A table of the clusters of this user, followed by a blank line. Empty if there are none. */
function localClusters({ machine, host, home }: Context): string {
  const rows = knownRoots(host, home).map((root) => {
    const { run } = findHome(root, {})
    const at = { ...home, root, run }
    const isRunning = answeringBrokers(host, at).length > 0
    const addresses = brokerIds(host, at).map((id) => addressIn(host, at, id))
    return [root, addresses.join(','), isRunning ? 'running' : 'stopped']
  })
  const head = ['LOCAL CLUSTER', 'ADDRESS', 'STATE']
  const text = formatTable({ head, rows, shapes: ['left', 'left', 'left'] }, machine)
  return rows.length === 0 ? '' : `${text}\n`
}

async function tryToReach(cluster: NamedCluster, machine: Machine): Promise<Tried> {
  const { name, addresses, settings } = cluster
  const answer = await tryCluster(cluster, {
    machine,
    limitMs: cluster.route === undefined ? answerLimitMs : routedLimitMs,
  })
  return {
    name,
    addresses,
    securityProtocol: settings.get('security.protocol') ?? 'PLAINTEXT',
    clusterId: answer.ok ? answer.value.clusterId : null,
    brokers: answer.ok ? answer.value.nodes.length : null,
    error: answer.ok ? null : answer.error.message,
  }
}

export type AddOptions = LoginFlags &
  RouteFlags & {
    readonly readOnly?: boolean
    readonly config?: string
    readonly property?: readonly string[]
    readonly replace?: boolean
  }

export async function addCluster(
  machine: Machine,
  name: string,
  addresses: string | undefined,
  { config, property = [], replace = false, readOnly = false, ...flags }: AddOptions,
): Promise<void> {
  const { env, stdout } = machine
  if (!/^\w[\w.-]*$/.test(name)) {
    throw refused(
      `a cluster name can only contain letters, digits, ".", "_" and "-", not "${name}"`,
    )
  }
  const ensureFree = (known: NamedCluster | undefined) => {
    if (known === undefined || replace) return
    throw refused(
      `cluster ${name} already exists, at ${known.addresses}\nUse --replace to overwrite it.`,
    )
  }
  ensureFree(readClusters(machine).get(name))
  const settings = new Map([
    ...(config === undefined ? [] : readProperties(config)),
    ...translateLibrdkafkaSettings(parsePairs(property)),
  ])
  const address = addresses ?? findBootstrapServers(settings)
  if (address === undefined) {
    throw refused('no address specified\nPass HOST:PORT, or a file that sets bootstrap.servers.')
  }
  parseAddresses(address)
  settings.delete('bootstrap.servers')
  settings.delete('metadata.broker.list')
  ensureLogin(settings, config ?? '--property')
  reportUnknown(settings, machine)
  const login = selectLoginFlag(flags)
  const saved = withWholePaths(applyLogin(settings, login))
  const route = selectRouteFlags(flags)
  const profile = { name, addresses: address, settings: saved, login, route, isReadOnly: readOnly }
  let replaced = undefined as NamedCluster | undefined
  await updateClusters(env, () => {
    const clusters = readClusters(silent(machine))
    replaced = clusters.get(name)
    ensureFree(replaced)
    return clusters.set(name, profile).values()
  })
  if (replaced?.route && !route) machine.stderr.write(`jackdaw: ${name} now connects directly\n`)
  if (replaced?.isReadOnly && !readOnly)
    machine.stderr.write(`jackdaw: ${name} is no longer read-only\n`)
  if (!applies('checkProfile', machine))
    return stdout.write(`${name} is ${address}; saved in ${clustersFile(env)}\n`)
  await (await import('./check-profile.ts')).checkProfile(profile, machine)
  stdout.write(`Saved ${name}${readOnly ? ' (read-only)' : ''}.\n`)
}

/**
 * Throws for an invalid value. Only warns of an unknown name, because another program may use it.
 */
function reportUnknown(settings: ReadonlyMap<string, string>, machine: Machine): void {
  const known = { ...adminConfigs, ...producerConfigs, ...consumerConfigs }
  const configs = new ClientConfigs(known, resolveVariables(settings, machine))
  const names = Object.keys(known)
  const warnings = configs.unknown().map((name) => {
    const meant = nearest(name, names)
    const hint = meant === null ? '' : `; did you mean ${meant}?`
    const what = describeName(name, settings, names)
    return `${what} is not a known Kafka client setting${hint}`
  })
  for (const warning of new Set(warnings)) printWarning(machine, warning)
}

/** Makes paths absolute, because the tools can run in any folder. */
function withWholePaths(settings: ReadonlyMap<string, string>): Map<string, string> {
  const isPath = (name: string, value: string) =>
    /^(schema\.registry\.)?(ssl|https)\..*\.location$|^sasl\.oauthbearer\..*\.file$/.test(name) &&
    !['', 'probe'].includes(value) &&
    !isAbsolute(value) &&
    !value.includes('${')
  return new Map(
    [...settings].map(([name, value]) => [name, isPath(name, value) ? resolve(value) : value]),
  )
}

export async function removeCluster(machine: Machine, name: string): Promise<void> {
  await updateClusters(machine.env, () => {
    const clusters = readClusters(machine)
    if (!clusters.delete(name)) throw unknownCluster(name, clusters)
    return clusters.values()
  })
  announceLine(
    { machine },
    `removed ${name} from ${clustersFile(machine.env)}; the cluster itself is unchanged`,
  )
}
