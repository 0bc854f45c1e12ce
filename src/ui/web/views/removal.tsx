/** Dialogs that delete a topic, its records or a group, and one that adds partitions. */

import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { formatRecordsMax, plural } from '../../../base/format.ts'
import type { GroupView, TopicView } from '../../../inspect/types.ts'
import type { MorePartitions, RecordsPreview, RecordsRequest } from '../../../operations/removal.ts'
import { addressOf, go } from '../address.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { TimeField } from '../parts/time-field.tsx'
import { plain } from '../plain.ts'
import { call, messageOf } from '../server.ts'

const choices = {
  topic: 'the topic and all its records',
  records: 'all records, but keep the topic',
  old: 'records older than a given time',
} as const
type Choice = keyof typeof choices

export function DeleteFromTopic({
  topic: { name, records, partitions, groups },
  onClose,
  onDeleted,
}: {
  topic: TopicView
  onClose: () => void
  /** Called when records were deleted, and the topic still exists. */
  onDeleted: () => void
}) {
  const choice = useSignal<Choice>('topic')
  const time = useSignal('')
  const preview = useSignal<RecordsPreview | null>(null)
  const error = useSignal<string | null>(null)
  const isTopic = choice.value === 'topic'
  const olderThan = choice.value === 'old' ? Date.parse(time.value) : null
  useEffect(() => {
    preview.value = null
    error.value = null
    if (isTopic || Number.isNaN(olderThan)) return
    const request: RecordsRequest = { topic: name, olderThan }
    let isCurrent = true
    call<RecordsPreview>('previewRecords', request).then(
      (found) => {
        if (isCurrent) preview.value = found
      },
      (cause) => {
        if (isCurrent) error.value = messageOf(cause)
      },
    )
    return () => {
      isCurrent = false
    }
  }, [choice.value, olderThan])
  const count = preview.value?.records ?? null
  const readers =
    groups.length === 0
      ? ''
      : groups.length === 1
        ? ` It is consumed by group ${groups[0]}.`
        : ` It is consumed by these groups: ${groups.join(', ')}.`
  const effect = isTopic
    ? `This deletes the topic and ${records === null ? 'its records' : formatRecordsMax(records)} in ${plural(partitions, 'partition')}.${plain(readers)} This can't be undone.`
    : Number.isNaN(olderThan)
      ? 'Choose a time.'
      : count === null
        ? 'Counting …'
        : count === 0n
          ? 'No records match.'
          : `This deletes ${formatRecordsMax(count)}. Groups that haven't consumed them will skip them. This can't be undone.`
  return (
    <Dialog
      title={`Delete from ${plain(name)}`}
      action={
        isTopic ? 'Delete topic' : `Delete ${count === null ? 'records' : formatRecordsMax(count)}`
      }
      isDangerous
      canAct={isTopic || (count !== null && count > 0n)}
      onClose={onClose}
      onAction={async () => {
        if (!isTopic) {
          await call('removeRecords', preview.value)
          return onDeleted()
        }
        await call('removeTopic', { topic: name })
        go(addressOf(['topics']))
      }}
    >
      <Field label="Delete">
        <select
          value={choice.value}
          onChange={(event) => {
            choice.value = event.currentTarget.value as Choice
          }}
        >
          {Object.entries(choices).map(([id, title]) => (
            <option key={id} value={id}>
              {title}
            </option>
          ))}
        </select>
      </Field>
      {choice.value === 'old' && <TimeField label="Older than" value={time} />}
      {error.value !== null ? <p class="error">{error.value}</p> : <p role="status">{effect}</p>}
    </Dialog>
  )
}

export function DeleteGroup({
  group: { id, members, topics },
  onClose,
}: {
  group: GroupView
  onClose: () => void
}) {
  return (
    <Dialog
      title={`Delete group ${plain(id)}`}
      action="Delete group"
      isDangerous
      canAct={members === 0}
      onClose={onClose}
      onAction={async () => {
        await call('removeGroup', { group: id })
        go(addressOf(['groups']))
      }}
    >
      {members > 0 ? (
        <p class="warning">
          {members === 1
            ? 'The group still has an active member.'
            : `The group still has ${members} active members.`}{' '}
          Stop its consumers first.
        </p>
      ) : (
        <p>
          Its offsets{topics.length > 0 && ` in ${plain(topics.join(', '))}`} will be deleted. A
          consumer that uses this group.id again starts according to its auto.offset.reset.
        </p>
      )}
    </Dialog>
  )
}

export function AddPartitions({
  topic: { name, partitions },
  onClose,
}: {
  topic: TopicView
  onClose: () => void
}) {
  const count = useSignal(partitions + 1)
  const added = count.value - partitions
  return (
    <Dialog
      title={`Add partitions to ${plain(name)}`}
      action={added > 0 ? `Add ${plural(added, 'partition')}` : 'Add partitions'}
      canAct={added > 0}
      onClose={onClose}
      onAction={() => {
        const input: MorePartitions = { topic: name, count: count.value }
        return call('addPartitions', input)
      }}
    >
      <Field label="Total number of partitions">
        <input
          type="number"
          min={partitions + 1}
          max={10000}
          value={count.value}
          onInput={(event) => {
            count.value = event.currentTarget.valueAsNumber
          }}
        />
      </Field>
      <p>Existing keys may map to a different partition. You can't remove partitions later.</p>
    </Dialog>
  )
}
