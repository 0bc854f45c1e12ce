/** The lines of JSON that the verifiable consumers print. */
import type { RecordView } from '../../../record-json/record-view.ts'
import type { Machine } from '../../run/machine.ts'

export function printEvent(event: object, { stdout, clock }: Machine): void {
  stdout.write(`${JSON.stringify({ timestamp: clock.now(), ...event })}\n`)
}

export function recordData({ topic, partition, cursor }: RecordView): object {
  const text = (start: number, end: number) =>
    start < 0 ? null : Buffer.from(cursor.bytes.subarray(start, end)).toString()
  return {
    name: 'record_data',
    key: text(cursor.keyStart, cursor.keyEnd),
    value: text(cursor.valueStart, cursor.valueEnd),
    topic,
    partition,
    offset: Number(cursor.offset()),
  }
}
