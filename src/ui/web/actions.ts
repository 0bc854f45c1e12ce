/**
 * The changes that the page has sent. A request can't be taken back, so it belongs to the page
 * rather than to its dialog or button. If those are gone, a notice shows how it ends.
 */
import { signal } from '@preact/signals'
import { useEffect, useRef, useState } from 'preact/hooks'
import { addressOf, go, path } from './address.ts'
import { messageOf } from './server.ts'

export interface Outcome {
  /** What has happened, in sentences that make sense without the dialog. */
  readonly text: string
  /** Set if some of the work wasn't done. */
  readonly hasProblems?: boolean
  /** Set if the dialog shows the result itself, and so stays open. */
  readonly staysOpen?: boolean
  /** The address to open, unless the user has moved on. */
  readonly next?: string
}

export interface Notice {
  readonly text: string
  readonly tone: 'running' | 'done' | 'failed'
}

/** They stay until they are dismissed, because one may hold a password that is only shown once. */
export const notices = signal<readonly Notice[]>([])

function notify(notice: Notice): Notice {
  notices.value = [...notices.peek(), notice]
  return notice
}

export function report({ text, hasProblems }: Outcome): void {
  notify({ text, tone: hasProblems ? 'failed' : 'done' })
}

export function dismiss(notice: Notice | null): void {
  notices.value = notices.peek().filter((other) => other !== notice)
}

/** Rises when a change fails in front of the user. The cluster may differ from its preview then. */
export const refusals = signal(0)

interface Running {
  readonly title: string
  /** Set once nothing else on the page says that it runs. */
  notice: Notice | null
  isLeft: boolean
}

const explainFailure = (error: unknown): string =>
  error instanceof TypeError
    ? `${messageOf(error)} If it received the request, the change may have been made.`
    : messageOf(error)

/**
 * Runs one change at a time for a component. With `failsInNotice`, an error outlasts a component
 * that even a failed change may remove.
 */
export function useAction({ failsInNotice = false } = {}) {
  const [isRunning, setRunning] = useState(false)
  const [error, setError] = useState<string | null>(null)
  const current = useRef<Running | null>(null)
  const detach = () => {
    const running = current.current
    if (running === null) return
    const text = `${running.title}: the request was sent, and is still running.`
    running.notice ??= notify({ text, tone: 'running' })
  }
  useEffect(() => detach, [])

  /** Resolves with null if the action has failed, or if its component is gone. */
  async function run(title: string, action: () => Promise<Outcome>): Promise<Outcome | null> {
    if (current.current !== null) return null
    const running: Running = { title, notice: null, isLeft: false }
    const startedAt = addressOf(path.peek())
    current.current = running
    setRunning(true)
    setError(null)
    try {
      const outcome = await action()
      const { hasProblems, staysOpen, next } = outcome
      const isShown = running.notice === null
      const goesOn = next !== undefined && !running.isLeft && startedAt === addressOf(path.peek())
      if (goesOn) go(next)
      else if (!isShown || (hasProblems && !staysOpen)) report(outcome)
      return isShown ? outcome : null
    } catch (cause) {
      if (running.notice === null && !failsInNotice) {
        setError(explainFailure(cause))
        refusals.value++
      } else notify({ text: `${title}: ${explainFailure(cause)}`, tone: 'failed' })
      return null
    } finally {
      dismiss(running.notice)
      current.current = null
      setRunning(false)
    }
  }

  /** Call this when the user turns away from a running action, so that it won't navigate. */
  function leave(): void {
    if (current.current !== null) current.current.isLeft = true
    detach()
  }

  return { isRunning, error, run, leave, clearError: () => setError(null) }
}
