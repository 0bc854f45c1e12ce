import { brokerIds, ClusterError } from '../../../cluster/brokers.ts'
import { pause } from '../../../host/clock.ts'
import { brokersNamed } from '../../local/ids.ts'
import { LogFiles, logPollMs } from '../../local/log-files.ts'
import { shows } from '../../output/display.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Signal } from '../../run/machine.ts'

/** Who follows at a terminal wants the news. The last one is empty. */
const lastLines = 21

/**
 * Shows the logs of all or some brokers. With `follow` it continues until Ctrl-C. A program gets
 * the files unchanged. A person, or `text`, gets readable lines, sorted by time. Returns the exit
 * code.
 */
export async function logs(
  context: Context,
  named: readonly string[],
  {
    follow = false,
    text = false,
    json = false,
  }: { follow?: boolean; text?: boolean; json?: boolean },
): Promise<number> {
  const { machine, host, home } = context
  const known = brokerIds(host, home)
  if (known.length === 0) {
    throw new ClusterError(
      `there is no cluster in ${home.root}\nRun "jackdaw start" to create one.`,
    )
  }
  const ids = brokersNamed(known, named)
  const { stdout } = machine
  const files = new LogFiles(context, { isText: text || (shows('layout', machine) && !json) })
  const first = files.read(ids)
  const isShort = follow && shows('layout', machine)
  stdout.write(isShort ? first.split('\n').slice(-lastLines).join('\n') : first)
  if (!follow) return 0
  let signal: Signal | null = null
  machine.onSignal((given) => {
    signal = given
  })
  let isReaderGone = false
  stdout.onReaderGone(() => {
    isReaderGone = true
  })
  while (signal === null && !isReaderGone) {
    await pause(host.clock, logPollMs)
    stdout.write(files.read(ids))
  }
  return signal === null ? 0 : exitCodeOf[signal as Signal]
}
