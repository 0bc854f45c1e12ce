/** Lets a flowing input go on after a line that is too large, or isn't UTF-8. */
import { spanWidth } from '../protocol/batch/spans.ts'
import type { IsFlowing } from './doubt.ts'
import type { Stage } from './stages.ts'

const positionMax = 2 ** 31 - 1

export class BadLines {
  /** Whether to go on. Otherwise such a line is an error. */
  readonly arePassed: IsFlowing
  /** By line number: how many bytes the stand-in for a line that was too large lacks. */
  readonly missingBytes = new Map<number, number>()

  constructor(isFlowing: IsFlowing) {
    this.arePassed = isFlowing
  }

  /**
   * Gives each stand-in the size of its line, for the producer's message. The producer refuses it
   * for its size alone, so it never reads that range. This must be the last stage.
   */
  readonly restoreSizes: Stage = (taken, lines) => {
    const { spans, count } = taken.slices
    for (let i = 0; i < count && this.missingBytes.size > 0; i++) {
      const end = i * spanWidth + 3
      spans[end] = Math.min(spans[end]! + (this.missingBytes.get(lines[i]!) ?? 0), positionMax)
      this.missingBytes.delete(lines[i]!)
    }
    return taken
  }
}
