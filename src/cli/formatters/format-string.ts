/** `--format`: kcat's format strings. */
import type { OutputBuffer } from '../../base/output-buffer.ts'
import { refused } from '../../compat/tool-error.ts'
import { Layout, printRecord, queueRecord, type Step } from '../../protocol/batch/engine/printer.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import type { Formatter } from './formatter.ts'

/** The topic and the partition become text once they're known. */
type Token = Step | 'topic' | 'partition'

const tokens: { readonly [letter: string]: Token } = {
  s: ['value'],
  /** rpk's name for the value. */
  v: ['value'],
  S: ['valueSize'],
  R: ['valueSizeBytes'],
  k: ['key'],
  K: ['keySize'],
  T: ['timestamp'],
  h: ['kcatHeaders', 'NULL'],
  t: 'topic',
  p: 'partition',
  o: ['offset'],
  '%': ['text', '%'],
}

/** kcat would print these as text. Other braces, as in `%k{%s}`, are text here too. */
const modifiers = [
  [
    /%[vk]\{(?:hex|base64|base64raw|json|unpack[[{#].*?[\]}#])\}/,
    'to decode keys or values, use --key-format or --value-format',
  ],
  [/%t\{(?:hex|base64|base64raw|unpack[[{#].*?[\]}#])\}/, "%t prints the topic's name"],
  [
    /%[KTpo]\{(?:ascii|number|byte|bool|hex(?:4|8|16|32|64)?|(?:big|little)(?:8|16|32|64))\}/,
    "numbers are printed in decimal, except for %R, the value's size in four bytes",
  ],
  [/%h\{.*%.*\}/, '%h alone prints the headers as name=value, separated by commas'],
] as const

/** Throws for a format that kcat would refuse, or that was probably meant as something else. */
export function parseFormatString(format: string): Formatter {
  if (!format.includes('%')) {
    throw refused(
      `--format needs a format string such as '%k %s\\n', not "${format}"; to keep waiting for ` +
        'records, use --follow, and for JSON or plain values, use --output',
    )
  }
  // A percent sign that is escaped starts no token.
  const unescaped = format.replaceAll('%%', '_')
  for (const [pattern, advice] of modifiers) {
    const found = pattern.exec(unescaped)
    if (found !== null) throw refused(`--format doesn't support rpk's ${found[0]}; ${advice}`)
  }
  const parts = format.split(/%(.?)/su).map((part, index): Token => {
    if (index % 2 === 0) return ['text', unescapeText(part)]
    if (Object.hasOwn(tokens, part)) return tokens[part]!
    const known = Object.keys(tokens).map((letter) => `%${letter}`)
    throw refused(`--format has no token %${part}; use one of ${known.join(' ')}`)
  })
  return new FormatString(parts.filter((part) => part[0] !== 'text' || part[1]!.length > 0))
}

const escapes: { readonly [letter: string]: string } = { n: '\n', r: '\r', t: '\t' }

/**
 * As kcat reads numbers with C's `strtoul`, `\x` takes every hexadecimal digit that follows, `\010`
 * is octal and `\10` decimal. Unlike kcat's, a text doesn't end at a zero byte.
 */
function unescapeText(text: string): Uint8Array {
  const unescaped = Buffer.from(text)
    .toString('latin1')
    .replaceAll(
      /\\(?:(?:x(?:0[xX])?|0[xX])([\da-fA-F]+)|(0[0-7]*)|(\d+)|(.))/gs,
      (_, hex?: string, octal?: string, decimal?: string, other?: string) => {
        if (other !== undefined) return escapes[other] ?? other
        const number = BigInt(hex ? `0x${hex}` : octal ? `0o${octal}` : decimal!)
        return String.fromCharCode(Number(number % 256n))
      },
    )
  return Buffer.from(unescaped, 'latin1')
}

class FormatString implements Formatter {
  readonly #tokens: readonly Token[]
  readonly #layouts = new Map<string, Layout>()
  #last: { readonly topic: string; readonly partition: number; readonly layout: Layout } | null =
    null

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens
  }

  write(record: RecordView, out: OutputBuffer): void {
    printRecord(this.#getLayout(record), record.cursor, out)
  }

  queue(record: RecordView, out: OutputBuffer): void {
    queueRecord(this.#getLayout(record), record.cursor, out)
  }

  #getLayout({ topic, partition }: RecordView): Layout {
    if (this.#last?.partition === partition && this.#last.topic === topic) return this.#last.layout
    const texts = { topic, partition: String(partition) }
    const key = `${topic} ${partition}`
    const layout =
      this.#layouts.get(key) ??
      new Layout(
        this.#tokens.map((token) => (typeof token === 'string' ? ['text', texts[token]] : token)),
      )
    this.#layouts.set(key, layout)
    this.#last = { topic, partition, layout }
    return layout
  }
}
