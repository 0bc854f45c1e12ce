/** Chooses the log directories of a broker in the container image. It never moves data. */
import { join, resolve } from 'node:path'
import { orNull } from '../base/or-null.ts'
import { loadProperties } from '../base/properties.ts'
import { lookUpVariables } from '../broker/configs/properties-file.ts'
import { isFormatted } from '../broker/quorum/formatted.ts'
import type { Disk } from '../host/disk.ts'
import { canWrite, listMounts, resolveLinks } from '../host/volumes.ts'
import { ClusterError } from './brokers.ts'
import type { Environment } from './home.ts'
import { describeMissedVolume, describeUnusedVolume, noMove } from './image-volumes.ts'

interface Settings {
  readonly env: Environment
  /** The file of `--config`. */
  readonly file: string | undefined
  /** From the mounted file and the variables, as `name=value`. The last one wins. */
  readonly configs: readonly string[]
  readonly overrides: readonly string[]
}

type Warn = (message: string) => void

/** Returns `configs` with the `log.dirs` to use. Outside the image, they are unchanged. */
export async function placeImageData(
  disk: Disk,
  settings: Settings,
  warn: Warn,
): Promise<readonly string[]> {
  const { env, configs, overrides } = settings
  const fallback = env.JACKDAW_IMAGE_LOG_DIR
  if (!fallback) return configs
  const isForced =
    env.KAFKA_LOG_DIRS !== undefined || overrides.some((text) => text.startsWith('log.dirs='))
  const properties = await readProperties(disk, settings)
  const { named } = findNamedDirectories(properties)
  const { directories, warning } = isForced
    ? { directories: named, warning: null }
    : chooseDirectories(disk, properties, fallback)
  const used = [...directories, ...parsePaths(properties.get('metadata.log.dir'))]
  const storage = {
    mounts: listMounts(),
    imageDirectory: fallback,
    directories: [...new Set(used.map(resolveLinks))],
    canWrite,
  }
  const isDefault = !isForced && named.length === 0
  const message =
    warning ?? (isDefault ? describeUnusedVolume(storage) : null) ?? describeMissedVolume(storage)
  if (message !== null) warn(message)
  if (isForced) return configs
  return [
    ...configs.filter((text) => !/^log\.dirs?=/.test(text)),
    `log.dirs=${directories.join(',')}`,
  ]
}

type Properties = ReadonlyMap<string, string>

function readProperties(
  disk: Disk,
  { env, file, configs, overrides }: Settings,
): Promise<Properties> {
  // The broker reports a missing file. A pipe has no size, and can only be read once.
  const stat = file === undefined ? null : disk.stat(file)
  const hasFile = file !== undefined && stat?.isDirectory === false && stat.size > 0
  const properties = new Map(hasFile ? loadProperties(disk.readFile(file), file) : [])
  for (const text of [...configs, ...overrides]) {
    const [name = '', ...value] = text.split('=')
    properties.set(name, value.join('='))
  }
  return lookUpVariables(properties, env)
}

function findNamedDirectories(properties: Properties): { name: string; named: string[] } {
  const name = properties.get('log.dirs')?.trim() ? 'log.dirs' : 'log.dir'
  return { name, named: parsePaths(properties.get(name)) }
}

interface Choice {
  readonly directories: readonly string[]
  /** Why these aren't the directories that the settings name. */
  readonly warning: string | null
}

function chooseDirectories(disk: Disk, properties: Properties, fallback: string): Choice {
  const { name, named } = findNamedDirectories(properties)
  if (named.length === 0) return { directories: [fallback], warning: null }
  const asNamed = { directories: named, warning: null }
  const keepFallback = (reason: string): Choice => ({
    directories: [fallback],
    warning: `ignoring ${name}=${named.join(',')} and storing the data in ${fallback}, because ${reason}`,
  })
  // The settings may name the image's directory beside others, and then both hold the cluster.
  const isNamed = [...named, ...parsePaths(properties.get('metadata.log.dir'))].includes(fallback)
  if (isNamed && (named.join() === fallback || isFormatted(disk, named[0]!))) return asNamed
  if (isFormatted(disk, fallback)) {
    return keepFallback(
      `it already holds a cluster. To switch, set KAFKA_LOG_DIRS=${named.join(',')}. ${noMove}`,
    )
  }
  // Any user can write to a new volume, but not to the files that another has left there.
  const unwritable = named.find((path) => !canWrite(path) || !canWrite(join(path, '.lock')))
  if (unwritable === undefined) return asNamed
  // Once the image's directory held a new cluster, every later start would prefer that one.
  // This user may be unable to look into a directory, such as /root/kafka.
  const filled = named.find((path) => orNull(() => isFormatted(disk, path)))
  if (filled !== undefined) {
    throw new ClusterError(
      `${filled} holds a cluster, but this user can't write to ${filled === unwritable ? 'it' : unwritable}\n` +
        'Make the directory and its files writable, or run the container as their owner.',
    )
  }
  return keepFallback(
    `this user can't write to ${unwritable}. Make it writable, and set KAFKA_LOG_DIRS=${named.join(',')}. ${noMove}`,
  )
}

const parsePaths = (list = ''): string[] =>
  list.split(',').flatMap((path) => (path.trim() === '' ? [] : resolve(path.trim())))
