/** The address of the page holds the view and its query, so that it can be reloaded and shared. */
import { computed, signal } from '@preact/signals'
import { parsePath, pathText } from './paths.ts'

const url = signal(new URL(location.href))

/** The cluster of this page. Another one loads the page again, so nothing of this one stays. */
export const { clusterId } = parsePath(location.pathname)

export const path = computed(() => parsePath(url.value.pathname).parts)

export const query = computed(() => url.value.searchParams)

/** A list gives several parameters with this name. */
export type Query = { readonly [name: string]: string | readonly string[] | null | undefined }

/** An address of this page. Empty values are left out. */
export function addressOf(parts: readonly string[], query: Query = {}): string {
  const parameters = new URLSearchParams(
    Object.entries(query).flatMap(([name, value]) => listOf(value).map((each) => [name, each])),
  )
  const text = pathText({ clusterId, parts })
  return parameters.size === 0 ? text : `${text}?${parameters}`
}

const listOf = (value: Query[string]): readonly string[] =>
  value ? (typeof value === 'string' ? [value] : value) : []

export function go(address: string, { replace = false }: { replace?: boolean } = {}): void {
  const next = new URL(address, location.href)
  if (next.href === location.href) return
  if (parsePath(next.pathname).clusterId !== clusterId) return location.assign(next)
  if (replace) history.replaceState(null, '', next)
  else history.pushState(null, '', next)
  url.value = next
}

/** Changes some parts of the query. Going back does not stop at each letter that is typed. */
export function changeQuery(changes: Query): void {
  const next = new URL(url.value)
  for (const [name, value] of Object.entries(changes)) {
    next.searchParams.delete(name)
    for (const each of listOf(value)) next.searchParams.append(name, each)
  }
  go(next.href, { replace: true })
}

/** Links inside the page change the view without loading the page again. */
export function followLinks(): void {
  addEventListener('popstate', () => {
    url.value = new URL(location.href)
  })
  document.addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null
    const isPlain = event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey
    if (link === null || !isPlain || link.origin !== location.origin || link.target !== '') return
    event.preventDefault()
    go(link.href)
  })
}
