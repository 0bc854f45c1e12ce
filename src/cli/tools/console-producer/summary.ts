/** The line with which `produce` says what it stored. */
import { capitalize, exactText, plural } from '../../../base/format.ts'
import type { Delivery } from '../../../client/producer/settings.ts'
import { keyOf } from '../../../client/topic-partition.ts'
import type { InputOptions } from '../../../record-input/options.ts'
import type { Reading } from '../../../record-input/reading.ts'
import { shows } from '../../output/display.ts'
import { isOwnCommand } from '../../run/audience.ts'
import type { Job } from './open.ts'

export function reportSummary({ plan, reading, doubts, failures, invocation }: Job): void {
  const { machine } = invocation
  const { deliveredCount, count: failedCount } = failures
  const count = deliveredCount + failedCount
  const noRecords = doubts.find('no records')
  if (count === 0 && noRecords !== undefined) doubts.warn(noRecords)
  if (!isOwnCommand(machine) || !shows('remarks', machine)) return
  const total = plural(count, 'record')
  const records = failedCount === 0 ? total : `${exactText(deliveredCount)} of ${total}`
  const how = count === 0 ? 'the input has none' : describeReading(reading, plan.input)
  const place = count === 1 ? describePlace(failures.lastDelivery) : null
  machine.stderr.write(`Wrote ${records} to ${place ?? plan.topic}${how && ` (${how})`}.\n`)
  for (const { problem, advice } of doubts.list('remark')) {
    const sentence = `${capitalize(problem)}.`
    machine.stderr.write(`${advice === undefined ? sentence : `${sentence} ${advice}`}\n`)
  }
}

/** With acks=0, no broker reports the offset. */
const describePlace = (delivery: Delivery | null): string | null =>
  delivery &&
  `${keyOf(delivery)}${delivery.baseOffset < 0n ? '' : ` at offset ${delivery.baseOffset}`}`

function describeReading(reading: Reading, options: InputOptions): string {
  const { key } = reading
  const { hasSchema, fixedKey, keyFormat, valueFormat } = options
  const parts = [
    describeItems(reading, options),
    key.kind === 'field' && `keys from ${key.name}`,
    key.kind === 'separator' && `keys before "${key.text}"`,
    key.kind === 'fixed' && `key ${JSON.stringify(fixedKey)}`,
    hasSchema && 'encoded with a schema',
    keyFormat && `keys as ${keyFormat}`,
    valueFormat && `values as ${valueFormat}`,
  ]
  return parts.filter(Boolean).join(', ')
}

function describeItems(reading: Reading, { origin, hasSchema }: InputOptions): string | null {
  if (reading.framing === 'whole') return origin === 'argument' ? null : 'a whole file as the value'
  if (reading.framing === 'csv')
    return `${reading.table?.delimiter === '\t' ? 'TSV' : 'CSV'} rows${hasSchema ? '' : ' as JSON'}`
  if (reading.meaning === 'kcat') return 'the output of kcat -J'
  if (reading.meaning === 'record')
    return hasSchema ? 'JSON' : 'JSON records with their own keys and headers'
  if (reading.framing !== 'json') return 'one per line'
  return reading.lineArrays === 'none'
    ? 'JSON objects as values'
    : 'JSON objects or array elements as values'
}
