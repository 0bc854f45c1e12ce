import type { ComponentChildren } from 'preact'
import { useErrorBoundary } from 'preact/hooks'
import { plain } from '../plain.ts'
import { Empty } from './parts.tsx'

/** Keeps an error in a view from taking the navigation and the notices with it. */
export function Boundary({ children }: { children: ComponentChildren }) {
  const [error, retry] = useErrorBoundary((cause) => reportError(cause))
  if (error === undefined) return <>{children}</>
  return (
    <Empty title="This view has failed.">
      <p role="alert">{plain(String(error))}</p>
      <button type="button" onClick={retry}>
        Try again
      </button>
    </Empty>
  )
}
