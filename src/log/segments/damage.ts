/**
 * Damaged records in a segment. The error names the file and the position, and nothing is changed:
 * a read must not silently skip them, and the rest may still be useful.
 */
import { isIntact } from '../../protocol/batch/integrity.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { BatchScan } from './batch-scan.ts'

export const wrongChecksum = 'a batch with an invalid checksum'

type Segment = { readonly log: { readonly path: string } }

/** The rest of the log can still be used, and its directory stays online. */
export class DamagedRecords extends KafkaError {
  constructor({ log }: Segment, position: number, fault: string) {
    super('CORRUPT_MESSAGE', `${log.path}, byte ${position}: ${fault}`)
  }
}

/** No checksum covers a batch's offset, so only one beyond the end of its log shows damage. */
export class MisplacedBatch extends DamagedRecords {
  constructor(segment: Segment, position: number, offset: bigint) {
    super(segment, position, `a batch with offset ${offset}, beyond the end of the log`)
  }
}

/** The metadata log or its snapshot lacks something that was flushed. Nothing was changed. */
export class DamagedMetadata extends KafkaError {
  /** Whether a node could start with the metadata before the damage. */
  readonly hasIntactStart: boolean

  constructor(
    message: string,
    { hasIntactStart = true, ...options }: ErrorOptions & { hasIntactStart?: boolean } = {},
  ) {
    super('KAFKA_STORAGE_ERROR', message, options)
    this.hasIntactStart = hasIntactStart
  }
}

/**
 * Throws if the checksum is wrong. A damaged batch must not answer a lookup, and the cleaner must
 * not write it again with a correct checksum.
 */
export function checkBatch(segment: Segment, { bytes, at, position }: BatchScan): void {
  if (isIntact(bytes, at)) return
  throw new DamagedRecords(segment, position, wrongChecksum)
}

/**
 * Throws if the scan stopped at damaged bytes and not at the end: there may be more batches after
 * them.
 */
export function checkEnd(segment: Segment, { fault, end }: BatchScan): void {
  if (fault !== null) throw new DamagedRecords(segment, end, fault)
}
