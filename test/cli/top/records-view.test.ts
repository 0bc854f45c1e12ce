import { afterEach, expect, test } from 'vitest'
import { Grid } from '../../../src/cli/top/grid.ts'
import { RecordsView } from '../../../src/cli/top/records-view.ts'
import type { Console, FormOptions, View } from '../../../src/cli/top/view.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { type RecordDecoder, withParts } from '../../../src/record-json/record-view.ts'
import { append } from '../../client/support/lone-consumer.ts'
import { endOffset, ScriptedCluster } from '../../client/support/scripted-cluster.ts'
import { pass } from '../../client/support/time.ts'
import { noSchemas } from '../../support/no-schemas.ts'

const open: { close?(): void }[] = []
afterEach(() => {
  for (const each of open.splice(0)) each.close?.()
})

async function begin(count: number, decoder: RecordDecoder = noSchemas) {
  const scripted = await ScriptedCluster.start(1)
  const [partition] = scripted.addTopic('t', [1])
  let written = 0
  const write = (more: number, text = 'value') => {
    for (let i = 0; i < more; i++) {
      const fields = { baseOffset: endOffset(partition!), baseTimestamp: BigInt(1000 + written) }
      const value = Buffer.from(`${text}-${written++}`)
      partition!.batches.push(encodeBatch(fields, [{ key: null, value }]))
    }
  }
  write(count)
  const cluster = new Cluster(scripted.options())
  const opened: View[] = []
  const forms: FormOptions[] = []
  const console = {
    ...{ cluster, decoder, clock: scripted.clock, isUnicode: true, opened },
    redraw() {},
    showForm: (form: FormOptions) => void forms.push(form),
    open: (view: View) => void opened.push(view),
  } as unknown as Console
  const view = new RecordsView(console, { topic: 't' })
  open.push(view, cluster)
  const press = async (...keys: string[]) => {
    for (const key of keys) {
      view.press(key)
      await pass(scripted.clock, 300)
      lines()
    }
  }
  const lines = () => {
    const grid = new Grid(80, 12)
    view.draw(grid, grid.area)
    return grid.lines()
  }
  /** The first and the last value on the screen. */
  const shown = () => {
    const values = lines().flatMap((line) => /\w+-\d+$/.exec(line)?.[0] ?? [])
    return [values[0], values.at(-1)]
  }
  await pass(scripted.clock, 500)
  return {
    scripted,
    view,
    write,
    press,
    lines,
    shown,
    opened,
    forms,
    pass: (ms: number) => pass(scripted.clock, ms),
  }
}

test('the list follows new records while the last one is selected', async () => {
  const records = await begin(250)
  expect(records.shown()).toEqual(['value-240', 'value-249'])
  records.write(3)
  await records.pass(1000)
  expect(records.shown()).toEqual(['value-243', 'value-252'])
  await records.press('k')
  records.write(5)
  await records.pass(1000)
  expect(records.shown()).toEqual(['value-243', 'value-252'])
  await records.press('G')
  expect(records.shown()).toEqual(['value-248', 'value-257'])
})

test('scrolling up loads older records, down to the first offset', async () => {
  const records = await begin(250)
  for (let i = 0; i < 40; i++) await records.press('page-up')
  expect(records.shown()).toEqual(['value-0', 'value-9'])
  // Scrolling down shows all records again, each of them once.
  for (let i = 0; i < 40; i++) await records.press('page-down')
  expect(records.shown()).toEqual(['value-240', 'value-249'])
  for (let i = 0; i < 40; i++) await records.press('page-up')
  expect(records.shown()).toEqual(['value-0', 'value-9'])
})

test('a user can scroll through a topic that exceeds the list, in both directions', async () => {
  const records = await begin(5300)
  await records.press('g')
  const scroll = async (lines: number) => {
    for (let i = 0; i < 70; i++) {
      records.view.scroll(lines)
      await records.pass(100)
      records.lines()
    }
  }
  await scroll(200)
  expect(records.shown()).toEqual(['value-5290', 'value-5299'])
  await scroll(-6000)
  expect(records.shown()).toEqual(['value-0', 'value-9'])
  await scroll(6000)
  expect(records.shown()).toEqual(['value-5290', 'value-5299'])
})

test('n and N open the next and previous record while new ones arrive', async () => {
  const records = await begin(20)
  await records.press('enter')
  const [open] = records.opened
  expect(open!.title).toBe('offset 19')
  records.write(5)
  await records.pass(1000)
  open!.press('N')
  expect(open!.title).toBe('offset 18')
  open!.press('n')
  open!.press('n')
  expect(open!.title).toBe('offset 20')
})

