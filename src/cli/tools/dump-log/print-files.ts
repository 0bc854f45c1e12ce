/** Prints files as Kafka's tool does, or as JSON lines. */
import { OutputBuffer } from '../../../base/output-buffer.ts'
import { refused } from '../../../compat/tool-error.ts'
import { systemDisk } from '../../../host/disk.ts'
import type { Options } from '../../options/options.ts'
import { shows } from '../../output/display.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import type { Machine } from '../../run/machine.ts'
import type { DumpLogOption } from './declaration.ts'
import { chosenDecoder, decoderOptions } from './decoders.ts'
import { dump, type Reading } from './dump.ts'
import type { ControlEntry, Entry, Fault, Part } from './entries.ts'
import { faultsText } from './faults.ts'
import { bareRecordText, entryText, warningText } from './text.ts'

const flushBytes = 1 << 16

export async function printFiles(
  paths: readonly string[],
  options: Options<DumpLogOption>,
  machine: Machine,
  judge = (entries: Iterable<Entry>): Iterable<Entry> => entries,
): Promise<void> {
  const { stdout, stderr } = machine
  const isJson = chosenForm(options, machine) === 'json'
  const line = isJson ? entryJson : plainLine(options)
  // A terminal escapes the control characters of a string. With --files, it gets Kafka's bytes.
  const isEscaped = options.has('topic') && shows('escapes', machine)
  const faults: Fault[] = []
  const out = new OutputBuffer()
  const flush = async () => {
    if (out.length === 0) return
    if (isEscaped) stdout.write(Buffer.from(out.take()).toString())
    else await stdout.writeLater(out.take())
  }
  try {
    for (const entry of judge(dump(systemDisk, paths, readingOf(options)))) {
      if (entry.kind === 'fault' && !isJson) faults.push(entry)
      out.text(line(entry))
      const warning = isJson ? '' : warningText(entry)
      if (warning !== '' || out.length >= flushBytes) await flush()
      if (warning !== '') stderr.write(warning)
    }
  } finally {
    await flush()
  }
  stderr.write(faultsText(faults))
}

function plainLine(options: Options<DumpLogOption>): (entry: Entry) => string {
  if (!options.has('skip-record-metadata')) return entryText
  return (entry) => (entry.kind === 'record' ? bareRecordText(entry) : entryText(entry))
}

export function readingOf(options: Options<DumpLogOption>): Reading {
  const isPrinting =
    options.has('print-data-log') || decoderOptions.some((name) => options.has(name))
  return {
    log: () => {
      if (options.has('remote-log-metadata-decoder')) {
        throw refused('Jackdaw has no tiered storage: leave out --remote-log-metadata-decoder')
      }
      return {
        deep: isPrinting || options.has('deep-iteration'),
        decoder: isPrinting ? chosenDecoder(options) : null,
        bytesMax: options.integer('max-bytes')!,
      }
    },
    index: () => ({
      sanityOnly: options.has('index-sanity-check'),
      verifyOnly: options.has('verify-index-only'),
      messageSizeMax: options.integer('max-message-size')!,
    }),
  }
}

/**
 * An entry as one line of JSON. Decoded keys and values are embedded as JSON, and numbers keep all
 * their digits.
 */
function entryJson(entry: Entry): string {
  if (entry.kind !== 'record') return jsonLine(entry)
  const { control, content, ...record } = entry
  const parts: string[] = []
  if (control !== null) parts.push(`"control":${controlJson(control)}`)
  if (content !== null) {
    parts.push(`"key":${partJson(content.key)}`, `"payload":${partJson(content.payload)}`)
  }
  const head = jsonLine(record).trimEnd()
  return parts.length === 0 ? `${head}\n` : `${head.slice(0, -1)},${parts.join(',')}}\n`
}

function controlJson(control: ControlEntry): string {
  if (!('message' in control)) return JSON.stringify(control)
  return `{"type":${JSON.stringify(control.type)},"message":${control.message.json}}`
}

function partJson(part: Part | null): string {
  return part === null || typeof part === 'string' ? JSON.stringify(part) : part.json
}
