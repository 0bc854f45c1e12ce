import { KafkaError } from '../protocol/errors.ts'

/** The server closed the connection without an error. A listener with TLS does that. */
export class HungUp extends KafkaError {}
