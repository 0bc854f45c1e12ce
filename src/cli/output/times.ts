import { dayTime, recordTime } from '../../base/clock-time.ts'
import type { Machine } from '../run/machine.ts'
import { shows } from './display.ts'

/** Local time at a terminal. A pipe gets ISO 8601 in UTC, like the brokers' logs. */
export function formatTime(at: number, machine: Machine, { hasMs = false } = {}): string {
  if (!shows('layout', machine)) return new Date(at).toISOString()
  return (hasMs ? recordTime : dayTime)(at, machine.clock.now())
}
