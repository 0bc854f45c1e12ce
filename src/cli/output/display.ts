/**
 * The ways in which a terminal changes how a command reports. What a command does changes only by
 * the rules in `run/terminal-rules.ts`.
 */
import { type Streams, type TerminalCondition, terminalConditions } from '../run/terminal-rules.ts'

const displays = {
  /** Text laid out for reading: more columns, indented JSON, shortened lists, redrawing. */
  layout: 'stdout',
  /** Control characters in users' data are escaped. */
  escapes: 'stdout',
  /** Spinners and progress bars. */
  progress: 'stderr',
  /** Remarks on stderr that would be noise in a log. Never a warning about data. */
  remarks: 'stderr',
  /** Remarks on stderr that only make sense next to the results. */
  captions: 'screen',
  /** Help and explanations that Kafka's tool doesn't print. */
  guidance: 'output',
} as const satisfies Record<string, TerminalCondition>

export const shows = (display: keyof typeof displays, machine: Streams): boolean =>
  terminalConditions[displays[display]](machine)
