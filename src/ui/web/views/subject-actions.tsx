/** Changes the compatibility level of a subject, or deletes it. */
import { useSignal } from '@preact/signals'
import { plural } from '../../../base/format.ts'
import { type CompatibilityLevel, compatibilityLevels } from '../../../schemas/compatibility.ts'
import type { SubjectView } from '../../api.ts'
import { addressOf } from '../address.ts'
import { usePreview } from '../answer.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'

function describeLevel(level: string): string {
  if (level === 'NONE') return "New versions aren't checked."
  const earlier = level.endsWith('_TRANSITIVE') ? 'every earlier version' : 'the previous version'
  if (level.startsWith('BACKWARD'))
    return `A new version must be able to read records of ${earlier}.`
  return level.startsWith('FORWARD')
    ? `Records of a new version must be readable with ${earlier}.`
    : `A new version and ${earlier} must be able to read each other's records.`
}

export function SubjectActions({
  known,
  onChanged,
}: {
  known: SubjectView
  onChanged: () => void
}) {
  const { subject, compatibility } = known
  const open = useSignal<'level' | 'delete' | null>(null)
  // A version that arrives while the dialog is open must not be deleted unseen, nor a level replaced.
  const preview = usePreview('summaries', open.value === null ? null : { subjects: [subject] })
  const shown = preview.value?.[0]
  const picked = useSignal<string | null>(null)
  const level = picked.value ?? shown?.compatibility ?? compatibility
  const close = () => {
    open.value = null
    picked.value = null
  }
  return (
    <>
      <button
        type="button"
        onClick={() => {
          open.value = 'level'
        }}
      >
        Change compatibility …
      </button>
      <button
        type="button"
        onClick={() => {
          open.value = 'delete'
        }}
      >
        Delete …
      </button>
      {open.value === 'level' && (
        <Dialog
          title={`Change the compatibility of ${plain(subject)}`}
          action="Change"
          canAct={shown !== undefined}
          onClose={close}
          onAction={async () => {
            const chosen = level as CompatibilityLevel
            await call('setCompatibility', {
              subject,
              level: chosen,
              shownLevel: shown!.compatibility,
            })
            onChanged()
            return { text: `The compatibility level of ${subject} is now ${chosen}.` }
          }}
        >
          {preview.error !== null && <p class="error">{plain(preview.error)}</p>}
          <p>Current level: {plain(shown?.compatibility ?? '…')}</p>
          <Field label="Compatibility level" hint={describeLevel(level)}>
            <select value={level} onChange={(event) => (picked.value = event.currentTarget.value)}>
              {compatibilityLevels.map((name) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </Field>
        </Dialog>
      )}
      {open.value === 'delete' && (
        <Dialog
          title={`Delete ${plain(subject)}?`}
          action="Delete"
          isDangerous
          canAct={shown !== undefined}
          onClose={close}
          onAction={async () => {
            const { versions, latestId } = shown!
            try {
              await call('deleteSubject', { subject, versions, latestId })
            } catch (cause) {
              onChanged()
              throw cause
            }
            return { text: `Deleted subject ${subject}.`, next: addressOf(['schemas']) }
          }}
        >
          {preview.error !== null && <p class="error">{plain(preview.error)}</p>}
          {shown !== undefined && (
            <p>
              This soft-deletes {plural(shown.versions.length, 'version')}. Existing records stay
              readable, but producers that don't register their schema will fail.
            </p>
          )}
        </Dialog>
      )}
    </>
  )
}
