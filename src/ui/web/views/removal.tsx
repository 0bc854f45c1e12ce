/** Dialogs that delete a topic, its records or a group, and one that adds partitions. */

import { useSignal } from '@preact/signals'
import { formatRecordsMax, plural } from '../../../base/format.ts'
import { stopsAtNewerText } from '../../../inspect/removal-text.ts'
import type { GroupView, TopicView } from '../../../inspect/types.ts'
import { addressOf } from '../address.ts'
import { usePreview } from '../answer.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { TimeField } from '../parts/time-field.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'

const choices = {
  topic: 'the topic and all its records',
  records: 'all records, but keep the topic',
  old: 'records older than a given time',
} as const
type Choice = keyof typeof choices

export function DeleteFromTopic({
  topic: { name, topicId, records, partitions, groups },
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
  const isTopic = choice.value === 'topic'
  const olderThan = choice.value === 'old' ? Date.parse(time.value) : null
  const shown = { topic: name, topicId }
  const preview = usePreview(
    'previewRecords',
    isTopic || Number.isNaN(olderThan) ? null : { ...shown, olderThan },
  )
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
          ? 'There are no records to delete.'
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
          await call('removeRecords', preview.value!)
          onDeleted()
          return { text: `Deleted ${formatRecordsMax(count!)} from ${name}.` }
        }
        await call('removeTopic', shown)
        return { text: `Deleted topic ${name}.`, next: addressOf(['topics']) }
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
      {preview.error !== null ? (
        <p class="error">{preview.error}</p>
      ) : (
        <p role="status">{effect}</p>
      )}
      {choice.value === 'old' && <p class="quiet">{stopsAtNewerText}</p>}
    </Dialog>
  )
}

export function DeleteGroup({
  group: { id, members },
  onClose,
}: {
  group: GroupView
  onClose: () => void
}) {
  // The offsets of a group with members keep moving, and it can't be deleted anyway.
  const preview = usePreview('previewGroup', members === 0 ? { group: id } : null)
  const topics = preview.value?.topics ?? []
  return (
    <Dialog
      title={`Delete group ${plain(id)}`}
      action="Delete group"
      isDangerous
      canAct={preview.value !== null}
      onClose={onClose}
      onAction={async () => {
        await call('removeGroup', preview.value!)
        return { text: `Deleted group ${id}.`, next: addressOf(['groups']) }
      }}
    >
      {members > 0 ? (
        <p class="warning">
          {members === 1
            ? 'The group still has an active member.'
            : `The group still has ${members} active members.`}{' '}
          Stop its consumers first.
        </p>
      ) : preview.error !== null ? (
        <p class="error">{preview.error}</p>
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
  topic: { name, topicId, partitions },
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
      onAction={async () => {
        const wanted = count.value
        await call('addPartitions', { topic: name, topicId, count: wanted })
        return { text: `${name} now has ${wanted} partitions.` }
      }}
    >
      <Field label="Total number of partitions">
        <input
          type="number"
          required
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
