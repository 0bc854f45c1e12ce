/** A real pipe from `jackdaw consume` into `jackdaw produce`, and the guesses that only a process makes. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeAll(() => {
  session = newSession()
})
afterAll(() => session.end())

/** Reads everything without a group, and ends. */
const all = '--to now'

/** The records of a topic as lines of JSON, without partition, offset and timestamp. */
async function recordsOf(topic: string): Promise<unknown[]> {
  const { stdout } = await session.sh(`jackdaw consume ${topic} ${all}`)
  return lines(stdout).map((line) => {
    const { key, value, headers, partition, timestamp } = JSON.parse(line)
    return { key, value, headers, partition, timestamp }
  })
}

const lines = (text: string) => text.split('\n').filter((line) => line !== '')

test.each(['jsonl', 'objects'])(
  'produce reads what consume prints as %s, without a loss',
  async (form) => {
    const { sh } = session
    const records = [
      { key: null, value: null, headers: [] },
      { key: { base64: '/wA=' }, value: { base64: 'gA==' }, headers: [] },
      { key: '{"id":1}', value: '{"a":[9007199254740993,1.0]}', headers: [] },
      { key: '', value: '{"base64":"aGk="}', headers: [{ key: 'h', value: '[1]' }] },
      { key: 'k', value: 'null', headers: ['1', null, '1'].map((value) => ({ key: 'h', value })) },
      {
        key: 'k',
        value: '\u0000\u001b[31m"\\\n',
        headers: [{ key: 'h', value: { base64: '/w==' } }],
      },
    ].map((record, index) => ({
      ...record,
      partition: index % 2,
      timestamp: 1764056400000 + index,
    }))
    const topics = [`origin-${form}`, `copy-${form}`]
    for (const topic of topics) {
      await sh(`topics --create --topic ${topic} --partitions 2 --config retention.ms=-1`)
    }
    const input = records.map((record) => JSON.stringify(record)).join('\n')
    const printing = session.start(`jackdaw produce ${topics[0]}`, { stdin: input })
    expect((await printing.finished).code).toBe(0)
    await sh(`jackdaw consume ${topics[0]} ${all} --output ${form} | jackdaw produce ${topics[1]}`)
    const [origin, copy] = [await recordsOf(topics[0]!), await recordsOf(topics[1]!)]
    expect(origin).toHaveLength(records.length)
    expect(origin).toEqual(expect.arrayContaining(records))
    expect(copy).toEqual(expect.arrayContaining(records))
  },
)

test.each([
  ['-K:', "--format '%k:%s\\n'"],
  ['-e -J', '--json'],
])("consume names the form that works for kcat's %s", async (flags, hint) => {
  const { code, stderr } = await session.sh(`jackdaw consume letters ${flags}`)
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(hint) })
})

test('consume corrects a misspelt option, in plain words', async () => {
  const { stderr } = await session.sh('jackdaw consume t --outptu jsonl > /dev/null')
  expect(stderr).toMatch(/Try: jackdaw consume t --output jsonl/)
  expect(stderr).not.toMatch(/org\.apache|java\.|Exception|\bERROR\b|\bWARN\b/)
})
