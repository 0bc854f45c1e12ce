/**
 * The ways in which a terminal changes how a command reports. What a command does changes only by
 * the rules in `run/terminal-rules.ts`.
 */
import { revealTerminal } from '../run/audience.ts'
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
  /** How a value was read that Kafka's tool doesn't accept. */
  readings: 'output',
  /** What Kafka's tools also print only at a terminal, such as the producer's `>`. */
  prompts: 'stdout',
} as const satisfies Record<string, TerminalCondition>

const keptUnderKafkaNames: readonly (keyof typeof displays)[] = ['escapes', 'readings', 'prompts']

export const shows = (display: keyof typeof displays, machine: Streams): boolean =>
  terminalConditions[displays[display]](
    keptUnderKafkaNames.includes(display) ? revealTerminal(machine) : machine,
  )
