/**
 * Java's String.split: removes empty pieces at the end, but leaves a text without a separator
 * whole.
 */
export function javaSplit(text: string, separator: string | RegExp): string[] {
  const pieces = text.split(separator)
  // An empty text gives one piece. A text of separators alone gives none.
  while (pieces.length > 1 && pieces.at(-1) === '') pieces.pop()
  return pieces.length === 1 && text !== '' && pieces[0] === '' ? [] : pieces
}

/** `%-15s` in Java's formatter. Longer text is not cut. */
export function left(value: unknown, width: number): string {
  return String(value).padEnd(width)
}

/**
 * Whether the text is `true`, in any case and with blanks around it. Kafka's tools treat everything
 * else as false.
 */
export function isJavaTrue(text: string | undefined): boolean {
  return text !== undefined && text.trim().toLowerCase() === 'true'
}

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

/**
 * Java's `new String(bytes, UTF_8)`. An encoded surrogate becomes one replacement character, where
 * TextDecoder gives one for each byte.
 */
export function javaUtf8(bytes: Uint8Array): string {
  let text = ''
  let start = 0
  for (let at = bytes.indexOf(0xed); at >= 0; at = bytes.indexOf(0xed, at + 1)) {
    if ((bytes[at + 1]! & 0xe0) !== 0xa0) continue
    text += `${utf8.decode(bytes.subarray(start, at))}\ufffd`
    start = at + ((bytes[at + 2]! & 0xc0) === 0x80 ? 3 : 2)
  }
  return text + utf8.decode(bytes.subarray(start))
}
