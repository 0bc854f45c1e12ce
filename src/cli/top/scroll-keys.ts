/**
 * The number of rows that a key scrolls, as in `less`. Undefined for other keys. `height` is the
 * number of rows on the screen.
 */
export function rowsFor(key: string, height: number): number | undefined {
  const page = Math.max(1, height - 1)
  const moves: { readonly [key: string]: number } = {
    ...{ up: -1, k: -1, down: 1, j: 1 },
    ...{ 'page-up': -page, 'ctrl-b': -page, 'page-down': page, 'ctrl-f': page, ' ': page },
    ...{ 'ctrl-u': -Math.ceil(page / 2), 'ctrl-d': Math.ceil(page / 2) },
    ...{ home: -Infinity, g: -Infinity, end: Infinity, G: Infinity },
  }
  return Object.hasOwn(moves, key) ? moves[key] : undefined
}
