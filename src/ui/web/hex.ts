import type { PartView } from '../../inspect/messages/types.ts'

export function bytesOf({ kind, text }: PartView): Uint8Array {
  if (kind !== 'binary') return new TextEncoder().encode(text)
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0))
}

const hexOf = (byte: number): string => byte.toString(16).padStart(2, '0')

export const hexText = (bytes: Uint8Array): string => Array.from(bytes, hexOf).join(' ')

/** Lines as `hexdump -C` prints them, with `width` bytes each. */
export function hexDump(bytes: Uint8Array, width = 16): string {
  const lines: string[] = []
  for (let start = 0; start < bytes.length; start += width) {
    const part = [...bytes.subarray(start, start + width)]
    const digits = part
      .map(hexOf)
      .join(' ')
      .padEnd(3 * width)
    const text = part.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.'))
    lines.push(`${start.toString(16).padStart(6, '0')}  ${digits} ${text.join('')}`)
  }
  return lines.join('\n')
}
