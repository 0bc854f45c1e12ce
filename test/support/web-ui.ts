/** A `jackdaw ui` process with a fixed token, and a tab that outlives its restarts. */
import type { Browser, Page } from 'playwright-core'
import type { Session } from '../e2e/session.ts'
import { visit } from './browser.ts'
import { freePorts } from './ports.ts'
import { end, type Running } from './processes.ts'
import { hangTimeoutMs } from './until.ts'

const token = 'a-token-for-tests'

export async function startWebUi(session: Session, browser: Browser, firstOptions = '') {
  const [port] = await freePorts(1)
  const origin = `http://127.0.0.1:${port}`
  let server: Running
  async function start(options: string): Promise<void> {
    server = session.start(
      `JACKDAW_UI_TOKEN=${token} exec jackdaw ui --no-open --port ${port} ${options}`,
      { timeoutMs: 20 * 60_000 },
    )
    await server.outputs((output) => output.includes('token='), hangTimeoutMs)
  }
  await start(firstOptions)
  const { page, faults } = await visit(browser, `${origin}/?token=${token}`)
  page.setDefaultTimeout(hangTimeoutMs)
  return {
    page,
    faults,
    open: (path: string) => page.goto(`${origin}${path}`),
    button: (name: string | RegExp) => page.getByRole('button', { name, exact: true }),
    async restart(options = '') {
      await end(server, 'SIGINT')
      await start(options)
    },
    /** Calls the server as a script does, with only the token. Returns the answer's lines. */
    async post(name: string, input: unknown): Promise<string> {
      const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` }
      const request = { method: 'POST', headers, body: JSON.stringify(input) }
      return (await fetch(`${origin}/call/${name}`, request)).text()
    },
    async end() {
      await page.context().close()
      await end(server, 'SIGINT')
    },
  }
}

export type WebUi = Awaited<ReturnType<typeof startWebUi>>

/**
 * Runs `change` after `confirm` has sent the call, but before the server gets it, so that the page
 * has no chance to notice. Returns the server's answer.
 */
export async function interpose(
  page: Page,
  name: string,
  { confirm, change }: { confirm: () => Promise<unknown>; change: () => Promise<unknown> },
): Promise<string> {
  let answer = (_: Promise<string>) => {}
  const answered = new Promise<string>((resolve) => (answer = resolve))
  await page.route(
    `**/${name}`,
    (route) =>
      answer(
        (async () => {
          await change()
          const response = await route.fetch({ timeout: hangTimeoutMs })
          await route.fulfill({ response })
          return response.text()
        })(),
      ),
    { times: 1 },
  )
  await confirm()
  return answered
}
