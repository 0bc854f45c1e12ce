/**
 * Literals that protoc reads in another way. Confluent's registry decides which schemas are equal,
 * so the scanner follows its parser, and the user gets a warning.
 */

/** Undefined if both agree. */
export function compareInteger(literal: string): string | undefined {
  const [, sign, digits] = /^(-?)0(\d+)$/.exec(literal) ?? []
  if (digits === undefined) return undefined
  const decimal = `${sign}${BigInt(digits)}`
  const octal = /[89]/.test(digits) ? undefined : `${sign}${BigInt(`0o${digits}`)}`
  if (octal === decimal) return undefined
  const other = octal === undefined ? 'rejects it' : `reads it as octal ${octal}`
  return `Jackdaw and Confluent's registry read ${literal} as ${decimal}, but protoc ${other}. Write the number without a leading zero.`
}

const escapes = /\\(?:[xX]([\da-fA-F]{1,2})|([0-7]{1,3})|(.))/gs

/**
 * `literal` is a string as it's written. For protoc, an escaped number is a byte and a character is
 * its UTF-8. For the scanner, both are one character in text, and one byte in `bytes`.
 */
export function compareString(literal: string, isBytes: boolean): string | undefined {
  for (const [sequence, hex, octal, letter] of literal.matchAll(escapes)) {
    if (letter === 'u' || letter === 'U') {
      const advice = isBytes ? 'Write each byte as \\xNN.' : 'Write the character itself.'
      return `Jackdaw reads ${sequence} as the letter ${letter}, but protoc as a Unicode escape. ${advice}`
    }
    const code = hex === undefined ? Number.parseInt(octal ?? '0', 8) : Number.parseInt(hex, 16)
    if (code >= 0x80 && !isBytes)
      return `Jackdaw reads ${sequence} as a character, but protoc as a byte of UTF-8. Write the character itself.`
  }
  const character = isBytes ? /[^\0-\x7f]/u.exec(literal)?.[0] : undefined
  if (character === undefined) return undefined
  return `Jackdaw reads ${character} as one byte, but protoc as its UTF-8. Write each byte as \\xNN.`
}
