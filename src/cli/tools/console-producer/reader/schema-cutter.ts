import { isUtf8 } from 'node:buffer'
import { ConvertingCutter } from '../../../../record-input/converting-cutter.ts'
import type { Cutter } from '../../../../record-input/parts.ts'
import { kafkaException } from '../../../../record-input/reader.ts'
import { type RecordEncoder, RecordError } from '../../../../registry/client/encode-record.ts'

/** Encodes the keys and values of JSON records with their schemas. */
export class SchemaCutter extends ConvertingCutter {
  constructor(cutter: Cutter, encoder: RecordEncoder) {
    super(cutter, (line, number) => {
      try {
        if (!isUtf8(line))
          throw new Error('its bytes are not UTF-8; --input-encoding sets the encoding')
        return encoder.encode(line.toString())
      } catch (error) {
        const { message } = error as Error
        const problem = error instanceof RecordError ? message : `is not a valid record: ${message}`
        throw kafkaException(`Line ${number} ${problem}`)
      }
    })
  }
}
