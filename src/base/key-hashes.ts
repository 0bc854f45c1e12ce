/** The partition for a key in the clients that don't hash it as Java does (`murmur2.ts`). */
import { crc32 } from './checksum.ts'

/** The default of librdkafka. */
export const partitionByCrc32 = (key: Uint8Array, partitionCount: number): number =>
  crc32(key) % partitionCount

/** The default of Sarama, which takes the absolute value of the signed hash. */
export const partitionByFnv1a = (key: Uint8Array, partitionCount: number): number =>
  Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0)) %
  partitionCount
