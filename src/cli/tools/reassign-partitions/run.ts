import { comparePartitions, keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import type { Options } from '../../options/options.ts'
import type { Machine } from '../../run/machine.ts'
import type { ReassignPartitionsOption } from './declaration.ts'
import type { Target } from './plan-file.ts'

export const placeOf = ({ topic, partition }: TopicPartition) => ({ topic, partition })
/** What `startDirMoves` needs from the command line. */
export const startOf = (options: Options<ReassignPartitionsOption>, stdout: Machine['stdout']) => ({
  timeoutMs: Number(options.long('timeout')!),
  write: (text: string) => void stdout.write(text),
})
export const names = (targets: readonly Target[]) => [...targets].sort(comparePartitions).map(keyOf)
export const pluralSuffix = (items: readonly unknown[]) => (items.length === 1 ? '' : 's')
