import { expect, test } from 'vitest'
import { CheckedHead } from '../../../../src/cli/tools/console-producer/head.ts'
import { heldBytesMax } from '../../../../src/host/look-ahead.ts'
import type { InputOptions } from '../../../../src/record-input/options.ts'
import { createParser } from '../../../../src/record-input/parser.ts'
import type { Parts, Taken } from '../../../../src/record-input/parts.ts'
import { chooseReading } from '../../../../src/record-input/reading.ts'
import { readPart } from '../../../../src/record-input/stages.ts'

const ids = Array.from({ length: 300 }, (_, i) => `${i}`)
const objects = ids.map((id) => `{"id":"${id}","text":"a\\nb"}`)
const show = ({ slices }: Taken, lines: Int32Array) =>
  Array.from(lines.subarray(0, slices.count), (line, i) =>
    [line, readPart(slices, i, 'key'), readPart(slices, i, 'value')].join(' '),
  )

test.each([
  [
    'CSV',
    'csv',
    ['id,text', ...ids.map((id) => `${id},"a\nb"`)].join('\n'),
    (i: number) => 2 * i + 2,
  ],
  ['JSON Lines', 'auto', objects.join('\n'), (i: number) => i + 1],
  ['an array', 'auto', `[\n${objects.join(',\n')}]`, (i: number) => i + 2],
] as const)(
  'the head of %s gives each record once, whatever memory it has',
  async (_, format, text, findLine) => {
    const options: InputOptions = { origin: 'stream', format, key: { kind: 'field', name: 'id' } }
    const onDoubt = () => {}
    const shares = []
    for (const spareBytes of [-1, 5000, 1_000_000]) {
      const bytes = Buffer.from(text)
      const reading = chooseReading(options, { bytes, isComplete: true, isFile: true }, onDoubt)!
      const parser = await createParser({ reading, options, topic: 't', onDoubt })
      const parts = parser.parts as Parts
      let checkedCount = 0
      const check = ({ slices }: Taken) => {
        checkedCount += slices.count
      }
      const head = new CheckedHead(
        { cutter: parser.cutter, parts },
        check,
        heldBytesMax + spareBytes,
      )
      for (let at = 0; at < bytes.length; at += 101) head.push(bytes.subarray(at, at + 101))
      head.finish()
      bytes.fill('?')

      const records = head.groups.flatMap((group) =>
        show(group.take(0, group.count), group.numbers),
      )
      shares.push(records.length === 0 ? 'none' : records.length < ids.length ? 'some' : 'all')
      const cutter = head.createCutter()
      for (const chunk of head.chunks)
        for (const lines of cutter.push(chunk))
          records.push(...show(parts.take(lines), lines.numbers))
      const last = cutter.finish()
      if (last !== null) records.push(...show(parts.take(last), last.numbers))
      expect(checkedCount).toBe(ids.length)
      expect(records).toEqual(ids.map((id, i) => `${findLine(i)} ${id} ${objects[i]}`))
    }
    expect(shares).toEqual(['none', 'some', 'all'])
  },
)

test('a head that was held as it came may be joined with the input that follows it', async () => {
  const options: InputOptions = { origin: 'stream', format: 'plain', key: { kind: 'none' } }
  const onDoubt = () => {}
  const sample = { bytes: Buffer.from('a\n'), isComplete: false, isFile: false }
  const reading = chooseReading(options, sample, onDoubt)!
  const parser = await createParser({ reading, options, topic: 't', onDoubt })
  const parts = parser.parts as Parts
  const head = new CheckedHead({ cutter: parser.cutter, parts }, () => {}, 0)
  for (const text of ['a\nb', 'b\nc']) head.push(Buffer.from(text))
  const cutter = head.createCutter()
  const records: string[] = []
  for (const chunk of [Buffer.concat([...head.chunks, Buffer.from('c\nd')]), Buffer.from('d\n')])
    for (const lines of cutter.push(chunk)) records.push(...show(parts.take(lines), lines.numbers))
  expect(records).toEqual(['1  a', '2  bb', '3  cc', '4  dd'])
})
