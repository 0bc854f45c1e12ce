import type { Formats } from '../../record-json/format-decoder.ts'
import { loadFormat } from '../formatters/formats.ts'
import type { FieldTexts, FormOptions } from './view.ts'

const hint = 'long, int, double, uuid, hex, or a schema file'

/** Asks how to decode keys and values. `texts` are the answers of the last time. */
export function createFormatForm(
  texts: FieldTexts,
  apply: (formats: Formats, texts: FieldTexts) => void,
): FormOptions {
  const fields = [
    { name: 'key', label: 'Key', hint },
    { name: 'value', label: 'Value', hint },
    { name: 'message', label: 'Message', hint: 'for a .proto file with several messages' },
  ]
  return {
    title: 'Decode records as',
    fields: fields.map((field) => ({ ...field, text: texts[field.name] ?? '' })),
    isForView: true,
    async submit(typed) {
      const [key, value, name] = fields.map((field) => typed[field.name]?.trim() || undefined)
      const formats = {
        key: await loadFormat(key, 'Key'),
        value: await loadFormat(value, 'Value', { name, option: 'Message' }),
      }
      apply(formats, typed)
      return `Keys: ${formats.key?.name ?? 'default'}, values: ${formats.value?.name ?? 'default'}.`
    },
  }
}
