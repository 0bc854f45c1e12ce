// @module-tag slow-file
/** Two local clusters, each with its own registry and a subject `orders-value` with the ID 1. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { hasBrowser, missingBrowser, startBrowser } from '../../support/browser.ts'
import { interpose, startWebUi, type WebUi } from '../../support/web-ui.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let browser: Browser
const own = { home: '', url: '', address: '' }
const other = { ...own }

async function run(line: string): Promise<string> {
  const said = await session.sh(line)
  expect(said, `${line}: ${said.stderr}`).toMatchObject({ code: 0 })
  return said.stdout
}

const writeFile = (name: string, text: string) => writeFileSync(join(session.folder, name), text)
const listSubjects = ({ url }: { url: string }) => run(`jackdaw schemas --json --registry ${url}`)
const shows = (ui: WebUi, text: string | RegExp) => ui.page.getByText(text).first().waitFor()

async function register(url: string, subject: string, schema: object, references: object[] = []) {
  const response = await fetch(`${url}/subjects/${subject}/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: JSON.stringify(schema), references }),
  })
  expect(response.status, await response.text()).toBe(200)
}

const defineRecord = (name: string, ...fields: object[]) => ({ type: 'record', name, fields })

/** Starts a cluster, and finds its addresses. */
async function start(home: string, options = '') {
  await run(`jackdaw start --home ${home} ${options}`)
  const status = await run(`jackdaw status --json --home ${home}`)
  const { brokers, schemaRegistryUrl: url } = JSON.parse(status)
  return { home, url: url as string, address: brokers[0].address as string }
}

async function startExtra(name: string, options = '') {
  const home = join(session.folder, name)
  onTestFinished(async () => void (await session.sh(`jackdaw stop --home ${home}`)))
  return start(home, options)
}

async function openUi(options = ''): Promise<WebUi> {
  const ui = await startWebUi(session, browser, options)
  onTestFinished(ui.end)
  return ui
}

function setVariable(url: string): void {
  session.env.SCHEMA_REGISTRY_URL = url
  onTestFinished(() => void delete session.env.SCHEMA_REGISTRY_URL)
}

async function askToChange(ui: WebUi, path = '/schemas/orders-value', { isLocked = false } = {}) {
  await ui.open(path)
  if (isLocked) await ui.button('Unlock').click()
  await ui.button('Change compatibility …').click()
  await ui.page.getByLabel('Compatibility level').selectOption('NONE')
  return () => ui.button('Change').click()
}

