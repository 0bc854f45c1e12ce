// @module-tag slow-file
/** The Schemas page of a stopped cluster. It tries port 8081, so the test has a network of its own. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { plainWord } from '../../../src/base/shell-word.ts'
import { browserPath, hasBrowser, startBrowser, visit } from '../../support/browser.ts'
import { ComposeNetwork, composeObstacle, type Place } from '../../support/compose-network.ts'
import { runChecked } from '../../support/processes.ts'
import { hangTimeoutMs } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'

/** It lists subjects as Confluent's registry does, and has none of Jackdaw's routes. */
const otherMake = `require('http').createServer(({ url }, response) => {
  const body = url === '/subjects' ? ['theirs'] : { error_code: 404, message: 'Not Found' }
  response.writeHead(body.error_code ?? 200, { 'content-type': 'application/json' })
  response.end(JSON.stringify(body))
}).listen(Number(process.argv[1]), '127.0.0.1', () => console.log('ready'))`

describe.skipIf(!hasBrowser || composeObstacle !== null)(
  'a registry on another port than 8081',
  () => {
    let session: Session
    let network: ComposeNetwork
    let host: Place
    let browser: Browser
    let page: Page

    const enter = (line: string) =>
      host.enter({
        command: 'sh',
        args: ['-ec', line],
        env: { ...session.env, JACKDAW_FIRST_PORT: '' },
      })
    const run = (line: string) => runChecked(enter(line), { timeoutMs: hangTimeoutMs })

    beforeAll(async () => {
      session = newSession()
      network = new ComposeNetwork()
      host = (await network.open([])).host
      await run(`jackdaw start; jackdaw stop
      sed -i s/registry.port=8081/registry.port=8090/ "$JACKDAW_HOME/broker-1.properties"`)
      const ui = network.start(enter('exec jackdaw ui --no-open --port 0'))
      await ui.outputs((output) => output.includes('token='), hangTimeoutMs)
      const { command, args = [] } = host.enter({ command: browserPath!, args: [] })
      const launcher = join(session.folder, 'browser')
      const script = `#!/bin/sh\nexec ${[command, ...args].map(plainWord).join(' ')} "$@"\n`
      writeFileSync(launcher, script, { mode: 0o700 })
      browser = await startBrowser(launcher)
      page = (await visit(browser, /http\S+/.exec(ui.stdout().toString())![0])).page
      page.setDefaultTimeout(hangTimeoutMs)
      await page.getByRole('link', { name: 'Schemas', exact: true }).waitFor()
      await run('jackdaw stop')
    })
    afterAll(async () => {
      await browser?.close()
      await network.close()
      await session.end()
    })

    test('is down with its cluster', async () => {
      await page.getByRole('link', { name: 'Schemas', exact: true }).click()
      await page.getByText("The schemas couldn't be loaded.").waitFor()
      expect(await page.getByRole('main').innerText()).toContain('because the cluster is stopped')
    })

    async function startOtherMake(port: number): Promise<void> {
      const args = ['-e', otherMake, String(port)]
      const server = network.start(host.enter({ command: process.execPath, args }))
      await server.outputs((output) => output.includes('ready'), hangTimeoutMs)
    }

    async function readAgain(): Promise<string> {
      await page.reload()
      await page.getByText(/The schemas couldn't be loaded|theirs/).waitFor()
      return page.getByRole('main').innerText()
    }

    test("isn't replaced by another make's registry on 8081 while its cluster is stopped", async () => {
      await startOtherMake(8081)
      expect(await readAgain()).toContain('because the cluster is stopped')
    })

    test("isn't replaced by it after losing its own port", async () => {
      await startOtherMake(8090)
      await run('jackdaw start')
      expect(await readAgain()).toContain("couldn't get port 8090")
    })

    test('gives way to it after --no-registry', async () => {
      await run('jackdaw stop; jackdaw start --no-registry; jackdaw stop')
      expect(await readAgain()).toContain('theirs')
    })
  },
)
