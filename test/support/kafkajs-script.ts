import { createRequire } from 'node:module'

const path = createRequire(import.meta.url).resolve('kafkajs')

/**
 * The first lines of a CommonJS script that uses `Kafka`. KafkaJS sets a negative timeout, of which
 * newer versions of Node.js warn on standard error.
 */
export const requireKafkaJs = `process.removeAllListeners('warning')
const { Kafka } = require(${JSON.stringify(path)})`
