/** Debian's Chromium, or another one, driven by Playwright. */
import { type Browser, chromium, type Page } from 'playwright-core'
import { which } from './project.ts'

const names = ['chromium', 'chromium-browser', 'google-chrome']
export const browserPath = names.map(which).find((path) => path !== null)

export const hasBrowser = browserPath !== undefined
/** For the title of tests that are skipped without a browser. */
export const missingBrowser = hasBrowser ? '' : ' (skipped: this machine has no Chromium)'

export function startBrowser(executablePath = browserPath!): Promise<Browser> {
  return chromium.launch({
    executablePath,
    args: [
      // Root, as in a container, cannot use the sandbox.
      '--no-sandbox',
      // Chromium's own services stay off the network.
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost',
      '--no-proxy-server',
    ],
    // As for a user, the browser keeps old pages for its Back button.
    ignoreDefaultArgs: ['--disable-back-forward-cache'],
  })
}

export type Look = { width?: number; height?: number; colorScheme?: 'light' | 'dark' }

export type Visitor = {
  readonly page: Page
  /** Errors of the page, and requests that it should not send. */
  readonly faults: string[]
}

/** A browser of its own that has opened the address with the token. */
export async function visit(
  browser: Browser,
  url: string,
  { width = 1280, height = 800, colorScheme = 'light' }: Look = {},
): Promise<Visitor> {
  const context = await browser.newContext({ viewport: { width, height }, colorScheme })
  const page = await context.newPage()
  const faults: string[] = []
  page.on('pageerror', (error) => faults.push(error.message))
  page.on('console', (message) => {
    if (message.type() === 'error') faults.push(message.text())
  })
  page.on('dialog', (dialog) => faults.push(`a dialog says ${dialog.message()}`))
  page.on('request', (request) => {
    const { origin, protocol } = new URL(request.url())
    if (protocol !== 'data:' && origin !== new URL(url).origin) faults.push(request.url())
  })
  await page.goto(url)
  return { page, faults }
}
