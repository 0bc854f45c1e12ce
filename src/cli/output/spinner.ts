import type { Output } from '../../host/stdio.ts'
import type { Machine } from '../run/machine.ts'

const delayMs = 300

/** A process has one terminal, so at most one spinner is visible. */
let visible: { clear(): unknown } | null = null

/** Makes room for a warning. The spinner continues on the line below it. */
export const clearSpinner = (): void => void visible?.clear()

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
  let spinner: { stop(): unknown; clear(): unknown } | null = null
  let isOver = false
  const show = async (): Promise<void> => {
    const { turning } = await import('./ora.ts')
    if (isOver) return
    spinner ??= turning(text)
    visible = spinner
  }
  if (mode === 'always') await show()
  const cancel = machine.clock.schedule(delayMs, show)
  const stop = () => {
    isOver = true
    cancel()
    spinner?.stop()
    visible = null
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
