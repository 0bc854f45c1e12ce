/** A dialog over the page. Escape closes it; the browser keeps the focus inside. */
import type { ComponentChildren } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { messageOf } from '../server.ts'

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
  /** The dialog closes when this has succeeded, unless it returns false. */
  readonly onAction: () => Promise<unknown>
  readonly onClose: () => void
}

export function Dialog(options: DialogOptions) {
  const { title, children, action, canAct = true, isDone = false, onAction, onClose } = options
  const id = useId()
  const element = useRef<HTMLDialogElement>(null)
  const [error, setError] = useState<string | null>(null)
  const [isBusy, setBusy] = useState(false)
  useEffect(() => {
    const dialog = element.current!
    dialog.showModal()
    return () => dialog.close()
  }, [])
  async function act(): Promise<void> {
    if (isBusy) return
    setBusy(true)
    setError(null)
    try {
      if ((await onAction()) !== false) onClose()
    } catch (cause) {
      setError(messageOf(cause))
    }
    setBusy(false)
  }
  return (
    <dialog
      ref={element}
      class={options.isWide ? 'wide' : ''}
      aria-labelledby={id}
      onCancel={(event) => {
        event.preventDefault()
        onClose()
      }}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault()
          // Enter in the only field of a form also sends one that has no button any more.
          if (!isDone) void act()
        }}
      >
        <h2 id={id}>{title}</h2>
        {children}
        {error !== null && (
          <p class="error" role="alert">
            {error}
          </p>
        )}
        <footer>
          {isDone && options.again !== undefined && (
            <button key="again" type="button" disabled={isBusy} onClick={() => void act()}>
              {options.again}
            </button>
          )}
          {/* It takes the place of the action, where a second click does no harm. */}
          <button key={isDone ? 'close' : 'cancel'} type="button" onClick={onClose}>
            {isDone ? 'Close' : 'Cancel'}
          </button>
          {!isDone && (
            <button
              type="submit"
              class={options.isDangerous ? 'danger' : 'primary'}
              disabled={!canAct || isBusy}
            >
              {action}
            </button>
          )}
        </footer>
      </form>
    </dialog>
  )
}
