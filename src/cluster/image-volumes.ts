/** Says when a container's data misses a volume that was mounted for it. */
import { joinWords } from '../base/format.ts'
import type { Mount } from '../host/volumes.ts'

/** The data directories of Apache's, Confluent's and Bitnami's images, by where people mount them. */
export const usualVolumes: ReadonlyMap<string, string> = new Map([
  ['/tmp/kafka-logs', '/tmp/kafka-logs'],
  ['/var/lib/kafka/data', '/var/lib/kafka/data'],
  ['/var/lib/kafka', '/var/lib/kafka/data'],
  ['/bitnami/kafka/data', '/bitnami/kafka/data'],
  ['/bitnami/kafka', '/bitnami/kafka/data'],
  ['/bitnami', '/bitnami/kafka/data'],
])

export const noMove = "Existing data isn't moved."

export interface Storage {
  readonly mounts: readonly Mount[]
  /** The image's own directory. Docker mounts an anonymous volume there, unless you name one. */
  readonly imageDirectory: string
  /** The directories that the broker will use, without symbolic links. */
  readonly directories: readonly string[]
  readonly canWrite: (path: string) => boolean
}

/** The warning for a container whose settings name no directory. */
export function describeUnusedVolume(storage: Storage): string | null {
  const unused = [...usualVolumes.keys()].find((path) =>
    storage.mounts.some(({ mountPoint }) => mountPoint === path),
  )
  return unused === undefined ? null : adviseVolume(storage, [storage.imageDirectory], unused)
}

/** The warning or note if a directory will be lost with the container, despite a usual volume. */
export function describeMissedVolume(storage: Storage): string | null {
  const { mounts, imageDirectory, directories } = storage
  const volumes = [imageDirectory, ...usualVolumes.keys()].flatMap((path) => {
    const mount = findMount(mounts, path)
    const kind = mount?.mountPoint === path ? classify(mount) : null
    if (kind === null || kind === 'anonymous') return []
    // Nobody but the user mounts anything at the other paths.
    const isCertain = kind === 'chosen' || path !== imageDirectory
    const isUsed = directories.some((directory) => isWithin(directory, path))
    return { path, isCertain, isUsed }
  })
  const unmounted = directories.filter((path) => findMount(mounts, path) === undefined)
  const temporary = directories.filter((path) => {
    const mount = findMount(mounts, path)
    return mount === undefined || classify(mount) === 'anonymous'
  })
  if (temporary.length === 0) return null
  const unused = volumes.find(({ isCertain, isUsed }) => isCertain && !isUsed)
  const used = volumes.find(({ isCertain, isUsed }) => isCertain && isUsed)
  if (used !== undefined && unmounted.length > 0) {
    return `part of the data is stored in ${joinWords(unmounted)}, not in the volume at ${used.path}, and is lost with this container. To keep it, mount a volume there too. ${noMove}`
  }
  if (unused !== undefined) return adviseVolume(storage, temporary, unused.path)
  const mayBeMissed = unmounted.length > 0 && volumes.length > 0
  return mayBeMissed ? `the data is stored in ${joinWords(directories)}` : null
}

function adviseVolume({ canWrite }: Storage, used: readonly string[], mountPoint: string): string {
  const directory = usualVolumes.get(mountPoint) ?? mountPoint
  const first = canWrite(directory) ? '' : 'make it writable for this user and '
  return `the data is stored in ${joinWords(used)}, not in the volume at ${mountPoint}. To use that volume, ${first}set KAFKA_LOG_DIRS=${directory}. ${noMove}`
}

/**
 * Docker and Podman keep a volume in volumes/NAME/_data, and name an anonymous one with 64 hex
 * digits. A volume driver or a sandbox shows a file system of its own, which reveals no name.
 */
function classify({ root }: Mount): 'anonymous' | 'chosen' | 'unknown' {
  if (/\/[0-9a-f]{64}\/_data$/.test(root)) return 'anonymous'
  return root === '/' || root === '/_data' || /[0-9a-f]{64}/.test(root) ? 'unknown' : 'chosen'
}

/** Undefined for the container's own file system. A later mount hides those below its path. */
const findMount = (mounts: readonly Mount[], path: string): Mount | undefined =>
  mounts.findLast(({ mountPoint }) => mountPoint !== '/' && isWithin(path, mountPoint))

const isWithin = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(`${directory}/`)
