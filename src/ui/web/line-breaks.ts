/**
 * Form controls change line breaks: a `textarea` turns CR LF and CR into LF, and an `input` drops
 * both. These functions keep the line breaks that the user hasn't edited.
 */

export type Control = 'textarea' | 'input'

const dropped = { textarea: /\r(?=\n)/g, input: /[\r\n]/g }

/** The value that a control has when it is given the text. */
export const showIn = (control: Control, text: string): string =>
  text.replaceAll(dropped[control], '').replaceAll('\r', '\n')

/** Applies an edit to `text`, given the value that its control has afterwards. */
export function applyEdit(control: Control, text: string, edited: string): string {
  const shown = showIn(control, text)
  if (shown === text) return edited
  const shorter = Math.min(shown.length, edited.length)
  let before = 0
  while (before < shorter && shown[before] === edited[before]) before++
  let after = 0
  while (before + after < shorter && shown.at(-1 - after) === edited.at(-1 - after)) after++
  const locate = (shownIndex: number): number => {
    let position = shownIndex
    for (const { index } of text.matchAll(dropped[control])) {
      if (index >= position) break
      position++
    }
    return position
  }
  const inserted = edited.slice(before, edited.length - after)
  const head = text.slice(0, locate(before))
  const tail = inserted + text.slice(locate(shown.length - after))
  // A lone CR and a following LF would merge into one line break.
  return head.endsWith('\r') && tail.startsWith('\n') ? `${head}\n${tail}` : head + tail
}
