import { signal } from '@preact/signals'
import type { ComponentType } from 'preact'
import { useEffect } from 'preact/hooks'

/** A view whose code is loaded when somebody opens it. */
export function later<Options extends object>(
  load: () => Promise<ComponentType<Options>>,
): ComponentType<Options> {
  const view = signal<ComponentType<Options> | null>(null)
  const error = signal('')
  return (options) => {
    useEffect(() => {
      if (view.value !== null) return
      load().then(
        (loaded) => (view.value = loaded),
        () => (error.value = 'This part of the web UI failed to load. Reload the page.'),
      )
    }, [])
    const View = view.value
    return View === null ? <p class="error">{error}</p> : <View {...options} />
  }
}
