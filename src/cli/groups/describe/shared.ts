import { javaError } from '../../../compat/exceptions.ts'
import { shows } from '../../output/display.ts'
import type { Form } from '../../output/form.ts'
import type { Machine } from '../../run/machine.ts'
import type { GroupView } from './view.ts'

export type Show = { verbose: boolean; form: Form; machine: Machine }

const rebalancing = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling']

/** What is worth saying about a group in this state, after its name. Null if nothing is. */
export function describeState(state: string): string | null {
  if (state === 'Empty') return 'has no members'
  if (state === 'NotReady') return 'is waiting for the topics of its topology'
  return rebalancing.includes(state) ? 'is rebalancing' : null
}

/** Prints a message about the state of the group, before its table. */
export function remark(
  { group, type, state }: GroupView,
  machine: Machine,
  kind = type === 'share' ? 'Share' : type === 'streams' ? 'Streams' : 'Consumer',
): void {
  const { stdout, stderr } = machine
  const sentence = describeState(state)
  if (sentence !== null && shows('remarks', machine)) stderr.write(`${group} ${sentence}.\n`)
  else if (state === 'Dead') stdout.write(`\nError: ${kind} group '${group}' does not exist.\n`)
  else if (state === 'Empty') stderr.write(`\n${kind} group '${group}' has no active members.\n`)
  else if (rebalancing.includes(state)) {
    stderr.write(`\nWarning: ${kind} group '${group}' is rebalancing.\n`)
  } else if (state === 'NotReady') {
    stderr.write(`\nWarning: ${kind} group '${group}' waits for the topics of its topology.\n`)
  } else if (state !== 'Stable') {
    throw javaError(
      'org.apache.kafka.common.KafkaException',
      `Expected a valid consumer group state, but found '${state}'.`,
    )
  }
}
