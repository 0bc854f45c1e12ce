import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { parseWhere } from '../../src/record-json/where.ts'

export const now = Date.UTC(2027, 0, 5, 12, 0, 0, 250)

/** `x` is the record's key, the header `x` and the JSON field `x`. `others` are further headers. */
export function viewRecord(x: unknown, others: readonly string[] = []) {
  const texts = x === undefined ? others : [String(x), ...others]
  const record = {
    key: Buffer.from(String(x)),
    value: Buffer.from(JSON.stringify({ x, type: 'sale', odd: '1.2.3' })),
    timestamp: BigInt(now),
    headers: texts.map((text) => ({ key: 'x', value: Buffer.from(text) })),
  }
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 7n }, [record]), 0)
  cursor.next()
  return { topic: 't', partition: 2, leaderEpoch: 0, cursor }
}

export function answer(condition: string, x: unknown, others: readonly string[] = []) {
  const result = parseWhere(condition, { now, name: '--where' })(viewRecord(x, others))
  return typeof result === 'boolean' ? result : 'fails'
}
