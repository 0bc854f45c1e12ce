/** The way of an update from the server to the lists of the page. */
import { expect, test } from 'vitest'
import type { TopicView } from '../../../src/inspect/types.ts'
import { Updates } from '../../../src/ui/server/updates.ts'
import { changed } from '../../../src/ui/web/changed.ts'
import { linesOf } from '../../../src/ui/web/lines.ts'
import { sampleViews } from '../../support/sample-views.ts'

test.each([1, 2, 7, 1000])('lines that arrive in chunks of %i bytes stay whole', async (size) => {
  const bytes = new TextEncoder().encode('{"name":"Müller 🐦"}\n\nlast\ncut off')
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      for (let at = 0; at < bytes.length; at += size) controller.enqueue(bytes.slice(at, at + size))
      controller.close()
    },
  })
  const lines: string[] = []
  for await (const line of linesOf(body)) lines.push(line)
  expect(lines).toEqual(['{"name":"Müller 🐦"}', '', 'last'])
})

test('the topics of the page follow those of the server', () => {
  const viewOf = (topics: { [name: string]: number }) =>
    sampleViews({
      topics: Object.entries(topics).map(([name, partitions]) => ({ name, partitions })),
    }).view
  const watched = {
    ...sampleViews({ topics: [] }),
    view: viewOf({ orders: 1, old: 1 }),
    topic: () => null,
  }
  const updates = new Updates(watched)
  const next = (topics: Map<string, TopicView>) =>
    changed(topics, updates.next({}, 'full').topics, ({ name }) => name)
  const first = next(new Map())
  expect(next(first)).toBe(first)
  watched.view = viewOf({ orders: 4, payments: 2 })
  expect([...next(first).values()].map(({ name, partitions }) => [name, partitions])).toEqual([
    ['orders', 4],
    ['payments', 2],
  ])
  expect([...first.keys()]).toEqual(['orders', 'old'])
})
