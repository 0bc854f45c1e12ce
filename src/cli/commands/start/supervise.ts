import { supervise } from '../../../cluster/supervise.ts'
import type { Context } from '../../run/context.ts'

/**
 * The background process of `start --restart` for one broker. It logs to the broker's log, in the
 * same format.
 */
export function superviseBroker(
  { machine, host, home }: Context,
  id: string,
  { foreground = false }: { foreground?: boolean },
): Promise<void> {
  const say = (msg: string) => {
    const time = new Date(machine.clock.now()).toISOString()
    machine.stdout.write(`${JSON.stringify({ level: 'warn', time, node: Number(id), msg })}\n`)
  }
  return supervise(host, home, {
    id: Number(id),
    pid: process.pid,
    isForeground: foreground,
    say,
  })
}
