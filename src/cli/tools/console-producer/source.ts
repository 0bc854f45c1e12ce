import type { Input } from '../../../host/stdio.ts'
import type { HeldGroup } from '../../../record-input/groups.ts'
import type { Parser } from '../../../record-input/parser.ts'

/** The records that a producer still has to send. */
export interface Source extends Parser {
  /** The records that precede `input`. They have been parsed already. */
  readonly held?: HeldGroup[]
  readonly input: Input
}
