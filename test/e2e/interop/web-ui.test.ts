// @module-tag slow-file
/** The web UI changes a real Apache Kafka through a profile. */
import { onTestFinished, test } from 'vitest'
import { startApacheKafka } from '../../support/apache-cluster.ts'
import { apacheClasspath } from '../../support/apache-tools.ts'
import { hasBrowser, startBrowser } from '../../support/browser.ts'
import { interpose, startWebUi } from '../../support/web-ui.ts'
import { newSession } from '../session.ts'

test.skipIf(!hasBrowser || apacheClasspath() === null)(
  'a user unlocks Apache Kafka, and creates, fills, resets and deletes there (needs Java and Chromium)',
  async () => {
    const session = newSession()
    onTestFinished(() => session.end())
    const apache = await startApacheKafka()
    onTestFinished(() => apache.stop())
    const browser = await startBrowser()
    onTestFinished(() => browser.close())
    await session.sh(`jackdaw clusters add real ${apache.bootstrap}`)
    const ui = await startWebUi(session, browser, '--cluster real')
    onTestFinished(ui.end)
    const { page, button } = ui
    const dialog = page.getByRole('dialog')
    const at = (line: string) => `jackdaw ${line} --cluster real`
    const reads = (line: string, wanted: RegExp) =>
      session.until(at(line), (out) => wanted.test(out))
    const records = 'consume orders --to end --output plain'
    const offset = 'consumer-groups --describe --group billing'

    await ui.open('/topics')
    await button('Unlock').click()
    await button('Create a topic').click()
    await dialog.getByText(`real (${apache.bootstrap})`).waitFor()
    await dialog.getByLabel('Name').fill('orders')
    await dialog.getByLabel('Partitions').fill('1')
    await button('Create').click()

    await button('Produce').click()
    await dialog.getByRole('textbox', { name: 'Value' }).fill('one')
    await dialog.getByRole('button', { name: 'Produce', exact: true }).click()
    await dialog.getByText('at offset 0').waitFor()
    await button('Produce another').click()
    await dialog.getByText('at offset 1').waitFor()
    await reads(records, /^one\none\n$/)

    await session.sh(at('consume orders --group billing --from-beginning --max-messages 2'))
    await reads(offset, /orders +0 +2 +2 +0/)
    await ui.open('/groups/billing')
    await button('Reset offsets …').click()
    await dialog.getByText(/billing would replay .*2 records/).waitFor()
    await button('Reset').click()
    await reads(offset, /orders +0 +0 +2 +2/)
    await button('Delete …').click()
    await button('Delete group').click()
    await reads('consumer-groups --list --json', /^\[\]\n$/)

    await ui.open('/topics/orders')
    await button('Delete …').click()
    await dialog.getByRole('combobox').selectOption('records')
    await button(/^Delete.* 2 records$/).click()
    await dialog.waitFor({ state: 'detached' })
    await reads('get-offsets --topic orders --time earliest', /^orders:0:2\n$/)

    await button('Delete …').click()
    await interpose(page, 'removeTopic', {
      confirm: () => button('Delete topic').click(),
      async change() {
        await session.sh(at('topics delete orders'))
        await session.until(`${at('topics create orders -p 1')} && echo done`, (out) =>
          out.includes('done'),
        )
        await session.sh(at('produce orders namesake'))
      },
    })
    await reads(records, /^namesake\n$/)

    // A new server has never seen the old topic.
    await ui.restart('--cluster real')
    await page.reload()
    await button('Unlock').click()
    await page.getByRole('gridcell', { name: 'namesake' }).waitFor()
    await button('Delete …').click()
    await button('Delete topic').click()
    await page.waitForURL('**/topics')
    await reads('topics --list', /^__consumer_offsets\n$/)
  },
)
