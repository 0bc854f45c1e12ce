/** The topic of the journal. It belongs to its cluster, so no copy or export takes it along. */
export const journalTopic = '_jackdaw_copies'
export const journalConfigs = {
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
}
