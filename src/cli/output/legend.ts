import { type Cell, toned } from './sheet.ts'

/** A note for each of the marks, such as `≤` or `?`, that one of the figures has. */
export function explainMarks(
  figures: readonly string[],
  meanings: Readonly<Record<string, string>>,
): Cell[] {
  return Object.entries(meanings)
    .filter(([mark]) => figures.some((text) => text.includes(mark)))
    .map(([mark, meaning]) => toned(`${mark} ${meaning}`, 'dim'))
}
