/** A dialog that makes fields of JSON columns in the list of records. */
import { useSignal } from '@preact/signals'
import { useState } from 'preact/hooks'
import { fieldName } from '../../../inspect/messages/field-name.ts'
import type { FieldsInput } from '../../api.ts'
import { useAnswer } from '../answer.ts'
import { chooseFields, chosenFields } from '../chosen-fields.ts'
import { Dialog } from '../parts/dialog.tsx'
import { plain } from '../plain.ts'

export function ChooseFields({
  topic,
  records,
  onClose,
}: FieldsInput & { readonly onClose: () => void }) {
  const chosen = useSignal(chosenFields())
  // A live list keeps changing.
  const [input] = useState({ topic, records })
  const { value: found, error } = useAnswer('fields', input)
  // A chosen field may be in none of these records.
  const fields = [...new Set([...chosenFields(), ...(found ?? [])])]
  return (
    <Dialog
      title="Show fields as columns"
      action="Show"
      onClose={onClose}
      onChoose={() => chooseFields(topic, chosen.value)}
    >
      {error !== null && <p class="error">{error}</p>}
      {found?.length === 0 && <p>The listed records aren't JSON objects.</p>}
      <div class="choices">
        {fields.map((field) => (
          <label key={field}>
            <input
              type="checkbox"
              checked={chosen.value.includes(field)}
              onChange={(event) => {
                const others = chosen.value.filter((each) => each !== field)
                chosen.value = event.currentTarget.checked ? [...others, field] : others
              }}
            />
            <bdi>{plain(fieldName(field))}</bdi>
          </label>
        ))}
      </div>
    </Dialog>
  )
}
