import { isUtf8 } from 'node:buffer'
import { ConvertingCutter } from '../../../../record-input/converting-cutter.ts'
import { AdvisedInputError, rejectRecord } from '../../../../record-input/input-error.ts'
import type { Cutter } from '../../../../record-input/parts.ts'
import { kafkaException } from '../../../../record-input/reader.ts'
import { AdvisedError } from '../../../../record-json/advised-error.ts'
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
        if (!(error instanceof RecordError)) throw rejectRecord(number, error as Error)
        const text = `Line ${number} ${error.message}`
        throw error.namesOption
          ? new AdvisedInputError(new AdvisedError(text))
          : kafkaException(text)
      }
    })
  }
}
