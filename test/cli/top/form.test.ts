import { expect, test } from 'vitest'
import { momentText } from '../../../src/base/moment.ts'
import { emptyForm, produceForm } from '../../../src/cli/top/actions.ts'
import { Form } from '../../../src/cli/top/form.ts'
import { Grid } from '../../../src/cli/top/grid.ts'
import type { Console, FormOptions } from '../../../src/cli/top/view.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { refused } from '../../../src/compat/tool-error.ts'
import { messageView } from '../../../src/inspect/messages/message-view.ts'
import { readMessage } from '../../../src/inspect/messages/records-at.ts'
import type { TopicView } from '../../../src/inspect/types.ts'
import { describeConfigs } from '../../../src/protocol/apis/describe-configs.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import { ScriptedCluster } from '../../client/support/scripted-cluster.ts'
import { play } from '../../client/support/time.ts'

function begin(options: Partial<FormOptions>) {
  const fields = [{ name: 'a', label: 'A' }]
  const form = new Form({ title: 'Test', fields, submit: async () => 'done', ...options }, () => {})
  const lines = () => {
    const grid = new Grid(60, 20)
    form.draw(grid, grid.area)
    return grid.lines().map((line) => line.replaceAll('│', '').trim())
  }
  return { form, lines }
}

test('the form shows an error in full length', async () => {
  const message = `${'a long explanation '.repeat(6)}with an end`
  const submit = () => Promise.reject(refused(message))
  const { form, lines } = begin({ submit })
  expect(await form.press('enter')).toBeNull()
  expect(lines().join(' ')).toContain('explanation with an end')
})

test('a preview that is cut off shows how many lines are missing', async () => {
  const preview = async () => Array.from({ length: 50 }, (_, i) => `line ${i}`)
  const { lines } = begin({ preview })
  await preview()
  expect(lines()).toEqual(expect.arrayContaining(['line 0', 'line 8', 'and 41 more lines']))
})

test('a very long text can be pasted', () => {
  const { form, lines } = begin({})
  form.paste('x'.repeat(300_000))
  form.paste('end')
  expect(lines().join()).toContain('xxxend')
})

test('a record that is sent again keeps the fields that the user has not changed', async () => {
  const scripted = await ScriptedCluster.start(1)
  const [partition] = scripted.addTopic('t', [1])
  const headers = [{ key: 'baggage', value: Buffer.from('a=1,b=2') }]
  const record = { key: Buffer.from('k'), value: Buffer.from([0, 255]), headers }
  partition!.batches.push(encodeBatch({ baseOffset: 0n }, [record]))
  const cluster = new Cluster(scripted.options())
  const place = { topic: 't', partition: 0, offset: 0n }
  const old = await play(scripted.clock, readMessage(cluster, place))
  const form = produceForm({ cluster } as Console, { topic: 't', like: messageView(old!) })
  const texts = Object.fromEntries(form.fields.map(({ name, text = '' }) => [name, text]))
  expect(texts).toEqual({ key: 'k', value: '', headers: 'baggage=a=1,b=2', partition: '0' })
  await play(scripted.clock, form.submit({ ...texts, key: 'other' }))
  const [, written] = partition!.batches.flatMap((batch) => [...records(batch)])
  expect(Buffer.from(written!.key!).toString()).toBe('other')
  expect(Buffer.from(written!.value!).toString('hex')).toBe('00ff')
  expect(written!.headers.map(({ key, value }) => `${key} ${Buffer.from(value!)}`)).toEqual([
    'baggage a=1,b=2',
  ])
  cluster.close()
})

test.each([
  { why: 'the value is edited', keys: ['tab', 'x'], partition: '5' },
  { why: 'the key is edited', keys: ['x'], partition: '' },
  { why: 'that edit is undone', keys: ['x', 'backspace'], partition: '5' },
  { why: 'the user has typed it', keys: ['up', 'backspace', '7', 'down', 'x'], partition: '7' },
])("a copy's partition is '$partition' if $why", async ({ keys, partition }) => {
  const record = { topic: 't', partition: 5, offset: 0n, timestamp: 0n, leaderEpoch: 0 }
  const parts = { key: Buffer.from('u4'), value: Buffer.from('v'), headers: [] }
  const like = messageView({ ...record, ...parts, isAppendTime: false })
  const { fields } = produceForm({} as Console, { topic: 't', like })
  const { form } = begin({ fields, submit: async (texts) => texts.partition! })
  for (const key of keys) await form.press(key)
  expect(await form.press('enter')).toBe(partition)
})

test('the form for deleting records shows how it has read the time', async () => {
  const scripted = await ScriptedCluster.start(1)
  scripted.addTopic('t', [1])
  for (const broker of scripted.brokers.values())
    broker.on(describeConfigs, () => ({ throttleTimeMs: 0, results: [] }))
  const cluster = new Cluster(scripted.options())
  const form = emptyForm(
    { cluster, clock: scripted.clock } as unknown as Console,
    { name: 't' } as TopicView,
  )
  const lines = await play(scripted.clock, form.preview!({ time: '2027-01-04T09:00Z' }))
  expect(lines.join()).toContain(`from before ${momentText(Date.UTC(2027, 0, 4, 9))}`)
  cluster.close()
})
