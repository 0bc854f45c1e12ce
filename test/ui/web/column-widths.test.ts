import { expect, test } from 'vitest'
import type { Column } from '../../../src/inspect/watch/columns.ts'
import { layOut, type Widths } from '../../../src/ui/web/parts/column-widths.ts'

type Text = { readonly width: number; readonly rank?: number; readonly isNumber?: boolean }

/** Lays out columns whose widest texts have these widths. */
function templateOf(texts: { readonly [title: string]: Text }, room: number, widths: Widths = {}) {
  const columns = Object.entries(texts).map(
    ([title, { rank = 0, isNumber = false }]): Column<null> => ({
      ...{ title, rank, isNumber, help: '', text: () => '', value: () => null },
    }),
  )
  const textWidth = ({ title }: Column<null>) => texts[title]!.width
  return layOut(columns, { room, widths, textWidth }).template
}

const state = { width: 150, rank: 4 }

test.each([
  [
    'a long name gets the room that other columns do not need',
    templateOf({ TOPIC: { width: 500 }, LAG: { width: 60, isNumber: true } }, 700),
    'minmax(500px, 2fr) 60px',
  ],
  [
    'a state is whole beside free room',
    templateOf({ GROUP: { width: 100 }, STATE: state }, 600),
    'minmax(100px, 2fr) minmax(150px, 1fr)',
  ],
  [
    'a long name is cut before a column is left out',
    templateOf({ TOPIC: { width: 500 }, STATE: state }, 420),
    'minmax(274px, 2fr) minmax(130px, 1fr)',
  ],
  [
    'the least important column is left out first',
    templateOf({ TOPIC: { width: 500 }, STATE: state }, 300),
    'minmax(300px, 2fr)',
  ],
  [
    'an unimportant column is left out for a whole name',
    templateOf({ TOPIC: { width: 400 }, STATE: { width: 150, rank: 5 } }, 500),
    'minmax(400px, 2fr)',
  ],
  [
    'a time is never cut',
    templateOf({ TIME: { width: 140 }, VALUE: { width: 900 } }, 250, {
      TIME: 'time',
      VALUE: '1fr',
    }),
    '140px minmax(0px, 1fr)',
  ],
])('%s', (_, template, expected) => {
  expect(template).toBe(expected)
})
