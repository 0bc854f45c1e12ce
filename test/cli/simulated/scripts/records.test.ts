/** `jackdaw produce` and `jackdaw consume` write and read records as JSON. */
import { expect, test } from 'vitest'
import { Script } from './script.ts'

const script: Script = new Script(async () => {
  await script.sh('topics --create --topic objects && topics --create --topic single')
})

/** Reads everything without a group, and ends. */
const all = '--to now'

/** The records of a topic as lines of JSON, without partition, offset and timestamp. */
async function recordsOf(topic: string): Promise<unknown[]> {
  const { stdout } = await script.sh(`jackdaw consume ${topic} ${all}`)
  return lines(stdout).map((line) => {
    const { key, value, headers, partition, timestamp } = JSON.parse(line)
    return { key, value, headers, partition, timestamp }
  })
}

const lines = (text: string) => text.split('\n').filter((line) => line !== '')

test('produce takes a JSON value, and headers as an object', async () => {
  const { sh } = script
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
  const { sh } = script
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

test.each([
  ['echo hello | jackdaw produce t --input jsonl', /lines of text/],
  [`echo '{"a":1}' | jackdaw produce t --input jsonl`, /"value": \{"a": …\}/],
  ['jackdaw produce t --key k --input jsonl', /--key can't be used with JSON records/],
  ['jackdaw produce t two words', /one value, not 2/],
  ['jackdaw produce t v --header h', /--header must be NAME=VALUE/],
  ['jackdaw produce', /topic/],
  ['jackdaw consume objcts --tail 3', /there is no topic objcts; did you mean objects\?/],
  ['jackdaw consume t --output yaml', /jsonl, objects or pretty/],
  ['jackdaw consume t --timeout-ms 1 --command-property fetch.min.bytes=x', /fetch\.min\.bytes/],
  ['echo x | jackdaw produce t --bootstrap-server nowhere', /jackdaw produce: /],
  ['jackdaw consume t --bootstrap-server nowhere --timeout-ms 1', /jackdaw consume: /],
  ['jackdaw produce t v --command-property linger.ms=x', /linger\.ms/],
])('%s fails with an explanation in plain words', async (line, words) => {
  const { stderr } = await script.sh(`${line} > /dev/null`)
  expect(stderr).toMatch(words)
  expect(stderr).not.toMatch(/org\.apache|java\.|Exception|\bERROR\b|\bWARN\b/)
})
