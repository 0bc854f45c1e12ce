import { expect, test } from 'vitest'
import { Grid } from '../../../src/cli/top/grid.ts'
import { RecordView } from '../../../src/cli/top/record-view.ts'
import type { Console } from '../../../src/cli/top/view.ts'
import type { MessageView, PartView } from '../../../src/inspect/messages/types.ts'

const buildPart = (text: string) =>
  ({ kind: 'text', text, size: text.length, isCut: false }) as PartView

test('a stack trace in a header is collapsed until the user expands it', () => {
  const trace = Array.from({ length: 60 }, (_, index) => `at frame${index}`).join('\n')
  const message = {
    ...{ topic: 'dead', partition: 0, offset: 0n, timestamp: 0n, isAppendTime: false, key: null },
    value: buildPart('the order'),
    headers: [
      { key: 'trace', value: buildPart(trace) },
      { key: 'origin', value: buildPart('orders') },
    ],
  } as unknown as MessageView
  const view = new RecordView({} as Console, { message })
  const draw = () => {
    const grid = new Grid(80, 24)
    view.draw(grid, { x: 0, y: 0, width: 80, height: 24 })
    return grid.lines().join('\n')
  }
  expect(draw()).toMatch(/58 more lines, press e to expand\s+origin: orders[\s\S]*the order/)
  view.press('e')
  expect(draw()).toContain('at frame15')
})
