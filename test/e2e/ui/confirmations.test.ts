/** The cluster changes between a dialog's preview and its confirmation. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { joinGroup } from '../../../src/protocol/apis/join-group.ts'
import { leaveGroup } from '../../../src/protocol/apis/leave-group.ts'
import { joinRejecting, startRejecting } from '../../support/archived-records.ts'
import { hasBrowser, missingBrowser, startBrowser } from '../../support/browser.ts'
import { connect } from '../../support/one-broker.ts'
import { hangTimeoutMs, until } from '../../support/until.ts'
import { interpose, startWebUi, type WebUi } from '../../support/web-ui.ts'
import { newSession, type Session } from '../session.ts'

const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'

let session: Session
let browser: Browser
let ui: WebUi
let page: Page

async function run(line: string): Promise<string> {
  const said = await session.sh(line)
  expect(said, `${line}: ${said.stderr}`).toMatchObject({ code: 0 })
  return said.stdout
}

const fill = (topic: string, count: number, more = '') =>
  run(`seq ${count} | jackdaw produce ${topic} --input plain ${more}`)
const recreate = async (topic: string, count: number) => {
  await run(`jackdaw topics delete ${topic}`)
  await fill(topic, count)
}
const countRecords = async (topic: string) =>
  Number(await run(`jackdaw consume ${topic} --to end --output plain | wc -l`))
const exists = async (topic: string) => (await run('topics --list')).split('\n').includes(topic)
const commit = (group: string, topic: string, offset: number) =>
  run(
    `consumer-groups --reset-offsets --group ${group} --topic ${topic} --to-offset ${offset} --execute`,
  )
const readLag = async (group: string) =>
  (
    await session.sh(
      `consumer-groups --describe --group ${group} | awk '$1=="${group}" { print $6 }'`,
    )
  ).stdout

const button = (name: string | RegExp) => ui.button(name)
const dialog = () => page.getByRole('dialog')
const click = (name: string | RegExp) => () => dialog().getByRole('button', { name }).click()
const shows = (text: string | RegExp) => page.getByText(text).first().waitFor()

async function openDeletion(topic: string, choice?: string): Promise<void> {
  await ui.open(`/topics/${topic}`)
  await button('Delete …').click()
  if (choice !== undefined) await dialog().getByRole('combobox').selectOption(choice)
}

describe.skipIf(!hasBrowser)(`confirmations in the web UI${missingBrowser}`, () => {
  beforeAll(async () => {
    session = newSession()
    await run(`jackdaw start --override ${authorizer} --override allow.everyone.if.no.acl.found=true \
      --override num.partitions=1`)
    browser = await startBrowser()
    ui = await startWebUi(session, browser)
    page = ui.page
  })
  afterAll(async () => {
    await ui?.end()
    await browser?.close()
    await session?.end()
  })

  describe('a topic is recreated', () => {
    test.each([
      { call: 'removeTopic', choice: 'topic', action: 'Delete topic' },
      { call: 'removeRecords', choice: 'records', action: /Delete.* 10 records/ },
    ])('$call spares the namesake, and the user sees why', async ({ call, choice, action }) => {
      await fill(call, 10)
      await openDeletion(call, choice)
      await interpose(page, call, { confirm: click(action), change: () => recreate(call, 30) })
      expect(await countRecords(call)).toBe(30)
      await shows(`Topic ${call} was deleted and recreated meanwhile, so nothing was changed`)
    })

    test('the namesake gets no partitions', async () => {
      await fill('grown', 1)
      await ui.open('/topics/grown/partitions')
      await button('Add partitions …').click()
      const confirm = click('Add 1 partition')
      await interpose(page, 'addPartitions', { confirm, change: () => recreate('grown', 1) })
      expect(await run('topics --describe --topic grown')).toContain('PartitionCount: 1')
    })

    test('the namesake keeps its retention', { tags: 'slow' }, async () => {
      await fill('kept', 1)
      await ui.open('/topics/kept/settings')
      await button('Change retention.ms').click()
      await dialog().getByRole('textbox').fill('1000')
      const change = () => recreate('kept', 1)
      await interpose(page, 'changeSetting', { confirm: click('Change'), change })
      expect(await run('topics --describe --topic kept')).not.toContain('retention.ms')
    })

    test('a reset commits nothing in the namesake, although the offsets are the same', async () => {
      await fill('moved', 10)
      await commit('mover', 'moved', 2)
      await ui.open('/groups/mover')
      await button('Reset offsets …').click()
      await dialog().getByLabel('Reset to').selectOption('latest')
      await dialog().getByRole('gridcell', { name: '10', exact: true }).waitFor()
      const change = () => recreate('moved', 30).then(() => commit('mover', 'moved', 2))
      await interpose(page, 'reset', { confirm: click('Reset'), change })
      expect(await readLag('mover')).toBe('28\n')
    })

    test('a dialog ends with its topic, and does not come back with the namesake', {
      tags: 'slow',
    }, async () => {
      await fill('gone', 10)
      await openDeletion('gone', 'records')
      await run('jackdaw topics delete gone')
      await shows('Topic not found.')
      await fill('gone', 30)
      await page.getByRole('gridcell', { name: '30', exact: true }).first().waitFor()
      expect(await dialog().count()).toBe(0)
      await shows('Delete from gone: nothing was changed')
    })
  })

  describe('a rollback gives the shown offsets to new records', () => {
    async function prepare(name: string) {
      await fill(name, 5)
      await commit(name, name, 2)
      await run('jackdaw checkpoint')
      await fill(name, 5)
      return () => run('jackdaw rollback').then(() => fill(name, 20))
    }

    test('they are not deleted', { tags: 'slow' }, async () => {
      const change = await prepare('rewound')
      await openDeletion('rewound', 'records')
      await interpose(page, 'removeRecords', { confirm: click(/Delete.* 10 records/), change })
      expect(await countRecords('rewound')).toBe(25)
      await shows('rewound-0 was rolled back or truncated meanwhile')
    })

    test('they are not resent', { tags: 'slow' }, async () => {
      await run('jackdaw topics create copies')
      const change = await prepare('originals')
      await ui.open('/topics/originals')
      await page.getByLabel('Select offset 9').check()
      await page.getByRole('button', { name: 'Resend 1 record' }).click()
      await dialog().getByLabel('Target topic').fill('copies')
      await interpose(page, 'resend', { confirm: click('Send'), change })
      expect(await countRecords('copies')).toBe(0)
      await shows('originals-0 was rolled back or truncated meanwhile')
    })

    test('they are not skipped', async () => {
      const change = await prepare('unread')
      await ui.open('/groups/unread')
      await button('Reset offsets …').click()
      await dialog().getByLabel('Reset to').selectOption('latest')
      await dialog().getByRole('gridcell', { name: '10', exact: true }).waitFor()
      await interpose(page, 'reset', { confirm: click('Reset'), change })
      expect(await readLag('unread')).toBe('23\n')
    })
  })

  test("a group that doesn't consume, such as Kafka Connect's, is deleted", {
    tags: 'slow',
  }, async () => {
    // The first commit creates the topic of the coordinators.
    await fill('first', 1)
    await commit('first', 'first', 0)
    const worker = await connect((await session.status()).brokers[0]!.address!)
    onTestFinished(() => worker.close())
    const groupId = 'workers'
    const protocols = [{ name: 'sessioned', metadata: Buffer.of(0) }]
    const request = { groupId, protocolType: 'connect', protocols, sessionTimeoutMs: 60_000 }
    const ask = (memberId: string) =>
      worker.call(joinGroup, { ...request, rebalanceTimeoutMs: 60_000, memberId })
    const { memberId } = await ask((await ask('')).memberId)
    await worker.call(leaveGroup, { groupId, members: [{ memberId }] })
    await ui.open(`/groups/${groupId}`)
    await button('Delete …').click()
    await click('Delete group')()
    await page.waitForURL('**/groups')
    expect(await run('groups --list')).not.toContain(groupId)
  })

  test('a busy topic is emptied up to the preview, reset and deleted', async () => {
    await fill('busy', 10)
    await commit('behind', 'busy', 0)
    await openDeletion('busy', 'records')
    const change = () => fill('busy', 5)
    await interpose(page, 'removeRecords', { confirm: click(/Delete.* 10 records/), change })
    expect(await countRecords('busy')).toBe(5)

    await ui.open('/groups/behind')
    await button('Reset offsets …').click()
    await dialog().getByLabel('Reset to').selectOption('latest')
    await dialog().getByRole('gridcell', { name: '15', exact: true }).waitFor()
    await interpose(page, 'reset', { confirm: click('Reset'), change })
    expect(await readLag('behind')).toBe('5\n')

    await openDeletion('busy')
    await interpose(page, 'removeTopic', { confirm: click('Delete topic'), change })
    expect(await exists('busy')).toBe(false)
    await page.waitForURL('**/topics')
  })

  test('a reset succeeds after a deletion up to its offset', async () => {
    await fill('trimmed', 10)
    await commit('trimmer', 'trimmed', 2)
    await ui.open('/groups/trimmer')
    await button('Reset offsets …').click()
    await dialog().getByLabel('Reset to').selectOption('latest')
    await dialog().getByRole('gridcell', { name: '10', exact: true }).waitFor()
    const change = () => run('jackdaw delete-records --topic trimmed --yes')
    expect(await interpose(page, 'reset', { confirm: click('Reset'), change })).toBe('')
  })

  test('a script with the token deletes a topic by its name alone', async () => {
    await fill('scripted', 3)
    const preview = await ui.post('previewRecords', { topic: 'scripted', olderThan: null })
    const { topic, partitions } = JSON.parse(preview).value
    expect(await ui.post('removeRecords', { topic, partitions })).toBe('')
    expect(await countRecords('scripted')).toBe(0)
    expect(await ui.post('removeTopic', { topic })).toBe('')
    expect(await exists('scripted')).toBe(false)
  })

  test('a group that has been used since the question is not deleted', {
    tags: 'slow',
  }, async () => {
    await fill('used', 10)
    await commit('user', 'used', 2)
    await ui.open('/groups/user')
    await button('Delete …').click()
    const change = () => commit('user', 'used', 7)
    await interpose(page, 'removeGroup', { confirm: click('Delete group'), change })
    expect(await readLag('user')).toBe('3\n')
    await shows('has committed other offsets meanwhile')
  })

  test("adding a user doesn't replace the password of one that was added meanwhile", {
    tags: 'slow',
  }, async () => {
    await ui.open('/access')
    await button('Add a user …').click()
    await dialog().getByLabel('Name').fill('racer')
    const change = () => run('jackdaw user add racer --password first-password')
    await interpose(page, 'addUser', { confirm: click('Add user'), change })
    expect(await run('cat home/security/users.json')).toContain('first-password')
  })

  test("removing an ACL doesn't claim to have removed one that was gone", {
    tags: 'slow',
  }, async () => {
    const acl = '--allow-principal User:gone --operation Read --topic unprotected'
    await run(`acls --add ${acl}`)
    await ui.open('/access')
    await page.getByRole('row').filter({ hasText: 'unprotected' }).getByRole('button').click()
    const change = () => run(`acls --remove --force ${acl}`)
    await interpose(page, 'removeRule', { confirm: click('Remove ACL'), change })
    await shows('This ACL has already been removed')
  })

  test('removing an ACL succeeds although its first response is lost', {
    tags: 'slow',
  }, async () => {
    await run('acls --add --allow-principal User:lost --operation Read --topic unanswered')
    await ui.open('/access')
    await page.getByRole('row').filter({ hasText: 'unanswered' }).getByRole('button').click()
    const change = () => run('jackdaw fail DeleteAcls --drop-response')
    expect(await interpose(page, 'removeRule', { confirm: click('Remove ACL'), change })).toBe('')
    expect(await run('acls --list')).not.toContain('User:lost')
  })

  describe('archived records', { tags: 'slow' }, () => {
    async function archive(name: string, count: number, options = {}) {
      const group = await startRejecting(session, name)
      onTestFinished(group.close)
      await group.reject(count, options)
      await ui.open(`/groups/${name}`)
      return group
    }

    test('"Forget all" leaves those that were archived after the question', async () => {
      const group = await archive('forgetful', 8)
      await button('Forget all …').click()
      await shows('Forget 8 records')
      await interpose(page, 'forgetGivenUp', {
        confirm: click('Forget'),
        change: () => group.reject(25),
      })
      expect(await group.countArchived()).toBe(25)
    })

    test('"Send all" sends only those that it has counted', async () => {
      const group = await archive('sending', 3)
      await run('jackdaw topics create letters')
      await button('Send all to a topic …').click()
      await shows('Send 3 records')
      await page.getByLabel('Target topic').fill('letters')
      await interpose(page, 'sendGivenUp', {
        confirm: click('Send'),
        change: () => group.reject(20),
      })
      expect([await countRecords('letters'), await group.countArchived()]).toEqual([3, 20])
    })

    test('"Send all" sends nothing to a target that was recreated', async () => {
      await fill('namesake', 1)
      const group = await archive('misdirected', 3)
      await button('Send all to a topic …').click()
      await page.getByLabel('Target topic').fill('namesake')
      const change = () => recreate('namesake', 1)
      await interpose(page, 'sendGivenUp', { confirm: click('Send'), change })
      expect([await countRecords('namesake'), await group.countArchived()]).toEqual([1, 3])
    })

    test('"Forget all" leaves those that got the same offsets after a rollback', async () => {
      const before = await startRejecting(session, 'relived')
      onTestFinished(before.close)
      await run('jackdaw checkpoint')
      await before.reject(3)
      await ui.open('/groups/relived')
      await button('Forget all …').click()
      await shows('Forget 3 records')
      const change = async () => {
        await run('jackdaw rollback')
        const after = await joinRejecting(session, 'relived', 'successor')
        onTestFinished(after.close)
        await after.reject(5)
      }
      await interpose(page, 'forgetGivenUp', { confirm: click('Forget'), change })
      expect(await before.countArchived()).toBe(5)
    })

    test("a tick doesn't pass to the record that gets its offset after a rollback", async () => {
      const before = await startRejecting(session, 'unticked')
      onTestFinished(before.close)
      await run('jackdaw checkpoint')
      await before.reject(2)
      await ui.open('/groups/unticked')
      const tick = page.getByLabel('Select offset 1')
      await tick.check()
      await run('jackdaw rollback')
      await tick.waitFor({ state: 'detached' })
      const after = await joinRejecting(session, 'unticked', 'successor')
      onTestFinished(after.close)
      await after.reject(3)
      expect(await tick.isChecked()).toBe(false)
    })

    test('"all" covers more ranges and rows than the page holds', async () => {
      const group = await archive('plenty', 1100, { isSparse: true })
      await button('Forget all …').click()
      await shows('Forget 1,100 records')
      await click('Forget')()
      await dialog().waitFor({ state: 'detached' })
      expect(await group.countArchived()).toBe(0)
    })

    test('ticked rows are sent once, although the request is repeated', async () => {
      const group = await archive('ticked', 4)
      await run('jackdaw topics create picked')
      await page.getByLabel('Select offset 1').check()
      await page.getByLabel('Select offset 2').check()
      await button('Send 2 to a topic …').click()
      await page.getByLabel('Target topic').fill('picked')
      const request = page.waitForRequest('**/sendGivenUp')
      await click('Send')()
      await shows('Sent 2 records to picked.')
      // "Send the rest" sends this same request.
      await ui.post('sendGivenUp', (await request).postDataJSON())
      expect([await countRecords('picked'), await group.countArchived()]).toEqual([2, 2])
    })
  })

  describe('a request that is still running', { tags: 'slow' }, () => {
    async function hold(api: string): Promise<() => Promise<unknown>> {
      await run(`jackdaw fail ${api} --hold`)
      const release = () => session.sh('jackdaw fail --end')
      onTestFinished(async () => void (await release()))
      return release
    }

    test('its dialog offers no Cancel, and a notice reports it without navigating', async () => {
      await fill('slow', 1)
      await openDeletion('slow')
      const release = await hold('DeleteTopics')
      await click('Delete topic')()
      await dialog().getByText("can't be cancelled").waitFor()
      expect(await button('Cancel').count()).toBe(0)
      await button('Close').click()
      await page
        .getByRole('link', { name: /^Groups/ })
        .first()
        .click()
      await shows('Delete from slow: the request was sent, and is still running.')
      await release()
      await shows('Deleted topic slow.')
      expect(await exists('slow')).toBe(false)
      expect(new URL(page.url()).pathname).toBe('/groups')
    })

    test('a refusal that arrives after Escape is shown', async () => {
      await ui.open('/topics')
      await button('Create a topic').click()
      await dialog().getByLabel('Name').fill('contested')
      await interpose(page, 'createTopic', {
        confirm: click('Create'),
        async change() {
          await page.keyboard.press('Escape')
          await run('jackdaw topics create contested -p 7')
        },
      })
      await page.getByRole('alert').getByText('already exists').waitFor()
      expect(await run('topics --describe --topic contested')).toContain('PartitionCount: 7')
    })

    test('a user leaves the dialog while the cluster hangs', async () => {
      await fill('hanging', 1)
      await openDeletion('hanging')
      await hold('DeleteTopics')
      await click('Delete topic')()
      await page.keyboard.press('Escape')
      await dialog().waitFor({ state: 'detached' })
      await page.getByRole('link', { name: 'Schemas' }).first().click()
      await page.getByRole('heading', { name: 'Schemas' }).waitFor()
    })
  })

  test('Cancel before the click sends nothing, and an error keeps the input', async () => {
    await fill('spared', 1)
    await openDeletion('spared')
    await button('Cancel').click()
    await page
      .getByRole('link', { name: /^Topics/ })
      .first()
      .click()
    await button('Create a topic').click()
    await dialog().getByLabel('Name').fill('spared')
    await click('Create')()
    await dialog().getByText('already exists').waitFor()
    expect(await dialog().getByLabel('Name').inputValue()).toBe('spared')
    expect(await countRecords('spared')).toBe(1)
  })

  describe('previews', () => {
    test("a reset of more partitions than rows states its total, which is the group's lag", async () => {
      await run('jackdaw topics create wide -p 24')
      await run('seq 48 | sed "s/.*/&:x/" | jackdaw produce wide -K:')
      await commit('broad', 'wide', 1000)
      await ui.open('/groups/broad')
      await button('Reset offsets …').click()
      await dialog().getByText('In 24 partitions, broad would replay 48 records.').waitFor()
      const change = () => fill('wide', 2)
      await interpose(page, 'reset', { confirm: click('Reset'), change })
      const lags = (await readLag('broad')).trim().split('\n').map(Number)
      expect(lags.reduce((sum, lag) => sum + lag)).toBe(50)
    })

    test('a compacted topic is refused in the preview', async () => {
      await run('jackdaw topics create table --config cleanup.policy=compact')
      await run('jackdaw produce table 1 -k a')
      await openDeletion('table', 'records')
      await dialog().getByText('is compacted').waitFor()
      expect(await button('Delete records').isDisabled()).toBe(true)
    })

    test('"Older than" says where deletion stops', async () => {
      await fill('aged', 1)
      await openDeletion('aged', 'old')
      await dialog().getByText('deletion stops at the first newer record').waitFor()
    })

    test('an empty number is not sent', async () => {
      await ui.open('/topics')
      await button('Create a topic').click()
      await dialog().getByLabel('Partitions').fill('')
      expect(await dialog().locator('input:invalid').count()).toBe(1)
    })

    test('an ACL names an existing user with a colon, and warns about a host name', {
      tags: 'slow',
    }, async () => {
      await run('jackdaw user add team:ci')
      await ui.open('/access')
      await page.getByRole('gridcell', { name: 'team:ci' }).waitFor()
      await button('Add ACLs …').click()
      await dialog().getByLabel('User').fill('team:ci')
      await dialog()
        .getByLabel(/^Topic/)
        .fill('guarded')
      await dialog().getByLabel('Only from this IP address').fill('localhost')
      await dialog().getByText("host names aren't resolved").waitFor()
      await click('Add 3 ACLs')()
      await session.until('acls --list', (text) => text.includes('principal=User:team:ci'))
      const added = await session.sh(
        'jackdaw acls --add --deny-principal User:a --deny-host localhost --topic guarded',
      )
      expect(added.stderr).toContain("host names aren't resolved")
    })
  })

  test('a deny drops the blank after "User:", and a pattern gets a warning', {
    tags: 'slow',
  }, async () => {
    await ui.open('/access')
    await button('Add ACLs …').click()
    await dialog().getByLabel('Permission').selectOption('deny')
    await dialog()
      .getByRole('combobox', { name: /^Topic/ })
      .fill('blanked')
    await dialog().getByLabel('User', { exact: true }).fill('al*')
    await shows("A user's name is matched exactly")
    await dialog().getByLabel('User', { exact: true }).fill('User: bob')
    await interpose(page, 'addRules', { confirm: click('Add 1 ACL'), change: async () => {} })
    await until(async () => expect(await ui.post('rules', null)).toContain('"User:bob"'))
  })

  test.each([
    ['set', '1000'],
    ['reset', '604800000'],
  ])("somebody else's config is only %s at the second click", async (how, expected) => {
    const topic = `config-${how}`
    const set = (name: string, value: string) => () =>
      ui.post('changeSetting', { topic, name, value })
    const read = async () =>
      JSON.parse(await ui.post('settings', { topic })).value.find(
        ({ name }: { name: string }) => name === 'retention.ms',
      ).value
    await run(`topics --create --topic ${topic} --config retention.ms=5000`)
    await ui.open(`/topics/${topic}/settings`)
    await button('Change retention.ms').click()
    if (how === 'set') await dialog().getByRole('textbox').fill('1000')
    else await dialog().getByLabel('Reset to the broker default').check()
    const confirm = click('Change')
    await interpose(page, 'changeSetting', { confirm, change: set('retention.ms', '-1') })
    expect(await read()).toBe('-1')
    await dialog().getByText('Current value: -1').waitFor()
    expect(await dialog().innerText()).toContain(`Config retention.ms of ${topic} became "-1"`)
    await interpose(page, 'changeSetting', { confirm, change: set('segment.ms', '600000') })
    expect(await read()).toBe(expected)
    const repeated = {
      topic,
      name: 'retention.ms',
      value: how === 'set' ? '1000' : null,
      shownValue: '-1',
    }
    expect(await ui.post('changeSetting', repeated)).not.toContain('error')
  })

  test('Rebalances lists a member that has come and gone between two measurements', {
    tags: 'slow',
  }, async () => {
    await fill('visited', 1)
    await commit('visited', 'visited', 0)
    await ui.open('/groups/visited')
    await shows('No recent events.')
    const worker = await connect((await session.status()).brokers[0]!.address!, 'visitor')
    onTestFinished(() => worker.close())
    const protocols = [{ name: 'range', metadata: Buffer.alloc(10) }]
    const request = {
      groupId: 'visited',
      protocolType: 'consumer',
      protocols,
      sessionTimeoutMs: 60_000,
    }
    const ask = (memberId: string) =>
      worker.call(joinGroup, { ...request, rebalanceTimeoutMs: 60_000, memberId })
    const { memberId } = await ask((await ask('')).memberId)
    await worker.call(leaveGroup, { groupId: 'visited', members: [{ memberId }] })
    await page.getByRole('list', { name: 'Rebalances' }).getByText('visitor left').first().waitFor()
  })

  test("a local group's findings are renewed soon, although the diagnosis has a limit", async () => {
    await fill('renewed', 1)
    await commit('renewed', 'renewed', 0)
    const tab = await page.context().newPage()
    onTestFinished(() => tab.close())
    // The pause for a remote cluster never ends in this tab.
    await tab.addInitScript(`const repeat = setInterval
      window.setInterval = (run, ms) => (ms < 30000 ? repeat(run, ms / 10) : 0)`)
    let count = 0
    await tab.route('**/why', (route) => {
      const cause = {
        text: `Answer ${++count}.`,
        group: 'renewed',
        topic: null,
        evidence: [],
        candidates: [],
        command: '',
      }
      const value = { faults: [], causes: [cause], notes: [], limits: ['Broker 2 is paused.'] }
      return route.fulfill({ body: `${JSON.stringify({ value })}\n` })
    })
    await tab.goto(new URL('/groups/renewed', page.url()).href)
    await tab.getByText(/^Answer (?!1\.)/).waitFor({ timeout: hangTimeoutMs })
  })

  describe('subjects', { tags: 'slow' }, () => {
    const schemaOf = (...fields: string[]) =>
      JSON.stringify({
        type: 'record',
        name: 'R',
        fields: fields.map((name) => ({ name, type: 'int', default: 0 })),
      })
    const register = (subject: string, ...fields: string[]) => {
      writeFileSync(join(session.folder, 'r.avsc'), schemaOf(...fields))
      return run(`jackdaw schemas register r.avsc --subject ${subject}`)
    }
    const listVersions = async (subject: string) =>
      JSON.parse(await ui.post('summaries', { subjects: [subject] })).value[0]?.versions

    test('a deletion is refused if versions were added, until the user confirms those', async () => {
      await register('growing', 'a')
      await ui.open('/schemas/growing')
      await button('Delete …').click()
      await shows('soft-deletes 1 version')
      const change = () => register('growing', 'a', 'b')
      await interpose(page, 'deleteSubject', { confirm: click('Delete'), change })
      expect(await listVersions('growing')).toEqual([1, 2])
      await shows('soft-deletes 2 versions')
      await click('Delete')()
      await until(async () => expect(await listVersions('growing')).toBeUndefined())
    })

    test('a version is not registered after one that it was never checked against', async () => {
      await register('racing', 'a')
      await ui.open('/schemas/racing/new')
      await page.getByText('identical to version 1').waitFor()
      await page.getByLabel('New schema version').fill(schemaOf('a', 'mine'))
      await button('Register …').click()
      const change = () => register('racing', 'a', 'theirs')
      await interpose(page, 'registerSchema', { confirm: click('Register'), change })
      expect(await listVersions('racing')).toEqual([1, 2])
    })

    test("somebody else's level is only replaced at the second click, and a new version is no obstacle", async () => {
      const subject = 'levelled'
      await register(subject, 'a')
      await ui.open(`/schemas/${subject}`)
      await button('Change compatibility …').click()
      await dialog().getByRole('combobox').selectOption('NONE')
      const confirm = click('Change')
      const change = () => ui.post('setCompatibility', { subject, level: 'FULL' })
      expect(await interpose(page, 'setCompatibility', { confirm, change })).toContain(
        'became FULL',
      )
      await dialog().getByText('Current level: FULL').waitFor()
      await interpose(page, 'setCompatibility', {
        confirm,
        change: () => register(subject, 'a', 'b'),
      })
      expect(await ui.post('summaries', { subjects: [subject] })).toContain('"NONE"')
    })

    test('a deleted subject gets no level for its namesake to inherit', async () => {
      const subject = 'inherited'
      await register(subject, 'a')
      await ui.open(`/schemas/${subject}`)
      await button('Change compatibility …').click()
      await dialog().getByRole('combobox').selectOption('NONE')
      const change = () => ui.post('deleteSubject', { subject })
      await interpose(page, 'setCompatibility', { confirm: click('Change'), change })
      await shows(/Subject inherited was deleted meanwhile/)
      await register(subject, 'a')
      expect(await ui.post('summaries', { subjects: [subject] })).toContain('"BACKWARD"')
    })

    test("a new version's preview ignores the order of attributes", async () => {
      const define = (...names: string[]) => {
        const fields = names.map((name) => ({
          name,
          type: 'int',
          default: 0,
          doc: `About the field ${name}`,
        }))
        return JSON.stringify({ type: 'record', name: 'Ordered', fields })
      }
      await ui.post('registerSchema', { subject: 'ordered', type: 'AVRO', text: define('a', 'b') })
      await ui.open('/schemas/ordered/new')
      await shows('identical to version 1')
      await page.getByLabel('New schema version').fill(define('a', 'b', 'c'))
      await shows('can read records of version 1')
      const changes = (await page.locator('.trial section').last().innerText()).split('\n')
      expect(changes.filter((line) => /^[-+]/.test(line))).toEqual([
        expect.stringContaining('field c'),
      ])
    })

    test("a new version's preview skips the number of a deleted one", async () => {
      await register('gapped', 'a')
      await register('gapped', 'a', 'b')
      await run('jackdaw schemas delete gapped 2')
      await ui.open('/schemas/gapped/new')
      await shows('identical to version 1')
      await page.getByLabel('New schema version').fill(schemaOf('a', 'c'))
      await shows('ersion 3 can read records of version 1')
    })

    test('the verdict on a new version follows the compatibility level', async () => {
      await register('loose', 'a')
      await ui.open('/schemas/loose/new')
      await page.getByText('identical to version 1').waitFor()
      await page.getByLabel('New schema version').fill('"string"')
      await page.locator('.verdicts .bad').first().waitFor()
      await button('Change compatibility …').click()
      await dialog().getByRole('combobox').selectOption('NONE')
      await click('Change')()
      await button('Register …').click()
      await click('Register')()
      await until(async () => expect(await listVersions('loose')).toEqual([1, 2]))
    })
  })

  test.each([3, 7])(
    '%d live tabs list each record once, and leave room for a change',
    { tags: 'slow' },
    async (count) => {
      const topic = `tailed-${count}`
      await fill(topic, 1)
      const tabs: Page[] = []
      onTestFinished(async () => void (await Promise.all(tabs.map((tab) => tab.close()))))
      while (tabs.length < count) {
        const tab = await page.context().newPage()
        tabs.push(tab)
        tab.setDefaultTimeout(hangTimeoutMs)
        await tab.goto(new URL(`/topics/${topic}?from=live`, page.url()).href)
        await tab.getByText('Waiting for new records.').waitFor()
      }
      for (const value of ['one', 'two', 'three']) {
        await run(`jackdaw produce ${topic} ${value}`)
        for (const tab of tabs) await tab.getByRole('gridcell', { name: value }).waitFor()
      }
      for (const tab of tabs)
        expect(await tab.getByRole('gridcell', { name: 'no key' }).count()).toBe(3)
      await tabs[0]!.getByRole('button', { name: 'Delete …' }).click()
      await tabs[0]!.getByRole('button', { name: 'Delete topic' }).click()
      await until(async () => expect(await exists(topic)).toBe(false))
    },
  )

  test('an error in one view leaves the navigation usable', async () => {
    await page.route('**/users', (route) => route.fulfill({ body: '{"value":7}\n' }), { times: 1 })
    await ui.open('/access')
    await shows('This view has failed.')
    await page.getByRole('link', { name: /^Topics/ }).click()
    await button('Create a topic').waitFor()
  })

  test('the page works in a browser that blocks local storage', { tags: 'slow' }, async () => {
    await fill('stored', 1)
    const blocked = await startWebUi(session, browser)
    onTestFinished(blocked.end)
    await blocked.page.addInitScript(`Object.defineProperty(window, 'localStorage', {
      get() { throw new DOMException('denied', 'SecurityError') },
    })`)
    await blocked.open('/topics/stored?token=a-token-for-tests')
    await blocked.page.getByRole('gridcell', { name: 'no key' }).waitFor()
    await blocked.button(/^Theme/).click()
    await blocked.button('Theme: light').waitFor()
    expect(blocked.faults).toEqual([])
  })
})
