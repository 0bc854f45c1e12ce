/** Redraws text in place on a terminal. */

import { stripVTControlCharacters } from 'node:util'
import { cutToWidth, widthOf } from './characters.ts'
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

/** Cuts a line to the width, so that the terminal does not wrap it. */
export function cutLine(line: string, width: number): string {
  if (widthOf(stripVTControlCharacters(line)) <= width) return line
  let left = width - 1
  const pieces = line.split(ansi).map((piece, i) => {
    // Every other piece is a colour code, which has no width. All of them stay, so that each colour
    // ends.
    if (i % 2 === 1) return piece
    const isCut = widthOf(piece) > left
    const part = isCut ? cutToWidth(piece, left) : piece
    const isEnd = isCut && left > 0
    left = isCut ? 0 : left - widthOf(piece)
    return isEnd ? `${part}…` : part
  })
  return pieces.join('')
}

const ansi = /(\u001b\[[0-9;]*m)/
