import type { Logger } from '../../src/broker/logger.ts'

export const silentLogger: Logger = { debug() {}, info() {}, warn() {}, error() {} }
