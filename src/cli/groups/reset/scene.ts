import type { TopicPartition } from '../../../client/topic-partition.ts'
import { readOffsets } from '../../../inspect/lag/offsets.ts'
import type { KafkaError } from '../../../protocol/errors.ts'
import { logEvent } from '../../output/log.ts'
import { logOffsetFault } from '../../output/offset-faults.ts'
import type { Run } from '../requests.ts'
import type { Scene } from './scenarios.ts'

/** What a scenario asks the cluster, and prints. */
export function sceneOf({
  admin,
  machine,
  time,
  committed,
}: Pick<Run, 'admin' | 'machine'> & Pick<Scene, 'time' | 'committed'>): Scene {
  const { stdout, stderr, clock } = machine
  const onFault = (at: TopicPartition, error: KafkaError) => logOffsetFault(at, error, { machine })
  return {
    earliest: (partitions) => readOffsets(admin, partitions, 'earliest', { onFault }),
    latest: (partitions) => readOffsets(admin, partitions, 'latest', { onFault }),
    atTime: (partitions, timestamp) => readOffsets(admin, partitions, timestamp, { onFault }),
    committed,
    time,
    say: (text) => stdout.write(text),
    warn: (message) =>
      stderr.write(
        logEvent(clock, 'WARN', message, { logger: 'org.apache.kafka.tools.OffsetsUtils' }),
      ),
  }
}
