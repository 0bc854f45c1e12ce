/** The package's entry point. */
import { keepRealTime } from '../host/real-timers.ts'

keepRealTime()

export { startKafka } from './kafka.ts'
