import { brokerIds, ClusterError } from '../../../cluster/brokers.ts'
import { logPath, olderLogPath } from '../../../cluster/home.ts'
import { pause } from '../../../host/clock.ts'
import { brokersNamed } from '../../local/ids.ts'
import { inOrder, type LogLine, LogReader } from '../../local/log-lines.ts'
import { shows } from '../../output/display.ts'
import { colours } from '../../output/table.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Signal } from '../../run/machine.ts'

const pollMs = 200
const chunkBytes = 1 << 16
/** Who follows at a terminal wants the news. The last one is empty. */
const lastLines = 21

/**
 * Shows the logs of all or some brokers. With `follow` it continues until Ctrl-C. A program gets
 * the files unchanged. A person, or `text`, gets readable lines, sorted by time. Returns the exit
 * code.
 */
export async function logs(
  { machine, host, home }: Context,
  named: readonly string[],
  {
    follow = false,
    text = false,
    json = false,
  }: { follow?: boolean; text?: boolean; json?: boolean },
): Promise<number> {
  const known = brokerIds(host, home)
  if (known.length === 0) {
    throw new ClusterError(
      `there is no cluster in ${home.root}\nRun "jackdaw start" to create one.`,
    )
  }
  const ids = brokersNamed(known, named)
  const colour = colours(machine)
  const { stdout } = machine
  const files = ids.map((id) => ({
    path: logPath(home, id),
    olderPath: olderLogPath(home, id),
    position: -1,
    reader: new LogReader(colour),
  }))
  const isText = text || (shows('layout', machine) && !json)
  const copyAll = () => {
    const lines: LogLine[] = []
    for (const file of files) {
      const take = (bytes: Uint8Array) => {
        if (isText) lines.push(...file.reader.read(bytes))
        else stdout.write(bytes)
      }
      // At first, and after a rotation, the next lines are in the older file.
      if (file.position < 0 || (host.disk.stat(file.path)?.size ?? 0) < file.position) {
        copyFrom(file.olderPath, Math.max(0, file.position), take)
        file.position = 0
      }
      file.position = copyFrom(file.path, file.position, take)
    }
    return lines
  }
  const first = inOrder(copyAll())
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
    await pause(host.clock, pollMs)
    stdout.write(inOrder(copyAll()))
  }
  return signal === null ? 0 : exitCodeOf[signal as Signal]

  function copyFrom(path: string, from: number, take: (bytes: Uint8Array) => void): number {
    const size = host.disk.stat(path)?.size ?? 0
    let position = from
    if (size <= position) return position
    const file = host.disk.open(path, 'read')
    try {
      const chunk = Buffer.alloc(chunkBytes)
      for (let read = 1; read > 0 && position < size; position += read) {
        read = file.read(chunk, position)
        take(chunk.subarray(0, read))
      }
    } finally {
      file.close()
    }
    return position
  }
}
