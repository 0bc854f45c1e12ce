/** Keeps a command away from a cluster when its command line also points to another. */

import { plainWord } from '../../base/shell-word.ts'
import { splitCommas } from '../../base/split-commas.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { isLocalAddress, normalizeAddress } from '../../cluster/addresses.ts'
import { findHome, type Home } from '../../cluster/home.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { ToolError } from '../../compat/tool-error.ts'
import type { ToolOption } from '../option-names.ts'
import type { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import { parsePairs, readProperties } from './settings/file.ts'
import type { NamedCluster } from './settings/named-clusters.ts'
import { resolveVariables } from './settings/providers.ts'

/** `metadata.broker.list` is librdkafka's other name for `bootstrap.servers`. */
const addressSettings = ['bootstrap.servers', 'bootstrap.controllers', 'metadata.broker.list']

/**
 * Throws if one of these options sets an address that isn't the local cluster's. Switching to that
 * address instead would make existing scripts start changing a remote cluster.
 */
export function rejectOtherCluster(
  names: readonly ToolOption[],
  options: Options,
  machine: Machine,
): void {
  const home = findHome(undefined, machine.env)
  for (const name of names) {
    for (const [source, settings] of readSettings(name, options, machine)) {
      for (const setting of listAddressSettings(settings)) {
        const addresses = splitCommas(settings.get(setting) ?? '')
        if (addresses.every((address) => isLocalAddress(clusterHost, home, address))) continue
        const list = addresses.join(',')
        const option =
          setting === 'bootstrap.controllers' ? 'bootstrap-controller' : 'bootstrap-server'
        // Scripts get no hints, so the message itself contains the fix.
        const lines = [
          `${source} sets ${setting}=${list}, but the command line doesn't specify a cluster, so nothing was done.`,
          `To use that cluster, add: --${option} ${plainWord(list)}`,
          `To use the local cluster, add: --home ${plainWord(home.root)}`,
        ]
        throw new ToolError(lines.map(terminalText).join('\n'))
      }
    }
  }
}

/** Settings that log in, under the names of Java's clients and of librdkafka. */
const credentials =
  /^(sasl\.(jaas\.config|password|oauthbearer\.client\.\w*\.?(client\.)?secret)|ssl\.(keystore\.(location|key)|key\.(location|pem))|(schema\.registry\.)?(basic\.auth\.user\.info|bearer\.auth\.(token|client\.secret)))$/

/** Throws if one of these options would send another cluster's credentials to the profile's. */
export function rejectOtherCredentials(
  names: readonly ToolOption[],
  profile: NamedCluster,
  { options, machine }: { options: Options; machine: Machine },
): void {
  for (const [source, settings] of names.flatMap((name) => readSettings(name, options, machine))) {
    const addresses = listAddressSettings(settings).flatMap((setting) =>
      splitCommas(settings.get(setting)!),
    )
    const list = addresses.join(',')
    if (list === '' || shareAddress(list, profile.addresses)) continue
    if (![...settings].some(([name, value]) => credentials.test(name) && value !== '')) continue
    const lines = [
      `${source} has credentials for ${list}, but ${profile.name} is at ${profile.addresses}, so nothing was done.`,
      `To use ${profile.name}, leave out ${source}. To use the other cluster, replace the profile with: --bootstrap-server ${plainWord(list)}`,
    ]
    throw new ToolError(lines.map(terminalText).join('\n'))
  }
}

export function shareAddress(list: string, other: string): boolean {
  const others = splitCommas(other).map(normalizeAddress)
  return splitCommas(list).some((address) => others.includes(normalizeAddress(address)))
}

export function namesLocalCluster(list: string, home: Home): boolean {
  const addresses = splitCommas(list)
  return addresses.some((address) => isLocalAddress(clusterHost, home, address))
}

/** Falls back to a framework's setting, such as `spring.kafka.bootstrap-servers`. */
function listAddressSettings(settings: ReadonlyMap<string, string>): string[] {
  const known = addressSettings.filter((name) => settings.has(name))
  if (known.length > 0) return known
  return [...settings.keys()].filter((name) => /^[\w.-]*bootstrap[._-]?servers$/i.test(name))
}

function readSettings(
  name: ToolOption,
  options: Options,
  machine: Machine,
): [source: string, settings: ReadonlyMap<string, string>][] {
  const values = options.all(name)
  const sources = /-prop(erty|s)$/.test(name)
    ? [{ source: `--${name}`, read: () => parsePairs(values) }]
    : values.map((path) => ({ source: path, read: () => readProperties(path) }))
  return sources.flatMap(({ source, read }) => {
    let settings: ReadonlyMap<string, string> | null = null
    try {
      settings = read()
      settings = resolveVariables(settings, machine)
    } catch {
      // The tool reports this itself, in the same order as Kafka's tool.
    }
    return settings === null ? [] : [[source, settings]]
  })
}
