import type { Output } from '../../host/stdio.ts'
import type { Machine } from '../run/machine.ts'

const delayMs = 300

/**
 * Shows a spinner on a terminal while work takes long. Removes it before the work prints anything.
 * `JACKDAW_SPINNER` makes that independent of timing.
 */
export async function withSpinner<T>(
  machine: Machine,
  text: string,
  work: (machine: Machine) => Promise<T>,
): Promise<T> {
  if (!machine.stderr.isTerminal || !machine.stdout.isTerminal) return work(machine)
  const mode = machine.env.JACKDAW_SPINNER
  if (mode === 'never') return work(machine)
  let spinner: { stop(): unknown } | null = null
  let isOver = false
  const show = async (): Promise<void> => {
    const { turning } = await import('./ora.ts')
    if (!isOver) spinner ??= turning(text)
  }
  if (mode === 'always') await show()
  const cancel = machine.clock.schedule(delayMs, show)
  const stop = () => {
    isOver = true
    cancel()
    spinner?.stop()
  }
  const quieted = (output: Output): Output => ({
    ...output,
    write(bytes) {
      stop()
      output.write(bytes)
    },
    writeLater(bytes) {
      stop()
      return output.writeLater(bytes)
    },
  })
  const { stdout, stderr } = machine
  try {
    return await work({ ...machine, stdout: quieted(stdout), stderr: quieted(stderr) })
  } finally {
    stop()
  }
}
