import { uuidFrom } from '../../base/uuid.ts'
import { DirectoryLocked } from '../../host/directory-lock.ts'
import type { Random } from '../../host/random.ts'
import { KafkaError } from '../../protocol/errors.ts'
import {
  checkDistinct,
  checkIdentity,
  checkMetadataDirectory,
  checkUnclaimed,
} from './directory-owner.ts'
import type { LogDirectory } from './log-directory.ts'
import { finishInterruptedMove } from './move-folder.ts'
import { attempt } from './partition-folders.ts'

/** Locks the directories, checks their owner and claims the new ones. Returns the cluster id. */
export function openDirectories(
  directories: readonly LogDirectory[],
  { clusterId, nodeId, random, metadata }: OpenOptions,
): string {
  for (const directory of directories) openDirectory(directory)
  const online = directories.filter((directory) => directory.online)
  const known = online.map(({ identity }) => identity?.clusterId).find(Boolean)
  const ours = known ?? clusterId ?? uuidFrom(random)
  for (const directory of online) {
    checkIdentity(directory, { clusterId: clusterId ?? ours, nodeId })
    attempt(directory, () => {
      checkUnclaimed(directory)
      checkMetadataDirectory(directory, metadata)
    })
  }
  checkDistinct(online)
  for (const directory of online) {
    attempt(directory, () => {
      directory.claim({ clusterId: ours, nodeId })
      finishInterruptedMove(directory.context.disk, directory.path)
      directory.readStopState()
    })
  }
  return ours
}

interface OpenOptions {
  readonly clusterId: string | null
  readonly nodeId: number
  readonly random: Random
  /** The directory with the metadata log. */
  readonly metadata: LogDirectory
}

function openDirectory(directory: LogDirectory): void {
  try {
    directory.open()
  } catch (error) {
    if (error instanceof DirectoryLocked) {
      throw new KafkaError('KAFKA_STORAGE_ERROR', error.message, { cause: error })
    }
    if (error instanceof KafkaError) throw error
    directory.handleDiskError(error, { final: true })
  }
}
