/** Parts of the page that run without a browser. */
import { describe, expect, test } from 'vitest'
import { hexDump } from '../../../src/ui/web/hex.ts'
import { messageQuery } from '../../../src/ui/web/message-query.ts'
import { plain, plainLines } from '../../../src/ui/web/plain.ts'
import { Tail } from '../../../src/ui/web/tail.ts'

describe('text of the cluster is shown as plain text', () => {
  test.each([
    ['an escape sequence', '\u001b[31mred', '\\u001b[31mred'],
    ['a character that changes the direction of text', 'a\u202eb', 'a\\u202eb'],
    ['a zero-width space', 'a\u200bb', 'a\\u200bb'],
    ['a line feed in a row of a table', 'a\nb', 'a b'],
    ['letters of any language', 'žluťoučký 漢字 🐦', 'žluťoučký 漢字 🐦'],
  ])('%s', (_, text, shown) => {
    expect(plain(text)).toBe(shown)
  })

  test('keeps the line breaks of a record', () => {
    expect(plainLines('a\n\tb\u0007')).toBe('a\n\tb\\u0007')
  })
})

describe('the address of the message browser', () => {
  const queryOf = (text: string) => messageQuery('orders', new URLSearchParams(text))

  test.each([
    ['', 'newest'],
    ['from=oldest', 'oldest'],
    ['from=live', 'live'],
    ['from=offset:9007199254740993', { offset: 9007199254740993n }],
    ['from=time:2026-11-25T09:00:00Z', { time: Date.UTC(2026, 10, 25, 9) }],
    ['from=nonsense', 'newest'],
  ])('the search starts at "%s"', (text, from) => {
    expect(queryOf(text).from).toEqual(from)
  })

  test('a filter has all given conditions and no others', () => {
    expect(queryOf('filter=a&key=k&where=%24.b%3D1&partition=2')).toMatchObject({
      partitions: [2],
      filter: { text: 'a', key: 'k', where: ['$.b=1'] },
    })
    expect(queryOf('')).not.toHaveProperty('partitions')
    expect(queryOf('').filter).toEqual({ text: '', ignoresCase: true })
  })
})

describe('the tail of a topic', () => {
  test('keeps its rows in place while records arrive', () => {
    const tail = new Tail<number>()
    tail.add([1, 2, 3])
    const view = tail.view({ isReversed: true })
    tail.add([4])
    expect([view.length, view.at(0), view.at(2), view.at(3)]).toEqual([3, 3, 1, undefined])
    expect(tail.view({ isReversed: false }).at(3)).toBe(4)
  })

  test('drops old records for new ones', () => {
    const tail = new Tail<number>()
    for (let start = 0; start < 220_000; start += 1000) {
      tail.add(Array.from({ length: 1000 }, (_, index) => start + index))
    }
    const view = tail.view({ isReversed: false })
    expect([view.length, view.added, view.at(0), view.at(49_999)]).toEqual([
      50_000, 220_000, 170_000, 219_999,
    ])
  })
})

test('bytes are shown with their offsets and as characters', () => {
  const bytes = new TextEncoder().encode('seventeen letters\u0001')
  expect(hexDump(bytes)).toBe(
    `000000  73 65 76 65 6e 74 65 65 6e 20 6c 65 74 74 65 72  seventeen letter
000010  73 01                                            s.`,
  )
})
