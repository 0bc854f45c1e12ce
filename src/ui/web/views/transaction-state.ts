/** Why `read_committed` consumers don't receive a record. */
import type { MessageRow } from '../../api.ts'

const aborted = {
  label: 'aborted',
  text: 'Its transaction was aborted, so read_committed consumers skip it.',
}
const unstable = {
  label: 'open transaction',
  text: "Its transaction, or an earlier one in this partition, hasn't been committed yet, so read_committed consumers wait.",
}

export const describeTransaction = (record: Pick<MessageRow, 'isAborted' | 'isUnstable'>) =>
  record.isAborted ? aborted : record.isUnstable ? unstable : null
