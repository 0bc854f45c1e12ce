// @module-tag slow-file
/** Where the web UI's forms put a key that librdkafka has placed. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasBrowser, missingBrowser, startBrowser } from '../../support/browser.ts'
import { which } from '../../support/project.ts'
import { interpose, startWebUi, type WebUi } from '../../support/web-ui.ts'
import { newSession, type Session } from '../session.ts'

// Of 12 partitions, the key u4 has 6 in Java and 5 in librdkafka.
describe.skipIf(!hasBrowser || which('kcat') === null)(
  `keys of kcat in a browser${missingBrowser}`,
  { timeout: 120_000 },
  () => {
    let session: Session
    let browser: Browser
    let address: string
    let page: Page
    let ui: WebUi

    beforeAll(async () => {
      session = newSession()
      await run('jackdaw start')
      address = (await session.status()).brokers[0]!.address
      browser = await startBrowser()
      ui = await startWebUi(session, browser)
      page = ui.page
    })
    afterAll(async () => {
      await ui?.end()
      await browser?.close()
      await session?.end()
    })

    async function run(line: string): Promise<string> {
      const { code, stdout, stderr } = await session.sh(line)
      expect(code, stderr).toBe(0)
      return stdout
    }
    const create = (topic: string) =>
      run(`jackdaw topics create ${topic} -p 12 -c cleanup.policy=compact`)
    const kcat = (topic: string, line: string) =>
      run(`echo ${line} | kcat -b ${address} -P -t ${topic} -K: -Z`)
    /** The partition and the value's size of each record. */
    const list = async (topic: string) =>
      (await run(`jackdaw consume ${topic} -e -q -f '%p:%S '`)).trim().split(' ').sort().join(' ')
    const dialog = () => page.getByRole('dialog')
    const box = (name: string) => dialog().getByRole('textbox', { name, exact: true })
    const partition = () => dialog().getByLabel('Partition')
    const boxes = (topic: string) => page.getByLabel(`Records in ${topic}`).getByRole('checkbox')

    async function openCopy(topic: string, place: string): Promise<void> {
      await ui.open(`/topics/${topic}?open=${place}`)
      await page.getByRole('button', { name: 'Produce a copy' }).click()
    }

    async function openProduce(topic: string): Promise<void> {
      await ui.open(`/topics/${topic}`)
      await page.getByRole('button', { name: 'Produce', exact: true }).click()
      await box('Key').fill('u4')
    }

    async function openResend(topic: string, target: string): Promise<void> {
      await ui.open(`/topics/${topic}`)
      await boxes(topic).check()
      await page.getByRole('button', { name: 'Resend 1 record' }).click()
      await dialog().getByLabel('Target topic').fill(target)
    }

    const click = (name: string) => dialog().getByRole('button', { name }).click()

    test("a copy of kcat's key stays with it", async () => {
      await create('kept')
      await kcat('kept', 'u4:old')
      await openCopy('kept', '5-0')
      await click('Produce')
      await dialog().getByText('Produced to partition 5 at offset 1.').waitFor()
    })

    test("a copy's form shows its partition until the key or the topic is edited", async () => {
      await create('copied')
      await kcat('copied', 'u4:old')
      await openCopy('copied', '5-0')
      await dialog().getByText('in partition 5, but the partitioner would choose 6').waitFor()
      for (const [field, text, expected] of [
        [box('Value'), 'new', '5'],
        [box('Key'), 'u5', ''],
        [box('Key'), 'u4', '5'],
        [dialog().getByLabel('Topic'), 'other', ''],
        [partition(), '2', '2'],
        [dialog().getByLabel('Topic'), 'copied', '2'],
        [box('Key'), 'u5', '2'],
      ] as const) {
        await field.fill(text)
        expect(await partition().inputValue(), text).toBe(expected)
      }
      await click('Produce')
      await dialog().getByText('Produced to partition 2 at offset 0.').waitFor()
      // The list is read again behind the dialog, which stays open.
      await page.getByLabel('Select offset 0').nth(1).waitFor({ state: 'attached' })
      expect(await dialog().isVisible()).toBe(true)
    })

    test('a tombstone from the form reaches its key, or says where a value stays', async () => {
      await create('deleted')
      await kcat('deleted', 'u4:old')
      await openProduce('deleted')
      await dialog().getByLabel('no value (a tombstone)').check()
      await click('Produce')
      await dialog().getByText('Produced to partition 5 at offset 1.').waitFor()
      await run('for p in 1 2; do jackdaw produce deleted v -k u4 -p $p; done')
      await click('Produce another')
      await dialog().getByText('its key keeps a value in partitions 1 and 2').waitFor()
      expect(await list('deleted')).toBe('1:1 2:1 5:-1 5:3 6:-1')
    })

    test('Resend to the same topic keeps the partition, and the list shows the copy', async () => {
      await create('resent')
      await kcat('resent', 'u4:')
      await openResend('resent', 'resent')
      await dialog().getByText('partition 5, although the partitioner would choose 6').waitFor()
      await click('Send')
      await dialog().getByText('1 record sent to resent').waitFor()
      expect(await list('resent')).toBe('5:-1 5:-1')
      await page.getByLabel('Select offset 1').waitFor({ state: 'attached' })
    })

    test('a tombstone that is resent to another topic reaches its key there', async () => {
      await run('jackdaw produce deletions -k u4 --no-value')
      await create('target')
      await kcat('target', 'u4:old')
      await openResend('deletions', 'target')
      await click('Send')
      await dialog().getByText('1 record sent to target').waitFor()
      expect(await list('target')).toBe('5:-1 5:3')
    })

    test("several tombstones reach their keys, from the page or a share group's archive", async () => {
      await run('for key in u1 u4; do jackdaw produce several -k $key --no-value -p 0; done')
      await create('keyed')
      for (const key of ['u1', 'u4']) await kcat('keyed', `${key}:old`)
      const places = (await list('keyed')).split(' ')
      await ui.open('/topics/several')
      for (const index of [0, 1]) await boxes('several').nth(index).check()
      await page.getByRole('button', { name: /^Resend/ }).click()
      await dialog().getByLabel('Target topic').fill('keyed')
      await click('Send')
      await dialog().getByText('2 records sent to keyed').waitFor()
      const tombstones = places.map((place) => place.replace(':3', ':-1'))
      expect(await list('keyed')).toBe([...places, ...tombstones].sort().join(' '))

      await run(`share-groups --reset-offsets --group work --topic several --to-earliest --execute &&
        console-share-consumer --topic several --group work --reject --max-messages 2 &&
        jackdaw share-groups archived work --send-to keyed`)
      expect(await list('keyed')).toBe([...places, ...tombstones, ...tombstones].sort().join(' '))
    })

    test('both forms refuse a target that has been recreated', async () => {
      const recreate = () => run('jackdaw topics delete anew && jackdaw topics create anew')
      await run('jackdaw topics create anew && jackdaw produce source v')
      await openProduce('anew')
      await interpose(page, 'produce', { confirm: () => click('Produce'), change: recreate })
      // If the page has noticed the gap, a notice replaces the dialog.
      await page.getByText('anew was deleted and recreated').first().waitFor()
      await openResend('source', 'anew')
      await dialog().locator('option[value=anew]').waitFor({ state: 'attached' })
      await interpose(page, 'resend', { confirm: () => click('Send'), change: recreate })
      await dialog().getByText('anew was deleted and recreated').waitFor()
      expect(await run('get-offsets --topic anew')).toBe('anew:0:0\n')
    })

    test("the form uses the connection's partitioner", async () => {
      await create('configured')
      writeFileSync(join(session.folder, 'kcat.properties'), 'partitioner=consistent_random\n')
      await ui.restart('--command-config kcat.properties')
      await openProduce('configured')
      await click('Produce')
      await dialog().getByText('Produced to partition 5 at offset 0.').waitFor()
    })
  },
)
