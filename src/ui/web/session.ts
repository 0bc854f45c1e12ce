/** The session secret. Unlike a cookie, local storage isn't shared with other ports of the host. */
const storageKey = 'session'

/** For browsers that block local storage. The session then lasts until the tab is reloaded. */
let fallback = ''

export function saveSession(session: string): void {
  fallback = session
  try {
    localStorage.setItem(storageKey, session)
  } catch {
    // The fallback has it.
  }
}

export function loadSession(): string {
  try {
    return localStorage.getItem(storageKey) ?? fallback
  } catch {
    return fallback
  }
}
