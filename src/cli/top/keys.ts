/** Keys and clicks from the bytes that a terminal sends. */
import { StringDecoder } from 'node:string_decoder'

export type InputEvent =
  /** A printable character is its own name. Other keys have names such as `up` or `ctrl-c`. */
  | { readonly kind: 'key'; readonly key: string }
  | { readonly kind: 'paste'; readonly text: string }
  /** Columns and rows count from 0. */
  | {
      readonly kind: 'mouse'
      readonly action: 'press' | 'wheel-up' | 'wheel-down'
      readonly x: number
      readonly y: number
    }

const names: { readonly [sequence: string]: string } = {
  ...{ '[A': 'up', '[B': 'down', '[C': 'right', '[D': 'left' },
  ...{ OA: 'up', OB: 'down', OC: 'right', OD: 'left', OH: 'home', OF: 'end' },
  ...{ '[H': 'home', '[F': 'end', '[1~': 'home', '[4~': 'end', '[7~': 'home', '[8~': 'end' },
  ...{ '[5~': 'page-up', '[6~': 'page-down', '[3~': 'delete', '[2~': 'insert', '[Z': 'back-tab' },
}

const controls: { readonly [character: string]: string } = {
  '\r': 'enter',
  '\n': 'enter',
  '\t': 'tab',
  '\u007f': 'backspace',
  '\b': 'backspace',
}

const pasteBegin = '\u001b[200~'
const pasteEnd = '\u001b[201~'
const mouse = /^\u001b\[<(\d+);(\d+);(\d+)([Mm])/
const sequence = /^\u001b(\[[0-9;]*[A-Za-z~]|O[A-Z])/
const unfinished = /^\u001b(\[[<0-9;]*|O)?$/

export class KeyReader {
  readonly #decoder = new StringDecoder('utf8')
  #text = ''

  /** Keeps an incomplete escape sequence until more bytes arrive or `rest` is called. */
  read(bytes: Uint8Array): InputEvent[] {
    this.#text += this.#decoder.write(Buffer.from(bytes))
    const events: InputEvent[] = []
    while (this.#text !== '') {
      const event = this.#next()
      if (event === 'wait') break
      if (event !== null) events.push(event)
    }
    return events
  }

  /** Whether an escape sequence is incomplete. It may also be just the Esc key. */
  get isWaiting(): boolean {
    return this.#text !== ''
  }

  /** Ends an incomplete escape sequence. */
  rest(): InputEvent[] {
    const isEscape = this.#text === '\u001b'
    if (this.#text.startsWith(pasteBegin)) return []
    this.#text = ''
    return isEscape ? [{ kind: 'key', key: 'escape' }] : []
  }

  #next(): InputEvent | 'wait' | null {
    const text = this.#text
    if (text.startsWith(pasteBegin)) {
      const end = text.indexOf(pasteEnd)
      if (end < 0) return 'wait'
      this.#text = text.slice(end + pasteEnd.length)
      return { kind: 'paste', text: text.slice(pasteBegin.length, end) }
    }
    if (unfinished.test(text)) return 'wait'
    const click = mouse.exec(text)
    if (click !== null) {
      this.#text = text.slice(click[0].length)
      return mouseEvent(click)
    }
    const found = sequence.exec(text)
    if (found !== null) {
      this.#text = text.slice(found[0].length)
      const key = names[found[1]!]
      return key === undefined ? null : { kind: 'key', key }
    }
    const character = String.fromCodePoint(text.codePointAt(0)!)
    this.#text = text.slice(character.length)
    return { kind: 'key', key: keyOf(character) }
  }
}

function keyOf(character: string): string {
  if (character === '\u001b') return 'escape'
  const named = controls[character]
  if (named !== undefined) return named
  const code = character.charCodeAt(0)
  return code < 32 ? `ctrl-${String.fromCharCode(code + 96)}` : character
}

const wheelUp = 64
const wheelDown = 65

function mouseEvent([, button, x, y, end]: RegExpExecArray): InputEvent | null {
  const place = { x: Number(x) - 1, y: Number(y) - 1 }
  if (Number(button) === wheelUp) return { kind: 'mouse', action: 'wheel-up', ...place }
  if (Number(button) === wheelDown) return { kind: 'mouse', action: 'wheel-down', ...place }
  return Number(button) === 0 && end === 'M' ? { kind: 'mouse', action: 'press', ...place } : null
}
