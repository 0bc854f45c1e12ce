/**
 * The clusters to which the user has given names, for `--cluster`. The file has their addresses and
 * client configurations. It may contain passwords, so only its owner can read it.
 *
 *   {"staging": {"bootstrap.servers": "kafka.staging:9093", "security.protocol": "SASL_SSL"}}
 */

import { dirname, join } from 'node:path'
import { nearest } from '../../../base/nearest.ts'
import { configFolder } from '../../../cluster/home.ts'
import { refused, type ToolError } from '../../../compat/tool-error.ts'
import { systemDisk } from '../../../host/disk.ts'
import { readTextFile } from '../../../host/files.ts'
import { isPrivateFile } from '../../../host/private-folder.ts'
import { JaasError, parseJaas } from '../../../security/jaas.ts'
import type { Machine } from '../../run/machine.ts'
import { type LoginFlags, loginFlagNames } from './login-flags.ts'

export type NamedCluster = {
  readonly name: string
  /** In the form of `--bootstrap-server`. */
  readonly addresses: string
  /** The client configurations, without `bootstrap.servers`. */
  readonly settings: ReadonlyMap<string, string>
  /** Saved as an object, which no property can be. */
  readonly login?: LoginFlags | undefined
}

const ownerOnly = { file: 0o600, folder: 0o700 }
const addressesName = 'bootstrap.servers'

export const clustersFile = (env: Machine['env']): string =>
  join(configFolder(env), 'clusters.json')

/**
 * The clusters by name. Empty if the file does not exist. If other users can read the file, warns
 * about it on stderr.
 */
export function readClusters({
  env,
  stderr,
}: Pick<Machine, 'env' | 'stderr'>): Map<string, NamedCluster> {
  const file = clustersFile(env)
  if (systemDisk.stat(file) === null) return new Map()
  if (!isPrivateFile(file)) {
    stderr.write(
      `jackdaw: ${file} may contain passwords and is readable by other users; run chmod 600 ` +
        `${file}\n`,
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
      const saved = all.find(([key, each]) => key === 'login' && typeof each === 'object')
      const login: LoginFlags | undefined = saved?.[1] ?? undefined
      const invalid = Object.entries(login ?? {}).find(
        ([flag, text]) =>
          !loginFlagNames.some((known) => known === flag) || typeof text !== 'string',
      )
      if (invalid !== undefined) throw wrong(`"${invalid[0]}" in the login of "${name}" is invalid`)
      const entries = all.filter((entry) => entry !== saved)
      const other = entries.find(([, each]) => typeof each !== 'string')
      if (other !== undefined) throw wrong(`"${other[0]}" of "${name}" is not a string`)
      const settings = new Map(entries as [string, string][])
      const addresses = settings.get(addressesName)
      if (addresses === undefined) throw wrong(`"${name}" has no ${addressesName}`)
      settings.delete(addressesName)
      return { name, addresses, settings, login }
    },
  )
}

function objectOr(value: unknown, fault: () => Error): object {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw fault()
  return value
}

export function writeClusters(env: Machine['env'], clusters: Iterable<NamedCluster>): void {
  const file = clustersFile(env)
  const sorted = [...clusters].sort((a, b) => (a.name < b.name ? -1 : 1))
  const content = Object.fromEntries(
    sorted.map(({ name, addresses, settings, login }) => [
      name,
      { [addressesName]: addresses, ...Object.fromEntries(settings), ...(login && { login }) },
    ]),
  )
  systemDisk.makeDirectory(dirname(file), ownerOnly.folder)
  systemDisk.replaceFile(file, Buffer.from(`${JSON.stringify(content, null, 2)}\n`), ownerOnly.file)
}

/** The cluster that `--cluster NAME` means. */
export function clusterNamed(name: string, machine: Machine): NamedCluster {
  const clusters = readClusters(machine)
  const cluster = clusters.get(name)
  if (cluster === undefined) throw unknownCluster(name, clusters)
  ensureLogin(cluster.settings, `${clustersFile(machine.env)}, "${name}"`)
  return cluster
}

export function unknownCluster(
  name: string,
  clusters: ReadonlyMap<string, NamedCluster>,
): ToolError {
  const meant = nearest(name, clusters.keys())
  const hint =
    meant === null
      ? `add it with "jackdaw clusters add ${name} HOST:PORT"`
      : `did you mean ${meant}?`
  return refused(`there is no cluster profile named ${name}; ${hint}`)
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
