/** The cluster changes while a prompt of the CLI or of `top` waits for its answer. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { startRejecting } from '../../support/archived-records.ts'
import { runFullScreen } from '../../support/full-screen.ts'
import { hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'

let session: Session

async function run(line: string): Promise<string> {
  const said = await session.sh(line)
  expect(said, `${line}: ${said.stderr}`).toMatchObject({ code: 0 })
  return said.stdout
}

const fill = (topic: string, count: number) =>
  run(`seq ${count} | jackdaw produce ${topic} --input plain`)
const recreate = (topic: string, count: number) =>
  run(`jackdaw topics delete ${topic}`).then(() => fill(topic, count))
const countRecords = async (topic: string) =>
  Number(await run(`jackdaw consume ${topic} --to end --output plain | wc -l`))

/** Answers yes after `change`. Returns the exit code and the screen. */
async function confirmAfter(command: string, change: () => Promise<unknown>) {
  const prompt = runFullScreen(session, command, { columns: 300, rows: 60 })
  await prompt.until('[y/N]')
  await change()
  prompt.type('y\r')
  const { code } = await prompt.finished
  return { code, text: prompt.screen.text }
}

function startTop() {
  const top = runFullScreen(session, 'exec jackdaw top', { columns: 120, rows: 40 })
  onTestFinished(async () => {
    top.type('\u0003')
    await top.finished
  })
  return top
}

