import type { ProducerOptions } from './producer/settings.ts'

/** So large that the broker's own limit decides. */
const recordBytesMax = 1024 * 1024 * 1024

/**
 * The batches have sequence numbers, so a broker recognises a batch that is sent again after a lost
 * response.
 */
export const producerOptions: ProducerOptions = {
  acks: -1,
  maxRequestSize: recordBytesMax,
  bufferMemory: recordBytesMax,
}
