import { orNull } from '../../base/or-null.ts'

/** Local storage, which a browser may block. A value then lasts until the tab is reloaded. */
const fallback = new Map<string, string>()

export function saveItem(name: string, value: string): void {
  fallback.set(name, value)
  try {
    localStorage.setItem(name, value)
  } catch {
    // The fallback has it.
  }
}

export function loadItem(name: string): string | null {
  return orNull(() => localStorage.getItem(name)) ?? fallback.get(name) ?? null
}
