/** A dialog over the page. Escape closes it; the browser keeps the focus inside. */
import type { ComponentChildren } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { type Outcome, report, useAction } from '../actions.ts'
import { addressOf, path } from '../address.ts'
import { plain } from '../plain.ts'
import { target } from '../server.ts'

export interface DialogOptions {
  readonly title: string
  readonly children: ComponentChildren
  /** What the button says that carries it out. */
  readonly action: string
  readonly canAct?: boolean
  /** Nothing is left to do but to close the dialog. */
  readonly isDone?: boolean
  /** A button that does the same once more when it is done. */
  readonly again?: string
  readonly isDangerous?: boolean
  readonly isWide?: boolean
  /** Sends the change. Without it, the dialog only concerns the page. */
  readonly onAction?: () => Promise<Outcome>
  /** What the button does in a dialog that only concerns the page. */
  readonly onChoose?: () => void
  /** Also called if the dialog disappears with its view, so that it doesn't come back with it. */
  readonly onClose: () => void
}

/** It names no cause, because a group also leaves the page while its coordinator moves. */
const vanishedText = 'nothing was changed, because the page no longer shows what it was about.'

/** The first half of a double click may have finished, or have put another button in its place. */
function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail < 2) return
  event.preventDefault()
  event.stopPropagation()
}

export function Dialog(options: DialogOptions) {
  const { title, children, action, canAct = true, isDone = false, onAction } = options
  const id = useId()
  const element = useRef<HTMLDialogElement>(null)
  const { isRunning, error, run, leave } = useAction()
  const [result, setResult] = useState<Outcome | null>(null)
  /** What the user needs to know if the dialog disappears. A running action says so itself. */
  const lastWords: Outcome | null =
    onAction === undefined || isRunning
      ? null
      : error !== null
        ? { text: `${title}: ${error}`, hasProblems: true }
        : (result ?? { text: `${title}: ${vanishedText}`, hasProblems: true })
  const own = useRef({ options, lastWords, isClosed: false }).current
  Object.assign(own, { options, lastWords })
  function close(): void {
    if (own.isClosed) return
    own.isClosed = true
    leave()
    own.options.onClose()
  }
  useEffect(() => {
    const dialog = element.current!
    const openedAt = addressOf(path.peek())
    dialog.showModal()
    return () => {
      dialog.close()
      if (own.isClosed) return
      own.isClosed = true
      own.options.onClose()
      if (own.lastWords !== null && openedAt === addressOf(path.peek())) report(own.lastWords)
    }
  }, [])
  async function act(): Promise<void> {
    if (onAction === undefined) {
      options.onChoose?.()
      return close()
    }
    const outcome = await run(title, onAction)
    if (outcome?.staysOpen) setResult(outcome)
    else if (outcome !== null) close()
  }
  return (
    <dialog
      ref={element}
      class={options.isWide ? 'wide' : ''}
      aria-labelledby={id}
      onCancel={(event) => {
        event.preventDefault()
        close()
      }}
      // Chromium closes a dialog without asking if Escape is pressed repeatedly.
      onClose={close}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault()
          // Enter in the only field of a form also sends one that has no button any more.
          if (!isDone && canAct) void act()
        }}
      >
        <h2 id={id}>{title}</h2>
        {onAction !== undefined && (
          <p class="target">
            Cluster: <bdi>{plain(target.value?.title ?? '')}</bdi>
          </p>
        )}
        {children}
        {error !== null && (
          <p class="error" role="alert">
            {error}
          </p>
        )}
        {isRunning && (
          <p role="status">
            The request was sent, and can't be cancelled. If you close this dialog, a notice will
            show the result.
          </p>
        )}
        <footer onClickCapture={ignoreRepeatedClick}>
          {isDone && options.again !== undefined && (
            <button
              key="again"
              type="button"
              disabled={!canAct || isRunning}
              onClick={({ currentTarget }) => currentTarget.form!.reportValidity() && void act()}
            >
              {options.again}
            </button>
          )}
          {/* It takes the place of the action, where a second click does no harm. */}
          <button key={isDone ? 'close' : 'cancel'} type="button" onClick={close}>
            {isDone || isRunning ? 'Close' : 'Cancel'}
          </button>
          {!isDone && (
            <button
              type="submit"
              class={options.isDangerous ? 'danger' : 'primary'}
              disabled={!canAct || isRunning}
            >
              {action}
            </button>
          )}
        </footer>
      </form>
    </dialog>
  )
}
