import type { Context } from '../../../run/context.ts'

/** A folder that looks like Kafka's distribution, for the programs in its `bin`. */
export interface KafkaHome extends Pick<Context, 'machine' | 'host'> {
  readonly folder: string
}