describe.skipIf(!hasBrowser)(`a tab and its schema registry${missingBrowser}`, () => {
  beforeAll(async () => {
    session = newSession()
    Object.assign(own, await start(session.home))
    Object.assign(other, await start(join(session.folder, 'other')))
    for (const [name, { url, home }] of Object.entries({ own, other })) {
      await register(url, 'orders-value', defineRecord('Order', { name, type: 'int' }))
      await register(url, `only-${name}`, { type: 'string' })
      await run(`jackdaw topics create orders --home ${home}`)
    }
    browser = await startBrowser()
  })
  afterAll(async () => {
    await browser?.close()
    await session?.sh(`jackdaw stop --home ${other.home}`)
    await session?.end()
  })

  describe('another registry takes the place of the shown one', () => {
    test('after a restart with --registry, a deletion is refused', async () => {
      await register(own.url, 'doomed', { type: 'string' })
      await register(other.url, 'doomed', { type: 'string' })
      const ui = await openUi()
      await ui.open('/schemas/doomed')
      await ui.button('Delete …').click()
      const answer = await interpose(ui.page, 'deleteSubject', {
        confirm: () => ui.button('Delete').click(),
        change: () => ui.restart(`--registry ${other.url}`),
      })
      expect(await listSubjects(other)).toContain('doomed')
      expect(answer).toContain('The cluster changed')
      await ui.button('Reload').waitFor()
      await shows(ui, `with the schema registry ${other.url}`)
    })

    test('after a restart with SCHEMA_REGISTRY_URL, Produce is refused', async () => {
      const ui = await openUi(`--registry ${other.url}`)
      await ui.open('/topics/orders')
      await ui.button('Produce').click()
      await ui.page.getByLabel('Encode with').waitFor()
      await ui.page.getByRole('textbox', { name: 'Value' }).fill('{"own":1}')
      const answer = await interpose(ui.page, 'produce', {
        confirm: () => ui.page.getByRole('dialog').getByRole('button', { name: 'Produce' }).click(),
        change() {
          setVariable(own.url)
          return ui.restart()
        },
      })
      expect(answer).toContain('The cluster changed')
      expect(await run('get-offsets --topic orders')).toBe('orders:0:0\n')
    })

    test("after an edit of the profile's registry, the tab doesn't carry on", async () => {
      const save = (url: string) =>
        run(
          `jackdaw clusters add edited ${own.address} --property schema.registry.url=${url} --replace`,
        )
      await save(own.url)
      const ui = await openUi()
      const confirm = await askToChange(ui, '/clusters/edited/schemas/orders-value', {
        isLocked: true,
      })
      const answer = await interpose(ui.page, 'setCompatibility', {
        confirm,
        change: () => save(other.url),
      })
      expect(answer).toContain('The cluster changed')
    })

    test("after an edit of the settings file's registry, a change is refused", async () => {
      const save = async (url: string) =>
        writeFile('client.properties', `schema.registry.url=${url}`)
      await save(own.url)
      const ui = await openUi(
        `--bootstrap-server ${own.address} --command-config client.properties`,
      )
      const confirm = await askToChange(ui, '/schemas/orders-value', { isLocked: true })
      await interpose(ui.page, 'setCompatibility', { confirm, change: () => save(other.url) })
      expect(await listSubjects(other)).not.toContain('NONE')
    })
  })

  test("SCHEMA_REGISTRY_URL doesn't apply to another cluster of the menu", async () => {
    setVariable(own.url)
    const ui = await openUi()
    await ui.open(`/clusters/${encodeURIComponent(other.home)}/schemas`)
    expect(await ui.page.getByRole('link', { name: /^only-/ }).innerText()).toBe('only-other')
  })

  test("another cluster's registry is labelled wherever its subjects appear", async () => {
    setVariable(other.url)
    const ui = await openUi()
    for (const [path, loaded] of [
      ['/schemas', 'only-other'],
      ['/schemas/orders-value', 'Change compatibility'],
      ['/topics/orders/schemas', 'orders-value'],
    ] as const) {
      await ui.open(path)
      await shows(ui, loaded)
      expect(await ui.page.getByRole('main').innerText(), path).toContain("(another cluster's)")
    }
    await ui.button('Produce').click()
    await ui.page.getByLabel(/Encode with.*another cluster's/).waitFor()
  })

  test('a shared registry still takes changes after a restart, and its password stays away', async () => {
    await register(other.url, 'shared', { type: 'string' })
    await run(`jackdaw user add ann --password hunter2 --home ${other.home}`)
    const options = `--registry ${other.url.replace('//', '//ann:hunter2@')}`
    const ui = await openUi(options)
    const confirm = await askToChange(ui, '/schemas/shared')
    expect(await ui.page.content()).not.toMatch(/hunter2|another cluster's/)
    await interpose(ui.page, 'setCompatibility', { confirm, change: () => ui.restart(options) })
    await shows(ui, '1 version · NONE')
    const mismatch = await fetch(new URL('/call/users', ui.page.url()), {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        authorization: 'Bearer a-token-for-tests',
        'jackdaw-cluster': 'location=elsewhere&clusterId=',
      },
      body: 'null',
    }).then((response) => response.text())
    expect(mismatch).toContain('The cluster changed')
    expect(mismatch).not.toContain('hunter2')
  })

  test("a profile's registry can still come from the variable", async () => {
    setVariable(other.url)
    const settings = [
      'config.providers=env',
      'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
      // biome-ignore lint/suspicious/noTemplateCurlyInString: Kafka's syntax for a variable.
      'schema.registry.url=${env:SCHEMA_REGISTRY_URL}',
    ]
    writeFile('variable.properties', settings.join('\n'))
    await run(`jackdaw clusters add variable ${other.address} --command-config variable.properties`)
    const ui = await openUi()
    await ui.open('/clusters/variable/schemas')
    await shows(ui, 'only-other')
  })

  test("a tab still survives its registry's move to another broker", async () => {
    const { home, url } = await startExtra('three', '--brokers 3')
    await register(url, 'orders-value', { type: 'string' })
    const ui = await openUi(`--home ${home}`)
    const confirm = await askToChange(ui)
    // One of them has the registry.
    await run(`export JACKDAW_HOME=${home}
      jackdaw stop 1 && jackdaw start && jackdaw stop 2 && jackdaw start && jackdaw stop 3`)
    await session.until(`JACKDAW_HOME=${home} jackdaw schemas`, (out) =>
      out.includes('orders-value'),
    )
    await confirm()
    await shows(ui, '1 version · NONE')
  })

  test('versions that only differ in their references are not identical', async () => {
    const city = { name: 'city', type: 'string' }
    await register(own.url, 'address', defineRecord('Address', city))
    await register(
      own.url,
      'address',
      defineRecord('Address', city, { name: 'zip', type: 'int', default: 0 }),
    )
    for (const version of [1, 2]) {
      const customer = defineRecord('Customer', { name: 'address', type: 'Address' })
      await register(own.url, 'customer', customer, [
        { name: 'Address', subject: 'address', version },
      ])
    }
    const changes =
      '- reference Address: version 1 of address\n+ reference Address: version 2 of address\n'
    expect(await run('jackdaw schemas compare customer 1 2')).toContain(
      `${changes}version 2 can read`,
    )
    expect(await run('jackdaw schemas compare customer 2 2')).toContain('identical')
    const ui = await openUi()
    await ui.open('/schemas/customer?other=1')
    expect(await ui.page.locator('pre').textContent()).toBe(changes)
  })

  test("subjects that ACLs hide aren't called none", async () => {
    const authorizer =
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
    const { home, url } = await startExtra('guarded', `--override ${authorizer}`)
    const ui = await openUi(`--home ${home}`)
    await ui.open('/schemas')
    await shows(ui, 'No schemas yet.')
    writeFile('text.avsc', '"string"')
    await run(`JACKDAW_HOME=${home} jackdaw schemas register text.avsc --subject orders-value`)
    await ui.restart(`--registry ${url}`)
    await ui.open('/schemas')
    expect(await ui.page.getByText(/^No schemas/).innerText()).toBe(
      'No schemas, or you may not see them.',
    )
    await ui.open('/topics/orders/schemas')
    await shows(ui, 'This topic has no schema, or you may not see it.')
    const { stdout, stderr } = await session.sh(`jackdaw schemas --registry ${url}`)
    expect(stdout + stderr).toContain('no schemas, or you may not see them')
  })

  describe('a stopped cluster', () => {
    async function openStopped(name: string): Promise<{ ui: WebUi; home: string }> {
      const { home, url } = await startExtra(name)
      await register(url, 'kept', { type: 'string' })
      const ui = await openUi(`--home ${home}`)
      await run(`jackdaw stop --home ${home}`)
      await ui.open('/schemas')
      await ui.button('Start the cluster').waitFor()
      return { ui, home }
    }

    test('Schemas loads by itself once the cluster has started', async () => {
      const { ui } = await openStopped('returning')
      await shows(ui, "The schemas couldn't be loaded.")
      await ui.button('Start the cluster').click()
      await ui.page.getByRole('link', { name: 'kept' }).waitFor()
    })

    test("a partly failed start's reason outlasts the banner", async () => {
      const { ui, home } = await openStopped('partial')
      const body = `${JSON.stringify({ error: 'Broker 2 failed to start.' })}\n`
      await ui.page.route('**/startCluster', (route) => route.fulfill({ body }))
      await ui.button('Start the cluster').click()
      await shows(ui, 'Broker 2 failed to start.')
      await run(`jackdaw start --home ${home}`)
      await ui.button('Start the cluster').waitFor({ state: 'detached' })
      expect(await ui.page.getByText('Broker 2 failed to start.').count()).toBe(1)
    })
  })
})
