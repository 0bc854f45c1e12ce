/** The note for a write that leaves records of `consume` unsent, which a group may have committed. */
import { formatCommand } from '../../../inspect/connect-options.ts'
import { topicNameFault } from '../../../protocol/names.ts'
import { findJsonEnd, quote, skipBlanks } from '../../../record-json/json-syntax.ts'
import { classifyObject } from '../../../record-json/object-kind.ts'
import { isConsumerOutput } from '../../../record-json/own-json.ts'

const comma = 0x2c
const colon = 0x3a

/** Null unless the first record has `consume`'s format. `start` may end within that record. */
export function describeGroupLoss(start: Buffer): [note: string, command: string] | null {
  const record = readFirstMembers(start)
  const { topic } = record
  if (typeof topic !== 'string' || topicNameFault(topic) !== null) return null
  // A filter may have added fields, but a log line about a record has others too.
  const isRecord = 'timestampType' in record || classifyObject(Object.keys(record)) === 'record'
  if (!isRecord || !isConsumerOutput(record)) return null
  // `produce` may write to another cluster, so the command gets none of its options.
  const command = formatCommand(['groups', 'reset', 'GROUP', '--topic', topic, '--to-earliest'], {})
  return [
    "if a consumer group read these records, it has committed them, including those that weren't written. With consume --exec instead of the pipe, it only commits after a successful write. To preview bringing them back, along with older ones, run this with the group's name and the cluster options of consume:",
    `  ${command}`,
  ]
}

/** The members of the first object. A value that is cut off or invalid is the last, and undefined. */
function readFirstMembers(bytes: Buffer): Record<string, unknown> {
  const { length } = bytes
  const opening = /^\s*(\[\s*)?\{/.exec(bytes.toString('latin1'))
  const members: [string, unknown][] = []
  const parse = (start: number, end: number) =>
    end < 0 ? undefined : JSON.parse(bytes.toString('utf8', start, end))
  for (let at = opening?.[0].length ?? length; ; at++) {
    const nameStart = skipBlanks(bytes, at, length)
    const nameEnd = bytes[nameStart] === quote ? findJsonEnd(bytes, nameStart, length) : -1
    if (nameEnd < 0) break
    at = skipBlanks(bytes, nameEnd, length)
    const valueEnd = bytes[at] === colon ? findJsonEnd(bytes, at + 1, length) : -1
    members.push([parse(nameStart, nameEnd), parse(at + 1, valueEnd)])
    at = valueEnd < 0 ? length : skipBlanks(bytes, valueEnd, length)
    if (bytes[at] !== comma) break
  }
  return Object.fromEntries(members)
}
