/**
 * The first records of a cluster: the features with which it was formatted, in one metadata
 * transaction (KIP-778, KIP-868).
 */

import { addRecord, type Step } from './controller-state.ts'
import { elrEnabled } from './image.ts'
import { type MetadataRecord, record } from './records.ts'
import { elrSafetyRecords } from './update-features.ts'

/** The active controller does this first if the log is empty. */
export function bootstrap(step: Step, records: readonly MetadataRecord[]): void {
  addRecord(step, record('beginTransaction', 0, { name: 'Bootstrap records' }))
  for (const each of records) addRecord(step, each)
  if (elrEnabled(step.image)) for (const each of elrSafetyRecords(step)) addRecord(step, each)
  addRecord(step, record('endTransaction', 0, {}))
}
