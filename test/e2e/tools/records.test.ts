/** `jackdaw produce` and `jackdaw consume` write and read records as JSON. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeAll(async () => {
  session = newSession()
  await session.sh('topics --create --topic objects && topics --create --topic single')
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

test('produce takes a JSON value, and headers as an object', async () => {
  const { sh } = session
  const line = '{"value":{"a":1,"id":9007199254740993},"headers":{"t":"1"}}'
  expect(await sh(`echo '${line}' | jackdaw produce objects`)).toEqual({
    code: 0,
    stdout: '',
    stderr: '',
  })
  expect(await recordsOf('objects')).toMatchObject([
    { key: null, value: '{"a":1,"id":9007199254740993}', headers: [{ key: 't', value: '1' }] },
  ])
  const { stdout } = await sh(`jackdaw consume objects ${all} --output objects`)
  expect(stdout).toContain('"value":{"a":1,"id":9007199254740993},')
})

test('produce takes a record from the command line', async () => {
  const { sh } = session
  const produced = await sh(
    `jackdaw produce single --key user-1 --header trace=1 --header trace=a=b 'two words' &&
     jackdaw produce single --value '' && jackdaw produce single -- -5 &&
     console-producer --topic single --value '{"status": 200}'`,
  )
  expect(produced).toEqual({ code: 0, stdout: '', stderr: '' })
  const headers = [
    { key: 'trace', value: '1' },
    { key: 'trace', value: 'a=b' },
  ]
  expect(await recordsOf('single')).toMatchObject([
    { key: 'user-1', value: 'two words', headers },
    { key: null, value: '', headers: [] },
    { key: null, value: '-5', headers: [] },
    { key: null, value: '{"status": 200}', headers: [] },
  ])
})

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
  ['echo hello | jackdaw produce t --input jsonl', /lines of text/],
  [`echo '{"a":1}' | jackdaw produce t --input jsonl`, /"value": \{"a": …\}/],
  ['jackdaw produce t --key k --input jsonl', /--key can't be used with JSON records/],
  ['jackdaw produce t two words', /one value, not 2/],
  ['jackdaw produce t v --header h', /--header must be NAME=VALUE/],
  ['jackdaw produce', /topic/],
  ['jackdaw consume objcts --tail 3', /there is no topic objcts; did you mean objects\?/],
  ['jackdaw consume t --outptu jsonl', /Try: jackdaw consume t --output jsonl/],
  ['jackdaw consume t --output yaml', /jsonl, objects or pretty/],
  ['jackdaw consume t --timeout-ms 1 --command-property fetch.min.bytes=x', /fetch\.min\.bytes/],
  ['echo x | jackdaw produce t --bootstrap-server nowhere', /jackdaw produce: /],
  ['jackdaw consume t --bootstrap-server nowhere --timeout-ms 1', /jackdaw consume: /],
  ['jackdaw produce t v --command-property linger.ms=x', /linger\.ms/],
])('%s fails with an explanation in plain words', async (line, words) => {
  const { stderr } = await session.sh(`${line} > /dev/null`)
  expect(stderr).toMatch(words)
  expect(stderr).not.toMatch(/org\.apache|java\.|Exception|\bERROR\b|\bWARN\b/)
})
