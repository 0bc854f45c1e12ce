/**
 * The one place where text is escaped on its way to a terminal, so that no name from a cluster can
 * control it, whichever command prints the name. Our own escape sequences carry a stamp that nobody
 * outside this process knows. The guard removes the stamp, and escapes every other control.
 */
import { terminalText } from '../../base/terminal-text.ts'
import { systemRandom } from '../../host/random.ts'
import type { Output } from '../../host/stdio.ts'
import { wrapLines } from './prose.ts'

/** Extra parameters, in the form that the libraries which measure text skip. Empty if unguarded. */
let stamp = ''

/** Marks the escape sequences of a constant. Never pass it text from elsewhere. */
export const own = (sequences: string): string => sequences.replaceAll('\x1b[', `\x1b[${stamp}`)

/** Escapes all controls but line breaks, tabs and our own sequences, which keep their stamp. */
function escapeForeign(text: string): string {
  if (stamp === '') return text
  const kept = new RegExp(`(\\r?\\n|\\t|\\r?\\x1b\\[${stamp})`)
  return text
    .split(kept)
    .map((piece, index) => (index % 2 === 1 ? piece : terminalText(piece)))
    .join('')
}

/** Bytes are records, which their formatter either escapes or must print as they are. */
function unstamp(bytes: Uint8Array): Uint8Array {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  if (!buffer.includes(stamp)) return bytes
  return Buffer.from(buffer.toString('latin1').replaceAll(stamp, ''), 'latin1')
}

function guard(output: Output, layOut = (text: string) => text): Output {
  const clean = (text: string) =>
    output.isTerminal
      ? layOut(escapeForeign(text).replaceAll(stamp, ''))
      : text.replaceAll(stamp, '')
  return {
    ...output,
    write: (text) => output.write(typeof text === 'string' ? clean(text) : unstamp(text)),
    writeLater: (bytes) => output.writeLater(output.isTerminal ? unstamp(bytes) : bytes),
  }
}

/** Standard error only carries prose, so it's wrapped here too. Pipes stay as they are. */
export function guardTerminal(stdout: Output, stderr: Output): { stdout: Output; stderr: Output } {
  if (!stdout.isTerminal && !stderr.isTerminal) return { stdout, stderr }
  stamp ||= [0, 1, 2].map(() => `${1000 + Math.floor(9000 * systemRandom.number())};`).join('')
  return {
    stdout: stdout.isTerminal ? guard(stdout) : stdout,
    stderr: {
      ...guard(stderr, (text) => wrapLines(text, stderr.columns())),
      unwrapped: guard(stderr),
    },
  }
}
