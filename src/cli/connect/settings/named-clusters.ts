/**
 * The clusters to which the user has given names, for `--cluster`. The file has their addresses and
 * client configurations. It may contain passwords, so only its owner can read it.
 *
 *   {"staging": {"bootstrap.servers": "kafka.staging:9093", "security.protocol": "SASL_SSL"}}
 */

import { join } from 'node:path'
import { describeMissingName, formatSuggestion } from '../../../base/missing-name.ts'
import { configFolder } from '../../../cluster/home.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import { systemDisk } from '../../../host/disk.ts'
import { readTextFile } from '../../../host/files.ts'
import { isPrivateFile } from '../../../host/private-folder.ts'
import { updateFile } from '../../../host/update-file.ts'
import { JaasError, parseJaas } from '../../../security/jaas.ts'
import { printWarning } from '../../output/messages.ts'
import type { Machine } from '../../run/machine.ts'
import { translateLibrdkafkaSettings } from './librdkafka-settings.ts'
import { type LoginFlags, loginFlagNames } from './login-flags.ts'
import type { RouteFlags } from './route-flags.ts'

export type NamedCluster = {
  readonly name: string
  /** In the form of `--bootstrap-server`. */
  readonly addresses: string
  /** The client configurations, without `bootstrap.servers`. */
  readonly settings: ReadonlyMap<string, string>
  /** Saved as an object, which no property can be. */
  readonly login?: LoginFlags | undefined
  readonly route?: RouteFlags | undefined
  readonly isReadOnly?: boolean
}

const isText = (value: unknown): boolean => typeof value === 'string'

const hasOnly = (value: unknown, isValid: (name: string, value: unknown) => boolean): boolean =>
  typeof value === 'object' &&
  value !== null &&
  Object.entries(value).every(([name, each]) => isValid(name, each))

/**
 * The fields of a profile that aren't client settings. None is a string, so a properties file can't
 * set them, and a release that doesn't know them refuses the file.
 */
const ownFields: Record<string, (value: unknown) => boolean> = {
  login: (value) =>
    hasOnly(value, (name, each) => loginFlagNames.some((known) => known === name) && isText(each)),
  route: (value) =>
    hasOnly(value, (name, each) =>
      name === 'connectTo'
        ? Array.isArray(each) && each.every(isText)
        : ['ssh', 'proxy'].includes(name) && isText(each),
    ),
  readOnly: (value) => typeof value === 'boolean',
}

const ownerOnly = 0o600
const addressesName = 'bootstrap.servers'

export const clustersFile = (env: Machine['env']): string =>
  join(configFolder(env), 'clusters.json')

/**
 * The clusters by name. Empty if the file does not exist. If other users can read the file, warns
 * about it on stderr.
 */
export function readClusters(
  machine: Pick<Machine, 'env' | 'stderr' | 'command'>,
): Map<string, NamedCluster> {
  const { env } = machine
  const file = clustersFile(env)
  if (systemDisk.stat(file) === null) return new Map()
  if (!isPrivateFile(file)) {
    printWarning(
      machine,
      `${file} may contain passwords and is readable by other users; run chmod 600 ${file}`,
    )
  }
  return new Map(clustersIn(readTextFile(file), file).map((each) => [each.name, each]))
}

function clustersIn(text: string, file: string): NamedCluster[] {
  const wrong = (why: string) => refused(`${file} cannot be used: ${why}`)
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch {
    // The parser's message would quote the text, which may contain a password.
    throw wrong('it is not valid JSON')
  }
  return Object.entries(objectOr(parsed, () => wrong('it is not an object'))).map(
    ([name, value]) => {
      const all = Object.entries(objectOr(value, () => wrong(`"${name}" is not an object`)))
      const isOwn = ([key, each]: [string, unknown]) =>
        Object.hasOwn(ownFields, key) && typeof each !== 'string'
      const invalid = all.filter(isOwn).find(([key, each]) => !ownFields[key]!(each))
      if (invalid !== undefined) throw wrong(`"${invalid[0]}" of "${name}" is invalid`)
      if (all.some(([key, each]) => key === 'readOnly' && typeof each === 'string')) {
        throw wrong(`"readOnly" of "${name}" must be true or false, without quotes`)
      }
      const { login, route, readOnly } = Object.fromEntries(all.filter(isOwn))
      const entries = all.filter((entry) => !isOwn(entry))
      const other = entries.find(([, each]) => typeof each !== 'string')
      if (other !== undefined) throw wrong(`"${other[0]}" of "${name}" is not a string`)
      const settings = new Map(entries as [string, string][])
      const addresses = settings.get(addressesName)
      if (addresses === undefined) throw wrong(`"${name}" has no ${addressesName}`)
      settings.delete(addressesName)
      return { name, addresses, settings, login, route, isReadOnly: readOnly === true }
    },
  )
}

function objectOr(value: unknown, fault: () => Error): object {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw fault()
  return value
}

/** `change` reads the profiles, and returns the new ones. No other process writes meanwhile. */
export const updateClusters = (
  env: Machine['env'],
  change: () => Iterable<NamedCluster>,
): Promise<void> =>
  updateFile(systemDisk, clustersFile(env), () => formatClusters(change()), ownerOnly)

function formatClusters(clusters: Iterable<NamedCluster>): string {
  const sorted = [...clusters].sort((a, b) => (a.name < b.name ? -1 : 1))
  const content = Object.fromEntries(
    sorted.map(({ name, addresses, settings, login, route, isReadOnly }) => [
      name,
      {
        [addressesName]: addresses,
        ...Object.fromEntries(settings),
        ...(login && { login }),
        ...(route && { route }),
        ...(isReadOnly && { readOnly: true }),
      },
    ]),
  )
  return `${JSON.stringify(content, null, 2)}\n`
}

/** The cluster that `--cluster NAME` means. */
export function clusterNamed(
  name: string,
  machine: Machine,
  { allowWrites = false }: { readonly allowWrites?: boolean } = {},
): NamedCluster {
  const clusters = readClusters(machine)
  const cluster = clusters.get(name)
  if (cluster === undefined) throw unknownCluster(name, clusters)
  ensureLogin(cluster.settings, `${clustersFile(machine.env)}, "${name}"`)
  // The file may have been edited, or saved by a release that didn't translate.
  const settings = translateLibrdkafkaSettings(cluster.settings)
  return { ...cluster, settings, ...(allowWrites && { isReadOnly: false }) }
}

export function unknownCluster(
  name: string,
  clusters: ReadonlyMap<string, NamedCluster>,
): ToolError {
  const isTypo = formatSuggestion(name, clusters.keys()) !== ''
  return new ToolError(describeMissingName('cluster profile', name, clusters.keys()), {
    hint: isTypo ? null : `To add it, run "jackdaw clusters add ${name} HOST:PORT".`,
  })
}

export function ensureLogin(settings: ReadonlyMap<string, string>, place: string): void {
  const login = settings.get('sasl.jaas.config')
  // A variable (KIP-297) only refers to a password in another place.
  if (login === undefined || login.includes('${')) return
  try {
    parseJaas(login)
  } catch (error) {
    if (!(error instanceof JaasError)) throw error
    const expected = 'MODULE required username="NAME" password="PASSWORD";'
    throw refused(`${place}: sasl.jaas.config must have the form ${expected} (${error.reason})`)
  }
}
