/** The session secret. Unlike a cookie, local storage isn't shared with other ports of the host. */
import { loadItem, saveItem } from './storage.ts'

const storageKey = 'session'

export const saveSession = (session: string): void => saveItem(storageKey, session)

export const loadSession = (): string => loadItem(storageKey) ?? ''
