// @module-tag slow-file
/** The web UI lists, saves and finds what is in a topic, while other clients write to it. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { hasBrowser, missingBrowser, startBrowser, visit } from '../../support/browser.ts'
import { end, type Running } from '../../support/processes.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

const waitMs = 60_000
const hasKcat = which('kcat') !== null

type Written = { key?: unknown; value: unknown; timestamp?: number; partition?: number }

describe.skipIf(!hasBrowser)(`records in a browser${missingBrowser}`, () => {
  let session: Session
  let ui: Running
  let browser: Browser
  let page: Page
  let address: string

  async function startUi(port: number | string): Promise<string> {
    ui = session.start(`exec jackdaw ui --no-open --port ${port}`)
    await ui.outputs((output) => output.includes('token='), 60_000)
    return /http\S+/.exec(ui.stdout().toString())![0]
  }

  beforeAll(async () => {
    session = newSession()
    await run('jackdaw start')
    address = (await session.status()).brokers[0]!.address!
    browser = await startBrowser()
    page = (await visit(browser, await startUi(0))).page
    page.setDefaultTimeout(waitMs)
    const browsers = join(session.env.XDG_STATE_HOME!, 'jackdaw', 'browsers.json')
    await session.until(`ls '${browsers}'`, (text) => text !== '')
  })
  afterAll(async () => {
    await browser?.close()
    if (ui !== undefined) await end(ui, 'SIGINT')
    await session?.end()
  })

  async function run(line: string): Promise<string> {
    const { code, stdout, stderr } = await session.sh(line)
    expect(code, stderr).toBe(0)
    return stdout
  }

  async function write(topic: string, records: readonly Written[]): Promise<void> {
    const lines = records.map((record) => `${JSON.stringify(record)}\n`)
    writeFileSync(join(session.folder, 'in.jsonl'), lines.join(''))
    await run(`jackdaw produce ${topic} --input jsonl < in.jsonl`)
  }

  async function deleteBefore(topic: string, offset: number): Promise<void> {
    const offsets = JSON.stringify({ version: 1, partitions: [{ topic, partition: 0, offset }] })
    await run(`echo '${offsets}' > cut.json && delete-records --offset-json-file cut.json`)
  }

  /** Writes about 50 numbered records a second until the test ends, or until it's stopped. */
  function keepWriting(topic: string): () => Promise<number> {
    const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
    let isStopped = false
    const writing = (async () => {
      const producer = new Producer(cluster, {})
      const writer = await producer.topic(topic)
      let count = 0
      for (; !isStopped; count++) {
        // The timestamps jump up to an hour back and forth.
        const at = Date.now() + ((count * 7919) % 120) * 60_000 - 3_600_000
        writer.append(at, null, Buffer.from(`w${count}`), [], 0)
        await producer.flush()
        await new Promise((resolve) => setTimeout(resolve, 20))
      }
      return count
    })().finally(() => cluster.close())
    const stop = () => {
      isStopped = true
      return writing
    }
    onTestFinished(async () => void (await stop()))
    return stop
  }

  const open = (path: string) => page.goto(new URL(path, page.url()).href)
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: waitMs })
  const countRows = async () =>
    Number(await page.getByRole('grid').getAttribute('aria-rowcount')) - 1
  /** The cells of the visible rows in one column, counted from the right. */
  const readColumn = (fromEnd: number) =>
    page.locator(`[role=row] > [role=gridcell]:nth-last-child(${fromEnd})`).allTextContents()
  const readValues = () => readColumn(1)
  const expectValues = (...values: string[]) =>
    poll(async () => (await readValues()).sort()).toEqual(values.sort())

  async function save(format: 'JSON' | 'CSV'): Promise<string> {
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      button(`Save as ${format}`).click(),
    ])
    return readFileSync(await download.path(), 'utf8')
  }

  const parseLines = (text: string) =>
    text.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)))
  const splitCsv = (text: string) =>
    text
      .split('\r\n')
      .slice(1, -1)
      .map((line) => line.split(','))

  describe('saving', () => {
    test('a file has the listed records, while a writer adds others', async () => {
      await run('jackdaw topics create busy -p 2')
      const records = Array.from({ length: 12 }, (_, index) => ({
        partition: index % 2,
        value: `v${index}`,
        timestamp: Date.now() - ((index * 5) % 12) * 1000,
      }))
      await write('busy', records)
      await open('/topics/busy')
      await button('Save as JSON').waitFor()
      await poll(readValues).toHaveLength(12)
      const listed = await readValues()
      keepWriting('busy')
      await session.until('jackdaw find busy w14', (text) => text !== '')

      expect(splitCsv(await save('CSV')).map((cells) => cells.at(-1))).toEqual(listed)
      const lines = parseLines(await save('JSON'))
      expect(lines.toSorted((a, b) => a.partition - b.partition).map(({ value }) => value)).toEqual(
        records.toSorted((a, b) => a.partition - b.partition).map(({ value }) => value),
      )
    })

    test.each([
      {
        what: 'the values of one key',
        fill: 'printf "k:old\\nk:new\\n" | jackdaw produce $T -K:',
        shown: 'new',
      },
      {
        what: 'Avro',
        fill: `echo '{"type":"record","name":"R","fields":[{"name":"n","type":"int"}]}' > r.avsc
          echo '{"n":7}' | jackdaw produce $T --schema r.avsc`,
        shown: '""n"":7',
      },
      {
        what: 'numbers that the list decodes',
        fill: `echo '{"value":{"base64":"AAAAAAAAAAc="}}' | jackdaw produce $T --input jsonl`,
        query: '?valueFormat=long',
        shown: ',7\r\n',
      },
      { what: 'a tombstone', fill: 'jackdaw produce $T -k k --no-value', shown: ',k,\r\n' },
      {
        what: 'binary data with a header',
        fill: `echo '{"value":{"base64":"/wA="}}' | jackdaw produce $T --input jsonl -H h=1`,
        shown: '0xff00',
      },
    ])('produce restores $what from JSON, and CSV is decoded', async (row) => {
      const topic = row.what.replaceAll(/\W+/g, '-')
      await run(`set -e; T=${topic}; jackdaw topics create $T $T-copy -p 1; ${row.fill}`)
      await open(`/topics/${topic}${row.query ?? ''}`)
      expect(await save('CSV')).toContain(row.shown)
      writeFileSync(join(session.folder, 'saved.jsonl'), await save('JSON'))
      await run(`jackdaw produce ${topic}-copy < saved.jsonl`)
      const read = async (name: string) =>
        parseLines(await run(`jackdaw consume ${name} -e`)).map(({ topic: _, ...rest }) => rest)
      expect(await read(`${topic}-copy`)).toEqual(await read(topic))
    })

    test('the page says which listed records a file lacks', async () => {
      await run('jackdaw topics create pending -p 1')
      await write('pending', [{ value: 'gone' }, { value: 'kept' }])
      const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
      onTestFinished(() => cluster.close())
      const producer = new Producer(cluster, { transactionalId: 'pending' })
      await producer.initTransactions()
      const writer = await producer.topic('pending')
      for (const outcome of ['aborted', 'committed', 'open']) {
        writer.append(Date.now(), null, Buffer.from(outcome), [], 0)
        await producer.flush()
        if (outcome !== 'open') await producer.endTransaction({ committed: outcome !== 'aborted' })
      }
      await open('/topics/pending?from=oldest')
      await button('Save as JSON').waitFor()
      await deleteBefore('pending', 1)

      expect(parseLines(await save('JSON')).map(({ value }) => value)).toEqual([
        'kept',
        'committed',
      ])
      expect(await page.getByRole('alert').textContent()).toBe(
        'Saved 2 of 5 records, and left out 1 from an aborted transaction, 1 from a transaction that may still be open, 1 that has been deleted.',
      )
      const values = splitCsv(await save('CSV')).map((cells) => cells.at(-1))
      expect(values).toEqual(['kept', 'aborted', 'committed', 'open'])
      // It would keep later tests from taking a checkpoint.
      await producer.endTransaction({ committed: false })
    })

    test('a file has the matches of a filter, with those of "Show more"', async () => {
      await run('jackdaw topics create long -p 3 && seq 3000 | jackdaw produce long')
      await open('/topics/long?filter=7')
      await button('Show more').click()
      await poll(countRows).toBe(813)
      const values = parseLines(await save('JSON')).map(({ value }) => value)
      expect([new Set(values).size, values.every((value) => value.includes('7'))]).toEqual([
        813,
        true,
      ])
    })
  })

  describe('searching', () => {
    const find = async (words: string) =>
      parseLines(await run(`jackdaw find ${words}`)).map(({ value }) => value)

    test.each(['key=u4', 'key=u4&anywhere=1'])(
      '%s lists the values of a key that has moved',
      async (query) => {
        const topic = `moved-${query.length}`
        await run(`jackdaw topics create ${topic} -p 12 && jackdaw produce ${topic} -k u4 old &&
        jackdaw produce ${topic} -k u4 new --partition 5`)
        await open(`/topics/${topic}?${query}`)
        await expectValues('new', 'old')
      },
    )

    test("a search in a partition that doesn't exist shows an error", async () => {
      await run('jackdaw topics create shrunk -p 2 && jackdaw produce shrunk kept')
      for (const partition of ['7', '0.5']) {
        await open(`/topics/shrunk?partition=${partition}&filter=kept`)
        await page.getByText(`Topic shrunk has no partition ${partition};`).waitFor()
        expect(await page.getByText('were searched').count()).toBe(0)
      }
    })

    test.runIf(hasKcat)("kcat's key is found, listed to the end, and followed", async () => {
      const kcat = `kcat -P -b ${address} -t users -K:`
      await run(`jackdaw topics create users -p 12 && seq 600 | sed s/^/u4:/ | ${kcat}`)
      keepWriting('users')
      for (const query of ['key=u4&partition=5', 'key=u4']) {
        await open(`/topics/users?${query}`)
        await button('Show more').click()
        await poll(countRows).toBe(600)
      }
      expect(await find('users --key u4 --limit 1000')).toHaveLength(600)
      await open('/topics/users?key=u5')
      await page.getByText('All records in this range were searched.').waitFor()

      await open('/topics/users?key=u4&from=live')
      await page.getByText('Live, ').waitFor()
      await run(`echo u4:live | ${kcat}`)
      await expectValues('live')
    })

    test('a search that is stopped makes no claim', async () => {
      await run('jackdaw produce slow a')
      // The request never gets an answer.
      await page.route('**/messages', () => {}, { times: 1 })
      await open('/topics/slow?key=u4')
      await button('Stop').click()
      await page.getByText('The search was stopped before it finished.').waitFor()
    })

    const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10)
    const toTime = (clock: string) => `${yesterday}T${clock}:00Z`
    const period = `from=time:${toTime('09:00')}&until=${toTime('10:00')}`
    const bounds = `--from ${toTime('09:00')} --to ${toTime('10:00')}`
    const stamp = (clock: string) => ({ value: clock, timestamp: Date.parse(toTime(clock)) })

    test.each([
      { topic: 'late', times: ['12:00', '09:30', '01:00'], found: ['09:30'] },
      { topic: 'mixed', times: ['09:12', '12:00', '09:30'], found: ['09:12', '09:30'] },
    ])('the page and find agree on 09:00 to 10:00 of $times', async ({ topic, times, found }) => {
      await run(`jackdaw topics create ${topic} -p 1`)
      await write(topic, times.map(stamp))
      await open(`/topics/${topic}?${period}`)
      await button('Save as JSON').waitFor()
      await expectValues(...found)
      expect(await find(`${topic} ${bounds} --oldest`)).toEqual(found)
    })

    test('a search that has stopped at a later timestamp says so, and how to go on', async () => {
      await run('jackdaw topics create far -p 1')
      await write('far', ['09:12', ...Array(20_000).fill('12:00'), '09:30'].map(stamp))
      await open(`/topics/far?${period}`)
      await button('Search the later records').click()
      await expectValues('09:12', '09:30')
      const { stderr } = await session.sh(`jackdaw find far ${bounds}`)
      const advised = /replace --to with (.*)/.exec(stderr)![1]
      expect(await find(`far --from ${toTime('09:00')} ${advised}`)).toEqual(['09:30', '09:12'])
    })
  })

  describe('live', () => {
    async function follow(topic: string, query = ''): Promise<void> {
      await run(`jackdaw topics create ${topic} -p 1 && jackdaw produce ${topic} before`)
      await open(`/topics/${topic}?from=live${query}`)
      // The count appears when the server has found the end of the topic.
      await page.getByText(/^Live, .*scanned/).waitFor()
    }

    /** Resolves when the page has released the connection of its list. */
    async function hide(): Promise<() => Promise<unknown>> {
      const released = page.waitForEvent('requestfailed', (sent) => /messages$/.test(sent.url()))
      await page.evaluate(`
        Object.defineProperty(document, 'hidden', { value: true, configurable: true })
        dispatchEvent(new Event('pagehide'))`)
      await released
      return () =>
        page.evaluate(`delete document.hidden
          document.dispatchEvent(new Event('visibilitychange'))`)
    }

    test('the list has the records of an added partition', async () => {
      await follow('grown')
      await run('jackdaw topics alter grown -p 2 && jackdaw produce grown -p 1 added')
      await expectValues('added')
    })

    test('the list starts at the end, keeps to its partition, and skips a pause', async () => {
      await follow('chosen', '&partition=0')
      await run(`jackdaw topics alter chosen -p 2 && jackdaw produce chosen -p 1 other &&
        jackdaw produce chosen -p 0 first`)
      await expectValues('first')
      await button('Pause').click()
      await run('jackdaw produce chosen -p 0 paused')
      await button('Resume from now').click()
      await page.getByText(/^Live, .*scanned/).waitFor()
      await run('jackdaw produce chosen -p 0 resumed')
      await expectValues('first', 'resumed')
    })

    test.each([
      ['while it follows', 'rewound', async () => async () => {}],
      ['while its tab is hidden', 'unseen', hide],
    ])(
      'the list has the records that reuse offsets after a rollback %s',
      async (_, topic, away) => {
        await follow(topic)
        await run(
          `jackdaw produce ${topic} kept && jackdaw checkpoint && jackdaw produce ${topic} undone`,
        )
        await expectValues('kept', 'undone')
        const back = await away()
        // The server sees the log only after it has grown past the old offset.
        ui.child.kill('SIGSTOP')
        await run(`jackdaw rollback && printf 'a\\nb\\n' | jackdaw produce ${topic}`).finally(() =>
          ui.child.kill('SIGCONT'),
        )
        await back()
        await expectValues('kept', 'a', 'b')
        await page.getByText('The log was truncated in partition 0').waitFor()
      },
    )

    test('the list repeats nothing after a restart, which only changes the epoch', async () => {
      await follow('elected')
      await run('jackdaw produce elected first')
      await expectValues('first')
      await run('jackdaw restart && jackdaw produce elected second')
      await expectValues('first', 'second')
      expect(await page.getByText('truncated').count()).toBe(0)
    })

    test('a hidden tab misses and repeats nothing, whatever the timestamps', async () => {
      await follow('hidden')
      await write('hidden', [{ value: 'ahead', timestamp: Date.now() + 600_000 }])
      await expectValues('ahead')
      const show = await hide()
      await run('jackdaw topics alter hidden -p 2')
      await write('hidden', [
        { value: 'behind', partition: 0, timestamp: Date.now() - 60_000 },
        { value: 'added', partition: 1, timestamp: Date.now() - 60_000 },
      ])
      await show()
      await expectValues('ahead', 'behind', 'added')
    })

    test('a hidden tab catches up with many records, and says what was deleted', async () => {
      await follow('backlog')
      const show = await hide()
      await run('seq 12000 | jackdaw produce backlog')
      await deleteBefore('backlog', 101)
      await show()
      await poll(countRows).toBe(11_900)
      await page.getByText('Up to 100 records were deleted before they could be read.').waitFor()
    })

    test('a topic that is recreated behind a hidden tab starts afresh', async () => {
      await follow('again')
      await run('jackdaw produce again old')
      await expectValues('old')
      const show = await hide()
      await run('jackdaw topics delete again --yes && jackdaw produce again new')
      await show()
      await expectValues('new')
    })

    test("a writer's records are listed once through a restart of jackdaw ui", async () => {
      await follow('restarted')
      const stop = keepWriting('restarted')
      for (const signal of ['SIGKILL', 'SIGINT'] as const) {
        await poll(countRows).toBeGreaterThan((await countRows()) + 5)
        await end(ui, signal)
        await page.locator('.status').getByText('unreachable').waitFor()
        await startUi(new URL(page.url()).port)
        await page.getByText('Live, ').waitFor()
      }
      const count = await stop()
      await run('jackdaw produce restarted last')
      await poll(readValues).toContain('last')
      expect(await countRows()).toBe(count + 1)
    })
  })
})
