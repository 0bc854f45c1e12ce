import { listOffsets } from '../../../client/admin/offsets.ts'
import { shareGroupOffsets } from '../../../client/admin/share-groups.ts'
import { orThrow } from '../../../client/result.ts'
import type { ShareConsumer } from '../../../client/share-consumer.ts'
import type { Cancel } from '../../../host/clock.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import { rewindCommand } from '../../connect/share-consumer.ts'
import type { Options } from '../../options/options.ts'
import type { Machine } from '../../run/machine.ts'
import type { ConsoleShareConsumerOption } from './declaration.ts'

/** Long enough for a new group to get its partitions and their first records. */
const noticeMs = 3000

export interface Waiting {
  readonly consumer: ShareConsumer
  readonly topic: string
  readonly options: Options<ConsoleShareConsumerOption>
  readonly hasRecords: () => boolean
}

/** Tells a person why nothing is printed: a new share group begins after the existing records. */
export function reportWait(waiting: Waiting, machine: Machine): Cancel {
  const { consumer, topic, options, hasRecords } = waiting
  const { clock, stderr } = machine
  const look = async () => {
    if (hasRecords() || consumer.assignment().length === 0) return
    // The consumer itself reports what it cannot reach.
    const skipped = await skippedRecords(waiting).catch(ignoreKafkaError)
    if (skipped === null || hasRecords()) return
    if (skipped === 0n) return stderr.write('waiting for records; press Ctrl-C to stop\n')
    const them = skipped === 1n ? 'the existing record' : `the ${skipped} existing records`
    const command = rewindCommand({ group: consumer.settings.groupId, topic }, options, machine)
    stderr.write(`waiting for new records; to read ${them}, press Ctrl-C and run:\n  ${command}\n`)
  }
  return clock.schedule(noticeMs, () => void look())
}

/** The number of records in a topic of which the group has not acknowledged any. */
async function skippedRecords({ consumer, topic }: Waiting): Promise<bigint> {
  const { cluster, settings } = consumer
  const ofGroups = await shareGroupOffsets(cluster, [settings.groupId])
  const offsets = orThrow(ofGroups.get(settings.groupId)!).filter((each) => each.topic === topic)
  if (offsets.some(({ startOffset }) => startOffset !== null)) return 0n
  const sumOf = async (spec: 'earliest' | 'latest') => {
    const found = await listOffsets(
      cluster,
      offsets.map(({ partition }) => ({ topic, partition, spec })),
    )
    return [...found.values()].reduce((sum, each) => sum + orThrow(each).offset, 0n)
  }
  return (await sumOf('latest')) - (await sumOf('earliest'))
}
