import { KafkaError } from '../protocol/errors.ts'

/** A request that changes something was sent, and no response came. It may have taken effect. */
export class LostWrite extends KafkaError {
  constructor({ error, message, cause }: KafkaError) {
    super(error, message, cause === undefined ? undefined : { cause })
  }
}
