/** The line with which a producer says what it stored. */
import { capitalize } from '../../../base/format.ts'
import type { InputOptions } from '../../../record-input/options.ts'
import type { Reading } from '../../../record-input/reading.ts'
import { shows } from '../../output/display.ts'
import { isKafkaScript, isOwnCommand } from '../../run/audience.ts'
import { sumCounts } from './ledger.ts'
import type { Job } from './open.ts'

/** Only a clean write is silent, and only outside a terminal or under a name of Kafka's. */
export function reportSummary(
  { plan, reading, doubts, ledger, invocation }: Job,
  resumption: string,
): void {
  const { machine } = invocation
  const { counts } = ledger
  const count = sumCounts(counts)
  const noRecords = doubts.find('no records')
  if (count === 0 && noRecords !== undefined) doubts.warn(noRecords)
  if (!isOwnCommand(machine) || !shows('remarks', machine)) {
    const isClean = counts.acknowledged === count && !ledger.hasWarned
    if (!isClean && !isKafkaScript(machine))
      machine.stderr.write(`${ledger.describe()}${resumption}\n`)
    return
  }
  const how = count === 0 ? 'the input has none' : describeReading(reading, plan.input)
  const isWhole = counts.acknowledged === count
  machine.stderr.write(`${ledger.describe(isWhole ? how : '')}${resumption}\n`)
  for (const { problem, advice } of doubts.list('remark')) {
    const sentence = `${capitalize(problem)}.`
    machine.stderr.write(`${advice === undefined ? sentence : `${sentence} ${advice}`}\n`)
  }
}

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
