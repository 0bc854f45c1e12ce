import { type Lines, loadLines, splitLines } from '../protocol/batch/engine/engine.ts'
import { spanWidth } from '../protocol/batch/spans.ts'
import type { Parts } from './parts.ts'

/** Takes each piece of the input as the value of a record. */
export const valueParts: Parts = {
  take(given) {
    const lines = loadLines(given)
    const spans = splitLines(lines, null, { isKeyOptional: true })?.spans ?? listSpans(lines)
    return { slices: { source: lines.source, spans, count: lines.count }, partitions: null }
  },
}

/** For pieces that don't fit into the engine's memory. */
function listSpans({ bounds, count }: Lines): Int32Array {
  const spans = new Int32Array(count * spanWidth)
  for (let i = 0; i < count; i++) {
    spans.set([-1, -1, bounds[i * 2]!, bounds[i * 2 + 1]!], i * spanWidth)
  }
  return spans
}
