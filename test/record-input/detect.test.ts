import { expect, test } from 'vitest'
import { detectFormat } from '../../src/record-input/detect.ts'

test.each([
  ['hello\n', 'text'],
  ['[INFO] up\n', 'text'],
  ['[1]\n[2]\n', 'text'],
  ['[\n  1,\n  2\n]\n', 'list'],
  ['\n{"id":1}\n', 'value'],
  ['{"id": 1,\n "value": 2}', 'value'],
  ['[\n  {\n    "id": 1\n  }\n]\n', 'value'],
  ['{\r\n  "key": "a"\r\n}\r\n', 'record'],
  ['[]\n[{"value":1}]', 'record'],
  ['{"topic":"t","partition":0,"offset":0,"payload":null}\n', 'kcat'],
])('%j has %s items, wherever the input pauses', (text, items) => {
  const input = Buffer.from(text)
  const whole = detectFormat(input, true)
  expect(whole?.items).toBe(items)
  for (let end = 0; end <= input.length; end++) {
    expect(detectFormat(input.subarray(0, end), false) ?? whole, `after ${end} bytes`).toEqual(
      whole,
    )
  }
})
