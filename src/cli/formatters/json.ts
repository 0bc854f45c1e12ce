import { OutputBuffer } from '../../base/output-buffer.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { RecordJsonWriter } from '../../record-json/record-json-writer.ts'
import type { Formatter } from './formatter.ts'

/**
 * Prints each record as a line of JSON with all its fields, for `--output jsonl`. With `embedsJson`,
 * for `--output objects`, JSON in keys and values is embedded as JSON.
 */
export function jsonFormatter({ embedsJson = false, isForTerminal = false } = {}): Formatter {
  const writer = new RecordJsonWriter({ embedsJson })
  if (!isForTerminal) return writer
  const line = new OutputBuffer()
  return {
    write(record, out) {
      writer.write(record, line)
      // Strings in JSON may contain control characters that would affect a terminal, such as those
      // of C1.
      out.text(`${terminalText(line.take().toString().trimEnd())}\n`)
    },
  }
}
