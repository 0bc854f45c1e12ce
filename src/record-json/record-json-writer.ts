/** Writes records as lines of JSON (see record-json.ts). */
import type { OutputBuffer } from '../base/output-buffer.ts'
import {
  Layout,
  type Print,
  printRecord,
  queueRecord,
  type Step,
} from '../protocol/batch/engine/printer.ts'
import type { RecordView } from './record-view.ts'

export class RecordJsonWriter {
  readonly #embedsJson: boolean
  #hasDecodedValue = false
  #hasPlainValue = false
  /** For records like the last one. */
  #layout: Layout | null = null
  /** The last layout of each partition. */
  readonly #known = new Map<string, { readonly kind: string; readonly layout: Layout }>()
  #topic = ''
  #partition = -1
  #leaderEpoch = -1
  #isAppendTime = false
  #notes = ''

  /**
   * With `embedsJson`, a key or value that is a JSON object or array is written as JSON instead of
   * a string.
   */
  constructor({ embedsJson = false } = {}) {
    this.#embedsJson = embedsJson
  }

  write(record: RecordView, out: OutputBuffer): void {
    this.#print(record, out, printRecord)
  }

  /** The text may wait until `flushRecords`. */
  queue(record: RecordView, out: OutputBuffer): void {
    this.#print(record, out, queueRecord)
  }

  #print(record: RecordView, out: OutputBuffer, print: Print): void {
    const { topic, partition, leaderEpoch, cursor } = record
    const isAppendTime = cursor.appendTime !== null
    const notes = this.#describeDecoding(record)
    const isAlike =
      topic === this.#topic &&
      partition === this.#partition &&
      leaderEpoch === this.#leaderEpoch &&
      isAppendTime === this.#isAppendTime &&
      notes === this.#notes
    if (this.#layout === null || !isAlike) {
      this.#layout = this.#findLayout(record, notes)
      this.#topic = topic
      this.#partition = partition
      this.#leaderEpoch = leaderEpoch
      this.#isAppendTime = isAppendTime
      this.#notes = notes
    }
    print(this.#layout, cursor, out)
  }

  #findLayout(record: RecordView, notes: string): Layout {
    const place = `${record.topic}-${record.partition}`
    const kind = `${record.leaderEpoch} ${record.cursor.appendTime === null} ${notes}`
    const known = this.#known.get(place)
    if (known?.kind === kind) return known.layout
    const layout = new Layout(listSteps(record, notes), { embedsJson: this.#embedsJson })
    this.#known.set(place, { kind, layout })
    return layout
  }

  /** The members that say how the key and the value were decoded. */
  #describeDecoding({ origins, keyFormat, valueFormat, cursor }: RecordView): string {
    let members = ''
    if (origins !== undefined && !(this.#embedsJson && origins.areImplied())) {
      if (origins.key) members += `,"keySchema":${origins.key()}`
      if (origins.value) members += `,"valueSchema":${origins.value()}`
    }
    if (this.#embedsJson && cursor.valueStart >= 0) {
      if (origins?.value) this.#hasDecodedValue = true
      else this.#hasPlainValue = true
      // Without their origins, decoded values look like any other JSON.
      if (this.#hasDecodedValue && this.#hasPlainValue) members += ',"mixedSchemas":true'
    }
    if (keyFormat !== undefined) members += `,"keyFormat":${JSON.stringify(keyFormat)}`
    if (valueFormat !== undefined) members += `,"valueFormat":${JSON.stringify(valueFormat)}`
    return members
  }
}

function listSteps({ topic, partition, leaderEpoch, cursor }: RecordView, notes: string): Step[] {
  const timestampType = cursor.appendTime === null ? 'CreateTime' : 'LogAppendTime'
  return [
    ['text', `{"topic":${JSON.stringify(topic)},"partition":${partition},"offset":`],
    ['offset'],
    ['text', `,"leaderEpoch":${leaderEpoch},"timestamp":`],
    ['timestamp'],
    ['text', `,"timestampType":"${timestampType}","key":`],
    ['jsonKey'],
    ['text', ',"value":'],
    ['jsonValue'],
    ['text', ',"headers":['],
    ['jsonHeaders'],
    ['text', ']'],
    ['keyText', ',"keyText":'],
    ['valueText', ',"valueText":'],
    ['text', `${notes}}\n`],
  ]
}
