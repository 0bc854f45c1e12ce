/**
 * Control characters and marks that change the direction of text, which would change how the text
 * around them looks. They are shown as JSON writes them.
 */
const active = /[\0-\x1f\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g

const escaped = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

/** For one line. */
export const plain = (text: string): string =>
  text.replace(active, (character) => (/[\n\t\r]/.test(character) ? ' ' : escaped(character)))

/** For text of several lines. */
export const plainLines = (text: string): string =>
  text.replace(active, (character) => (/[\n\t]/.test(character) ? character : escaped(character)))
