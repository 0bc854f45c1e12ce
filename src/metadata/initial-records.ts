import { features } from './features.ts'
import { type MetadataRecord, record } from './records.ts'

/** What `storage format` of Kafka 4.3 writes into bootstrap.checkpoint. */
export function initialRecords(): MetadataRecord[] {
  return features
    .filter(({ name, initial }) => initial > 0 && name !== 'kraft.version')
    .map(({ name, initial }) => record('featureLevel', 0, { name, featureLevel: initial }))
}
