/** `--key-format` and `--value-format`: turns text into the bytes of Kafka's serializers. */
import type { FormatName } from '../base/format-names.ts'
import { createEncodings } from '../record-json/part-encodings.ts'
import { rejectWithAdvice } from './input-error.ts'
import type { InputOptions } from './options.ts'
import { packEach, RecordPacker } from './packed-records.ts'
import { readPart, type Side, type Stage } from './stages.ts'

const shownMax = 40

export const encodeParts = ({ keyFormat, valueFormat }: InputOptions): Stage[] =>
  (['key', 'value'] as const).flatMap((side) => {
    const format = (side === 'key' ? keyFormat : valueFormat) ?? 'string'
    return format === 'string' ? [] : encodePart(side, format)
  })

/** Null stays null. */
function encodePart(side: Side, format: Exclude<FormatName, 'string'>): Stage {
  const { expected, encode } = createEncodings()[format]
  const packer = new RecordPacker()
  return (taken, lines) =>
    packEach(packer, { count: taken.slices.count, fault: taken.fault }, (i) => {
      const text = readPart(taken.slices, i, side)?.toString().trim()
      const part = text === undefined ? undefined : encode(text)
      if (part === null) {
        const shown = JSON.stringify(
          text!.length > shownMax ? `${text!.slice(0, shownMax)}…` : text,
        )
        throw rejectWithAdvice(
          `Line ${lines[i]!} has the ${side} ${shown}, but --${side}-format ${format} takes ${expected}`,
        )
      }
      if (side === 'key') packer.addFrom(taken, i, lines[i]!, part)
      else packer.addFrom(taken, i, lines[i]!, undefined, part)
    })
}
