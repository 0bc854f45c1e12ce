/** Chooses the log directories of a broker in the container image. It never moves data. */
import { join, resolve } from 'node:path'
import { decodeProperties, parseProperties } from '../base/properties.ts'
import { lookUpVariables } from '../broker/configs/properties-file.ts'
import { isFormatted } from '../broker/quorum/formatted.ts'
import type { Disk } from '../host/disk.ts'
import { canWrite, listMountPoints } from '../host/volumes.ts'
import type { Environment } from './home.ts'

/** The data directories of Apache's, Confluent's and Bitnami's images, by where people mount them. */
export const usualVolumes: ReadonlyMap<string, string> = new Map([
  ['/tmp/kafka-logs', '/tmp/kafka-logs'],
  ['/var/lib/kafka/data', '/var/lib/kafka/data'],
  ['/var/lib/kafka', '/var/lib/kafka/data'],
  ['/bitnami/kafka/data', '/bitnami/kafka/data'],
  ['/bitnami/kafka', '/bitnami/kafka/data'],
  ['/bitnami', '/bitnami/kafka/data'],
])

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
  const isForced =
    env.KAFKA_LOG_DIRS !== undefined || overrides.some((text) => text.startsWith('log.dirs='))
  if (!fallback || isForced) return configs
  const directories = chooseDirectories(disk, await readProperties(disk, settings), fallback, warn)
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
  const properties = new Map(
    hasFile ? parseProperties(decodeProperties(disk.readFile(file), file)) : [],
  )
  for (const text of [...configs, ...overrides]) {
    const [name = '', ...value] = text.split('=')
    properties.set(name, value.join('='))
  }
  return lookUpVariables(properties, env)
}

function chooseDirectories(
  disk: Disk,
  properties: Properties,
  fallback: string,
  warn: Warn,
): string[] {
  const name = properties.get('log.dirs')?.trim() ? 'log.dirs' : 'log.dir'
  const named = parsePaths(properties.get(name))
  if (named.length === 0) {
    warnAboutUnusedVolume(fallback, warn)
    return [fallback]
  }
  const keepFallback = (reason: string): string[] => {
    warn(
      `ignoring ${name}=${named.join(',')} and storing the data in ${fallback}, because ${reason}`,
    )
    return [fallback]
  }
  // The settings may name the image's directory beside others, and then both hold the cluster.
  const isNamed = [...named, ...parsePaths(properties.get('metadata.log.dir'))].includes(fallback)
  if (isNamed && (named.join() === fallback || isFormatted(disk, named[0]!))) return named
  if (isFormatted(disk, fallback)) {
    return keepFallback(
      `it already holds a cluster. To switch, set KAFKA_LOG_DIRS=${named.join(',')}. ${noMove}`,
    )
  }
  // Any user can write to a new volume, but not to the files that another has left there.
  const unwritable = named.find((path) => !canWrite(path) || !canWrite(join(path, '.lock')))
  if (unwritable === undefined) return named
  return keepFallback(
    `this user can't write to ${unwritable}. Make it writable, and set KAFKA_LOG_DIRS=${named.join(',')}. ${noMove}`,
  )
}

const noMove = "Existing data isn't moved."

const parsePaths = (list = ''): string[] =>
  list.split(',').flatMap((path) => (path.trim() === '' ? [] : resolve(path.trim())))

function warnAboutUnusedVolume(fallback: string, warn: Warn): void {
  const mounted = listMountPoints()
  const unused = [...usualVolumes].find(([mountPoint]) => mounted.includes(mountPoint))
  if (unused === undefined) return
  const [mountPoint, directory] = unused
  const first = canWrite(directory) ? '' : 'make it writable for this user and '
  warn(
    `the data is stored in ${fallback}, not in the volume at ${mountPoint}. To use that volume, ${first}set KAFKA_LOG_DIRS=${directory}. ${noMove}`,
  )
}
