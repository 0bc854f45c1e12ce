/** A dialog that makes fields of JSON columns in the list of records. */
import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { fieldName } from '../../../inspect/messages/field-name.ts'
import type { FieldsInput } from '../../api.ts'
import { chooseFields, chosenFields } from '../chosen-fields.ts'
import { Dialog } from '../parts/dialog.tsx'
import { plain } from '../plain.ts'
import { call, messageOf } from '../server.ts'

export function ChooseFields({
  topic,
  records,
  onClose,
}: FieldsInput & { readonly onClose: () => void }) {
  const chosen = useSignal(chosenFields())
  const found = useSignal<readonly string[] | null>(null)
  const error = useSignal<string | null>(null)
  useEffect(() => {
    const input: FieldsInput = { topic, records }
    call('fields', input).then(
      (fields) => {
        found.value = fields
      },
      (cause) => {
        error.value = messageOf(cause)
      },
    )
  }, [])
  // A chosen field may be in none of these records.
  const fields = [...new Set([...chosenFields(), ...(found.value ?? [])])]
  return (
    <Dialog
      title="Show fields as columns"
      action="Show"
      onClose={onClose}
      onChoose={() => chooseFields(topic, chosen.value)}
    >
      {error.value !== null && <p class="error">{error.value}</p>}
      {found.value?.length === 0 && <p>The listed records aren't JSON objects.</p>}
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
