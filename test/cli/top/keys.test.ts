import { expect, test } from 'vitest'
import { type InputEvent, KeyReader } from '../../../src/cli/top/keys.ts'

const keys = (...names: string[]): InputEvent[] => names.map((key) => ({ kind: 'key', key }))

test.each<[string, string, InputEvent[]]>([
  ['letters', 'jK?', keys('j', 'K', '?')],
  ['a character of four bytes', '🚚', keys('🚚')],
  ['arrows in both modes of a terminal', '\u001b[A\u001bOB', keys('up', 'down')],
  [
    'the keys for pages, start and end',
    '\u001b[5~\u001b[6~\u001b[H\u001b[4~',
    keys('page-up', 'page-down', 'home', 'end'),
  ],
  ['control keys', '\r\t\u007f\u0003\u0006', keys('enter', 'tab', 'backspace', 'ctrl-c', 'ctrl-f')],
  ['an unknown sequence, which is ignored', '\u001b[15~q', keys('q')],
  ['pasted text', '\u001b[200~a\nq\u001b[201~', [{ kind: 'paste', text: 'a\nq' }]],
  [
    'a click, its release, and the wheel',
    '\u001b[<0;5;3M\u001b[<0;5;3m\u001b[<65;1;1M',
    [
      { kind: 'mouse', action: 'press', x: 4, y: 2 },
      { kind: 'mouse', action: 'wheel-down', x: 0, y: 0 },
    ],
  ],
])('reads %s', (_, text, expected) => {
  const bytes = Buffer.from(text)
  expect(new KeyReader().read(bytes)).toEqual(expected)
  const byByte = new KeyReader()
  expect([...bytes].flatMap((byte) => byByte.read(Uint8Array.of(byte)))).toEqual(expected)
})

test('Esc is a key of its own if no sequence follows', () => {
  const reader = new KeyReader()
  expect(reader.read(Buffer.from('\u001b'))).toEqual([])
  expect(reader.isWaiting).toBe(true)
  expect(reader.rest()).toEqual(keys('escape'))
  expect(reader.isWaiting).toBe(false)
})
