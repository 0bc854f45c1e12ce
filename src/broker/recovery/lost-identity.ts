/** Finds what a damaged `meta.properties` contained. */
import type { Disk } from '../../host/disk.ts'
import { UnidentifiedDirectory } from '../../log/directories/directory-files.ts'
import { surveyMetadata } from './metadata-survey.ts'
import { readWitness } from './witness.ts'

/** Adds the lines to restore. A directory without a known ID gets a new one at the next start. */
export function adviseOnIdentity(
  disk: Disk,
  { directory, fault }: UnidentifiedDirectory,
  { nodeId, clusterId }: { nodeId: number; clusterId: string | null },
): UnidentifiedDirectory {
  const witness = readWitness(disk, directory)
  const directoryId =
    witness?.directoryId ??
    surveyMetadata(disk, directory, witness).voters?.find(({ id }) => id === nodeId)?.directoryId
  return new UnidentifiedDirectory(directory, fault, [
    'version=1',
    `node.id=${nodeId}`,
    `cluster.id=${clusterId ?? "<the cluster's ID>"}`,
    ...(directoryId ? [`directory.id=${directoryId}`] : []),
  ])
}
