import { capitalize, nameBrokers } from '../../../base/format.ts'
import { brokerIds } from '../../../cluster/brokers.ts'
import { stopOnPurpose } from '../../../cluster/foreground-link.ts'
import { warnIfMajorityTaken } from '../../local/absent-brokers.ts'
import { brokersNamed } from '../../local/ids.ts'
import { announceBrokers } from '../../local/introduction.ts'
import { announce } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

export async function stop(context: Context, named: readonly string[] = []): Promise<void> {
  const { machine, host, home } = context
  await warnIfMajorityTaken(context, async () => {
    const ids = [...new Set(brokersNamed(brokerIds(host, home), named))]
    const stopped = await stopOnPurpose(host, home, ids)
    const subject =
      named.length === 0
        ? 'no broker is'
        : `${nameBrokers(ids)} ${ids.length > 1 ? "aren't" : "isn't"}`
    const none = `${subject} running in ${home.root}`
    if (stopped.length === 0) announce(context, `${capitalize(none)}.`, `${none}\n`)
    else announceBrokers(machine, stopped, 'stopped')
  })
}
