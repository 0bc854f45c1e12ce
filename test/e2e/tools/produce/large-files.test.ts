/** A large file of lines is read twice, for the check and to be sent, instead of being held. */
import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { useProducer } from './harness.ts'

const { produce, writeFile, sh } = useProducer()

const mebibyte = 1024 * 1024
/** The lines don't end where the chunks do. */
const createLines = (mebibytes: number) =>
  Array.from({ length: mebibytes * 105 }, (_, i) => `${i} `.padEnd(9999, 'abcdefg'))
const lines = createLines(9)
const text = `${lines.join('\n')}\n`
const hash = (content: string) => createHash('md5').update(content).digest('hex')

test.each([
  ['from its start', text, '', text],
  ['from where the shell has left it', `header\n${text}`, 'read header;', text],
  ['without its byte-order mark', `\ufeff${text}`, '', text],
  ['with its unfinished last line', text.trimEnd(), '', text],
  ['beyond the checked part', `${createLines(66).join('\n')}\n`, '', null],
])('a redirected file is sent %s', async (name, content, before, expected) => {
  const [path, topic] = [writeFile('large', content), name.replace(/\W/g, '-')]
  const { stdout, stderr } = await sh(
    `{ ${before} jackdaw produce ${topic}; cat; } < ${path} &&
    jackdaw consume ${topic} --to end --output plain | node -e '
      console.log(crypto.createHash("md5").update(fs.readFileSync(0)).digest("hex"))'`,
  )
  expect(stdout, stderr).toBe(`${hash(expected ?? content)}\n`)
})

test('a fault at the end of the checked part leaves nothing behind, and a later one is found too', async () => {
  for (const [mebibytes, outcome] of [
    [9, 'Nothing was sent.'],
    [66, 'Wrote 6,930 records to faulty.'],
  ] as const) {
    const path = writeFile(
      'faulty',
      `${createLines(mebibytes).join('\n')}\n{"key":"a","value":"b"}\n`,
    )
    const { code, stderr } = await sh(`jackdaw produce faulty < ${path}`)
    expect(code).toBe(1)
    expect(stderr).toContain(`Line ${mebibytes * 105 + 1} is a whole record`)
    expect(stderr).toContain(outcome)
  }
})

const bytes = Buffer.from(text)
/** The first look at the file is part of the check. */
const changeTo = (changed: Buffer) => (count: number) => (count === 0 ? bytes : changed)

test('a file that grows after its end was checked is sent as it was', async () => {
  const reread = changeTo(Buffer.from(`${text}more\n`))
  const { code, records } = await produce([], bytes, { reread })
  expect(code).toBe(0)
  expect(hash(records.map(({ value }) => value).join())).toBe(hash(lines.join()))
})

test.each([
  ['changed', Buffer.from(bytes).fill('X', mebibyte + 5, mebibyte + 6)],
  ['truncated', bytes.subarray(0, mebibyte + 5)],
])(
  'a file that is %s after the check fails, and only checked lines are sent',
  async (_, changed) => {
    const { code, said, records } = await produce([], bytes, { reread: changeTo(changed) })
    const count = Math.floor(mebibyte / 10_000)
    expect(code).toBe(1)
    expect(said).toContain('The input file was changed or truncated while it was being read')
    expect(said).toContain(`Wrote ${count} records to T.`)
    expect(hash(records.map(({ value }) => value).join())).toBe(hash(lines.slice(0, count).join()))
  },
)

test.each([
  ['whose position is unknown', [], undefined],
  ['whose position was reported wrongly', [], () => bytes.subarray(7)],
  ['that is converted', ['--input-encoding', 'latin1'], changeTo(Buffer.alloc(0))],
])('a file %s is held', async (_, words, reread) => {
  const { code, records } = await produce(words, bytes, reread && { reread })
  expect(code).toBe(0)
  expect(records).toHaveLength(lines.length)
})
