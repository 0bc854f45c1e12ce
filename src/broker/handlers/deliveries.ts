/** Jackdaw's own requests about the records of share groups. Their code loads on demand. */
import { adoptGivenUp } from '../../protocol/apis/adopt-given-up.ts'
import { describeDeliveries } from '../../protocol/apis/describe-deliveries.ts'
import { forgetGivenUp } from '../../protocol/apis/forget-given-up.ts'
import { handler } from './handler.ts'

export const deliveryHandlers = [
  handler(describeDeliveries, async (broker, request) =>
    (await import('../share/partitions/deliveries.ts')).answerDeliveries(broker, request),
  ),
  handler(forgetGivenUp, async (broker, request) =>
    (await import('../share/partitions/deliveries.ts')).answerForget(broker, request),
  ),
  handler(adoptGivenUp, async (broker, request) =>
    (await import('../share/partitions/deliveries.ts')).answerAdopt(broker, request),
  ),
]
