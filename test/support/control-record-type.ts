import { int16, message, never } from '../../src/protocol/schema.ts'

export const controlRecordTypeSchema = message({
  name: 'ControlRecordTypeSchema',
  versions: [0, 0],
  flexible: never,
  fields: {
    type: int16,
  },
})
