/** The package's entry point. */
export { startKafka } from './kafka.ts'
