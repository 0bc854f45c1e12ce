/** Redraws text in place on a terminal. */
import { own } from './terminal-guard.ts'

const home = '\u001b[H'
const clearLine = '\u001b[K'
const clearBelow = '\u001b[J'

export type Drawn = (text: string) => string

/** Prints each text after the previous one. */
export const inTurn: Drawn = (text) => text

/**
 * Returns a function that draws each text over the previous one. Only the first text clears the
 * screen: terminals keep cleared lines in their scrollback, which would fill up.
 */
export function redrawn(): Drawn {
  let isFirst = true
  return (text) => {
    const before = isFirst ? `${home}${clearBelow}` : home
    isFirst = false
    return `${own(before)}${text.replaceAll('\n', own(`${clearLine}\n`))}${own(clearBelow)}`
  }
}
