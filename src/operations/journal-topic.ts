import { copyJournalTopic, redriveJournalTopic } from '../protocol/names.ts'

/** The topic of the journal. It belongs to its cluster, so no copy or export takes it along. */
export const journalTopic = copyJournalTopic
export const journalConfigs = {
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
}

/** Records which dead letters `jackdaw redrive` has sent back. */
export { redriveJournalTopic }

/** Journals refer to topic IDs, which mean nothing in another cluster. */
export const isJournal = (topic: string): boolean =>
  topic === journalTopic || topic === redriveJournalTopic
