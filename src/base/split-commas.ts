/** The items of a comma-separated list, trimmed, without the empty ones. */
export const splitCommas = (text = ''): string[] =>
  text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '')
