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

const array = '[\n  {"id": 1},\n  {"id": 2}\n]\n'

test.each([
  ['a comment', `// orders\n${array}`],
  ['a block comment', `/*\r\n * orders\r\n */\r\n\r\n${array}`],
  ['a Markdown fence', `Here you are:\n\`\`\`json\n${array}\`\`\`\nAnything else?\n`],
  ['a comment on the same line', `/* orders */ ${array}`],
  ['a title', `Orders\n${array}`],
  ['a comment, with formatted objects', '# orders\n{\n  "id": 1\n}\n{\n  "id": 2\n}\n'],
  ['a comment, with a trailing comma', '// orders\n[\n  {"id": 1},\n]\n'],
  ['a comment, with scalars', '// ids\n[\n  1,\n  2\n]\n'],
  ['a comment, on one line', '// orders\n[{"id": 1}, {"id": 2}]\n'],
])('a JSON document after %s is rejected', (_, text) => {
  expect(() => detectFormat(Buffer.from(text), true)).toThrow('starts a JSON document')
})

test.each([
  ['a log with a dump', `INFO response:\n${array}INFO done\n`],
  ['a log with a heading', '# started\n[12:00] up\n'],
  ['an INI file', '# settings\n[main]\na=1\n'],
  ['a shell script', '#!/bin/sh\n{\n  echo\n}\n'],
  ['a comment before objects on their own lines', '# orders\n{"id": 1}\n'],
  ['Python with a comment in a list', 'CASES = [\n  # first\n  {\n    "id": 1,\n  },\n]\n'],
  ['Python with a docstring', '"""Doc.\n```\n{\n"a": 1\n}\n```\n"""\nimport os\nprint(os)\n'],
  ['Markdown with an example', `Usage\n\`\`\`json\n${array}\`\`\`\n${'More text.\n'.repeat(5)}`],
  ['a manual with a long example', `# Report\n[\n${'1,\n'.repeat(99)}1]\n${'Text.\n'.repeat(60)}`],
  ['a log with a dump below a rule', `up\n-----\n${array}${'2027-01-04 INFO ok\n'.repeat(5)}`],
])('%s is text', (_, text) => {
  expect(detectFormat(Buffer.from(text), true)?.items).toBe('text')
})
