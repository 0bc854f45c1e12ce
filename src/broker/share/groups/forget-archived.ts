/** Takes records off the brokers' lists of archived ones when their share state starts over. */
import { pause } from '../../../host/clock.ts'
import { forgetGivenUp } from '../../../protocol/apis/forget-given-up.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import type { Broker } from '../../broker.ts'
import { answerForget } from '../partitions/deliveries.ts'

/** The most records that a range of the request can have. */
const countMax = 2 ** 31 - 1
/** A broker that hangs must not hold up a reset. */
const patienceMs = 500

interface NewStart {
  readonly topicId: string
  readonly partition: number
  readonly startOffset: bigint
}

/**
 * Every broker that has led a partition may list some of its records. One that misses this request
 * forgets them when the group next fetches from it.
 */
export async function forgetArchived(
  broker: Broker,
  groupId: string,
  starts: readonly NewStart[],
): Promise<void> {
  const { image, settings, shareStates, clock } = broker
  const ranges = starts.flatMap(({ topicId, partition, startOffset: offset }) => {
    const topic = image.topicsById.get(topicId)?.name
    return topic === undefined ? [] : { topic, partition, offset, count: countMax }
  })
  if (ranges.length === 0) return
  const request = { groupId, ranges }
  answerForget(broker, request)
  const timeoutMs = settings.get('request.timeout.ms')
  const calls = [...image.brokers]
    .filter(([id]) => id !== broker.id)
    .map(([id]) =>
      shareStates.connections
        .call(id, forgetGivenUp, request, { timeoutMs })
        .catch(ignoreKafkaError),
    )
  await Promise.race([Promise.all(calls), pause(clock, patienceMs)])
}
