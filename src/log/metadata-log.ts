/** Opens `__cluster_metadata-0`: a partition like the others, but opened before them. */

import { orNull } from '../base/or-null.ts'
import { metadataTopicId } from '../base/uuid.ts'
import { DirectorySyncError, type Disk } from '../host/disk.ts'
import type { BrokerConfigs } from '../protocol/configs/effective.ts'
import { parseQuorumState } from '../protocol/records/files.ts'
import type { LogDirectory } from './directories/log-directory.ts'
import { metadataTopic } from './directories/names.ts'
import type { PartitionFolders } from './directories/partition-folders.ts'
import { type LogConfig, logConfig } from './log-config.ts'
import type { PartitionLog } from './partition-log.ts'
import { DamagedMetadata } from './segments/damage.ts'

interface MetadataLogOptions {
  readonly folders: PartitionFolders
  readonly directory: LogDirectory
  readonly settings: BrokerConfigs
  readonly flushedTo: bigint
}

/** Opens the metadata log, or creates it. */
export function openMetadataLog(options: MetadataLogOptions): PartitionLog {
  const { folders, directory, settings } = options
  const at = { topic: metadataTopic, partition: 0, topicId: metadataTopicId }
  const config = metadataLogConfig(settings)
  const folder = `${metadataTopic}-0`
  if (directory.context.disk.stat(`${directory.path}/${folder}`) === null) {
    const log = folders.create(directory, at, config)
    // Flush the first segment's name. If a power cut took that segment and left the second, no
    // snapshot would fit the rest of the log.
    log.flushNow()
    return log
  }
  try {
    const log = folders.load(directory, folder, at, config, options.flushedTo)
    checkEnd(log, directory)
    return log
  } catch (error) {
    throw error instanceof DirectorySyncError ? directory.handleDiskError(error) : error
  }
}

/**
 * Checks that the metadata log has not lost its end since a clean stop.
 *
 * The broker epoch is the offset of the broker's registration in this log. After a clean stop the
 * log or a snapshot must reach beyond it.
 *
 * If this node was not the leader, it may have been a little behind. Then this only logs a warning.
 */
function checkEnd(
  { logEndOffset, directory: folder }: PartitionLog,
  directory: LogDirectory,
): void {
  const { stoppedAtEpoch, context, identity } = directory
  const { disk, logger } = context
  if (stoppedAtEpoch === null || stoppedAtEpoch < logEndOffset) return
  const ends = disk.names(folder).map((name) => /^(\d{20})-\d{10}\.checkpoint$/.exec(name)?.[1])
  if (ends.some((end) => end !== undefined && BigInt(end) > stoppedAtEpoch)) return
  const what = `${folder} ends at offset ${logEndOffset}, although this broker registered at offset ${stoppedAtEpoch} and shut down cleanly`
  if (leaderIn(disk, `${folder}/quorum-state`) !== identity?.nodeId) {
    logger.warn(
      { directory: directory.path },
      `${what}: the missing records are copied from the other controllers. Without other controllers, some topics and configurations are lost, and the directories of unknown partitions are renamed to -stray: stop the broker and restore the directory from a backup`,
    )
    return
  }
  throw new DamagedMetadata(what)
}

/** The leader in `quorum-state`; null if unknown. The quorum checks the file itself later. */
function leaderIn(disk: Disk, path: string): number | null {
  if (disk.stat(path) === null) return null
  return orNull(() => parseQuorumState(Buffer.from(disk.readFile(path)).toString()).value.leaderId)
}

/**
 * The configuration of the metadata log. It has no retention and no periodic flush: the quorum
 * deletes records that a snapshot covers, and flushes when the protocol requires it.
 */
function metadataLogConfig(settings: BrokerConfigs): LogConfig {
  return {
    ...logConfig((name) => settings.topic().get(name)),
    cleanupPolicies: ['delete'],
    segmentBytes: settings.get('metadata.log.segment.bytes'),
    segmentMs: Number(settings.get('metadata.log.segment.ms')),
    segmentJitterMs: 0,
    retentionMs: -1,
    retentionBytes: -1,
    flushMessages: Number.POSITIVE_INFINITY,
    flushMs: Number.POSITIVE_INFINITY,
    compression: 'producer',
  }
}
