const padDigits = (name: string): string => name.replace(/\d+/g, (run) => run.padStart(20, '0'))

/** Numbers in names count by their value, so `v2` comes before `v10`. */
export function compareNames(left: string, right: string): number {
  const [a, b] = [padDigits(left), padDigits(right)]
  return (a === b ? left < right : a < b) ? -1 : 1
}

/** As Java compares strings: by UTF-16 code units. */
export const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)
