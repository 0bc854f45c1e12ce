/** Dark and light. Without a choice, the page follows the system. */
import { signal } from '@preact/signals'
import { loadItem, saveItem } from './storage.ts'

const themes = ['system', 'light', 'dark'] as const
type Theme = (typeof themes)[number]

const storageName = 'theme'
export const theme = signal<Theme>('system')

export function startTheme(): void {
  apply(themes.find((each) => each === loadItem(storageName)) ?? 'system')
}

export function switchTheme(): void {
  const next = themes[(themes.indexOf(theme.value) + 1) % themes.length]!
  saveItem(storageName, next)
  apply(next)
}

function apply(next: Theme): void {
  theme.value = next
  document.documentElement.style.colorScheme = next === 'system' ? '' : next
  // Plots take their colours when they are drawn.
  dispatchEvent(new Event('themechange'))
}