test("a search from the oldest record doesn't claim those that it has yet to read", async () => {
  const records = await begin(250)
  records.view.search.apply('value')
  records.view.press('g')
  await records.pass(500)
  expect(records.lines().at(-1)).toBe(
    '"value": 100 found so far. G finds the newest, Esc shows all',
  )
})

test('a search finds old records, and Esc shows all records again', async () => {
  const records = await begin(250)
  records.view.search.apply('value-7')
  await records.pass(500)
  expect(records.shown()).toEqual(['value-70', 'value-79'])
  expect(records.lines().at(-1)).toBe('"value-7": 11 found, all records searched. Esc shows all')
  records.view.search.apply('missing')
  await records.pass(500)
  expect(records.lines().at(-1)).toBe('"missing": no matches in 250 records. Esc shows all')
  records.view.search.apply('$.x~(')
  await records.pass(500)
  expect(records.lines().at(-1)).toContain('regular expression')
  records.view.search.apply('')
  await records.pass(500)
  expect(records.shown()).toEqual(['value-240', 'value-249'])
})

test('a search shows what it has found at the end of a long value', async () => {
  const records = await begin(3)
  records.write(1, `${'x'.repeat(5000)} Müller`)
  records.view.search.apply('müller')
  await records.pass(500)
  expect(records.lines()[1]).toMatch(/…x+ Müller-3$/)
  // The value has 40 columns, and the match may take more of them than are left for the rest.
  records.view.search.apply('x'.repeat(70))
  await records.pass(500)
  expect(records.lines()[1]).toMatch(/ x+…$/)
})

test('a record with a schema is shown as JSON, and a search finds its fields', async () => {
  const decoder: RecordDecoder = {
    ...noSchemas,
    mayHaveSchema: () => true,
    decode: async (record) =>
      withParts(record, {
        key: null,
        value: Buffer.from(`{"id":9007199254740993,"at":${record.cursor.offset()}}`),
        schema: { title: 'Order v2\u001b[31m', subject: 't-value', version: 2 },
        keySchema: undefined,
      }),
  }
  const records = await begin(12, decoder)
  expect(records.lines().at(-2)).toContain('Order v2\\u001b[31m {"id":9007')
  records.view.search.apply('$.at=7')
  await records.pass(500)
  expect(records.lines().at(-1)).toBe('"$.at=7": 1 found, all records searched. Esc shows all')
  await records.press('enter')
  const grid = new Grid(80, 12)
  records.opened[0]!.draw(grid, grid.area)
  expect(grid.lines().join('\n')).toMatch(
    /Value +Order v2.*7 B\n\n{"id": 9007199254740993, "at": 7}/,
  )
})

test('a record that cannot be decoded says why', async () => {
  const problem = 'The value does not fit Order v2: id: \u001b[2J'
  const records = await begin(0, { ...noSchemas, problemOf: () => problem })
  records.write(1, '\0')
  await records.pass(1000)
  await records.press('enter')
  await records.pass(500)
  const grid = new Grid(80, 12)
  records.opened[0]!.draw(grid, grid.area)
  expect(grid.lines().join('\n')).toContain(
    'Schema     The value does not fit Order v2: id: \\u001b[2J',
  )
})

test('f decodes the values with a format, and rejects an unknown one', async () => {
  const records = await begin(0)
  records.write(1, '\0\0\0\0\0\0')
  await records.press('f')
  const [form] = records.forms
  await expect(form!.submit({ value: 'lnog' })).rejects.toThrow('Value must be string, long')
  await form!.submit({ value: 'long' })
  await records.pass(1000)
  // The value ends with "-0", which is 0x2d30.
  expect(records.lines().join('\n')).toContain('long 11568')
})

test('the list waits for a deleted topic, and shows the recreated one from its start', async () => {
  const { scripted, lines, shown, pass } = await begin(3)
  scripted.topics.delete('t')
  await pass(2000)
  expect(lines().at(-1)).toContain('the topic was deleted; waiting')
  append(scripted.recreateTopic('t', [1])[0]!, ['new-0', 'new-1', 'new-2', 'new-3'])
  await pass(2000)
  expect(shown()).toEqual(['new-0', 'new-3'])
  expect(lines().at(-1)).toContain('the topic was recreated; live')
})

test('a search goes on after an amount with two readings, and shows its advice line by line', async () => {
  const { scripted, view, lines, pass } = await begin(0)
  append(scripted.topics.get('t')!.partitions[0]!, ['12,000', ...Array(20).fill('200'), '345'])
  view.search.apply('value>100')
  await pass(1000)
  expect(lines().join('\n')).toMatch(/345\n.*21 found.*the search is incomplete/)
  expect(lines().join('\n')).toMatch(
    /value is "12,000" at offset 0.*\n {2}value!~.* and value>100/s,
  )
})