describe.skipIf(!hasTerminals)('prompts (needs `script` of util-linux)', () => {
  beforeAll(async () => {
    session = newSession()
    await run(`jackdaw start --no-registry --override ${authorizer} \
      --override allow.everyone.if.no.acl.found=true --override num.partitions=1`)
  })
  afterAll(() => session.end())

  test.each([
    ['tmp-a', "jackdaw topics delete 'tmp-.*'"],
    ['kafka-a', "topics --delete --topic 'kafka-.*'"],
    ['grow-a', "jackdaw topics alter 'grow-.*' --partitions 3"],
    ['emptied', 'delete-records --topic emptied'],
  ])('a recreated %s is spared by %s', async (topic, command) => {
    await fill(topic, 10)
    const { code, text } = await confirmAfter(command, () => recreate(topic, 30))
    expect(await countRecords(topic)).toBe(30)
    expect(await run(`topics --describe --topic ${topic}`)).toContain('PartitionCount: 1')
    expect(text).toContain('recreated meanwhile, so nothing was changed')
    expect(code).toBe(1)
  })

  test('a pattern deletes the busy topics that it listed, and no later match', async () => {
    await fill('old-a', 1)
    const change = () => fill('old-a', 5).then(() => fill('old-b', 1))
    expect(await confirmAfter("jackdaw topics delete 'old-.*'", change)).toMatchObject({ code: 0 })
    expect(await run("topics --list --topic 'old-.*'")).toBe('old-b\n')
  })

  test('delete-records leaves the records that arrive during its question', async () => {
    await fill('arriving', 10)
    const said = await confirmAfter('delete-records --topic arriving', () => fill('arriving', 5))
    expect([said.code, await countRecords('arriving')]).toEqual([0, 5])
  })

  test('delete-records spares the records that reuse its offsets after a rollback', {
    tags: 'slow',
  }, async () => {
    await fill('reused', 5)
    await run('jackdaw checkpoint')
    await fill('reused', 5)
    const change = () => run('jackdaw rollback').then(() => fill('reused', 20))
    const { code, text } = await confirmAfter('delete-records --topic reused', change)
    expect([code, await countRecords('reused')]).toEqual([1, 25])
    expect(text).toContain('reused-0 was rolled back or truncated meanwhile')
  })

  test('delete-records carries on after a restart, which only changes the epoch', {
    tags: 'slow',
  }, async () => {
    await fill('restarted', 10)
    const change = () => run('jackdaw restart').then(() => fill('restarted', 5))
    const { code } = await confirmAfter('delete-records --topic restarted', change)
    expect([code, await countRecords('restarted')]).toEqual([0, 5])
  })

  test('acls --remove leaves an ACL that it did not list', async () => {
    const allow = (user: string) =>
      run(`acls --add --allow-principal User:${user} --operation Read --topic listed`)
    await allow('first')
    await confirmAfter('acls --remove --topic listed', () => allow('second'))
    expect((await run('acls --list --topic listed')).match(/User:\w+/g)).toEqual(['User:second'])
  })

  test("copy writes nothing if its plan's source was recreated", { tags: 'slow' }, async () => {
    const home = join(session.folder, 'target')
    onTestFinished(async () => void (await session.sh(`jackdaw stop --home ${home}`)))
    await run(`jackdaw start --no-registry --home ${home}`)
    const { address } = JSON.parse(await run(`jackdaw status --json --home ${home}`)).brokers[0]
    await run(`jackdaw clusters add target ${address}`)
    await fill('copied', 10)
    const said = await confirmAfter('jackdaw copy copied --to-cluster target', () =>
      recreate('copied', 30),
    )
    expect(await run(`topics --list --home ${home}`)).not.toContain('copied')
    expect(said.code).toBe(1)
  })

  test.each(['revert', 'rollback'])(
    '%s refuses a checkpoint that has replaced the one it asked about',
    async (command) => {
      const later = 'const { now } = Date; Date.now = () => now() + 3_600_000'
      writeFileSync(join(session.folder, 'later.cjs'), later)
      await run('jackdaw checkpoint')
      await confirmAfter(`NODE_OPTIONS='--require ./later.cjs' jackdaw ${command}`, () =>
        run('jackdaw checkpoint').then(() => fill(`after-${command}`, 1)),
      )
      expect(await countRecords(`after-${command}`)).toBe(1)
    },
  )

  test('reset spares a cluster that has replaced the one that it asked about', async () => {
    const home = join(session.folder, 'replaced')
    onTestFinished(async () => void (await session.sh(`jackdaw stop --home ${home}`)))
    await run(`jackdaw start --no-registry --home ${home}`)
    await confirmAfter(`jackdaw reset --home ${home}`, () =>
      run(`jackdaw reset --yes --home ${home} && jackdaw produce precious 1 --home ${home}`),
    )
    expect(await run(`topics --list --home ${home}`)).toContain('precious')
  })

  test.each([
    ['d', 'd', '[y/N]', 'y'],
    ['e', 'eall', 'This deletes', '\r'],
  ])('%s in top spares a recreated topic', async (key, keys, question, answer) => {
    const topic = `top-${key}`
    await fill(topic, 10)
    const top = startTop()
    await top.until(topic)
    top.type(`/${topic}\r${keys}`)
    await top.until(question)
    await recreate(topic, 30)
    top.type(answer)
    await top.until(/nothing was\W+changed|Deleted/)
    expect(await countRecords(topic)).toBe(30)
  })

  test.each([
    ['question', 'd', '[y/N]', 'y', 'Permanently delete left-question', 'DeleteTopics'],
    ['form', 'eall', 'This deletes', '\r', 'Delete records from left-form', 'DeleteRecords'],
  ])(
    'top names the %s whose request is running when it quits',
    async (kind, keys, question, answer, title, api) => {
      await fill(`left-${kind}`, 1)
      await run(`jackdaw fail ${api} --hold`)
      onTestFinished(async () => void (await session.sh('jackdaw fail --end')))
      const top = runFullScreen(session, 'exec jackdaw top', { columns: 200, rows: 40 })
      await top.until(`left-${kind}`)
      top.type(`/left-${kind}\r${keys}`)
      await top.until(question)
      top.type(`${answer}\u0003`)
      const { code, stdout } = await top.finished
      expect(String(stdout)).toMatch(new RegExp(`"${title}.*" was confirmed, but has no result`))
      expect(code).toBe(1)
    },
  )

  test('top quits with 0 right after a form that changes nothing', async () => {
    await fill('browsed', 1)
    const top = runFullScreen(session, 'exec jackdaw top', { columns: 200, rows: 40 })
    await top.until('browsed')
    top.type('/browsed\r\rt')
    await top.until('Jump to a time')
    top.type('5m\r\u0003')
    expect((await top.finished).code).toBe(0)
  })

  test('a copy in top is refused if a rollback gave its offset to another record', {
    tags: 'slow',
  }, async () => {
    await run('jackdaw topics create twins && jackdaw checkpoint && jackdaw produce twins shown')
    const top = startTop()
    await top.until('twins')
    top.type('/twins\r\r')
    await top.until('shown')
    top.type('\rw')
    await top.until('Produce a record to twins')
    await run('jackdaw rollback && jackdaw produce twins unseen')
    top.type('\r')
    await top.until(/no longer exists|Produced/)
    expect(await countRecords('twins')).toBe(1)
  })

  test('top spares a recreated target of archived records, and forgets only those it counted', {
    tags: 'slow',
  }, async () => {
    const group = await startRejecting(session, 'workers')
    onTestFinished(group.close)
    await group.reject(8)
    await fill('parked', 1)
    const top = startTop()
    top.type('2')
    await top.until(/^workers/m)
    top.type('/workers\r\r')
    await top.until('Archived')
    top.type('\t\t')
    await top.until('rejected')
    top.type('W')
    await top.until('Send all 8 records')
    await recreate('parked', 1)
    top.type('parked\r')
    await top.until(/nothing was\W+changed|Sent/)
    expect(await countRecords('parked')).toBe(1)
    top.type('\u001b')
    await top.until((text) => !text.includes('Send all 8 records'))
    top.type('D')
    await top.until('Remove all 8 records')
    await group.reject(25)
    top.type('y')
    await top.until('Removed')
    expect(await group.countArchived()).toBe(25)
  })
})
