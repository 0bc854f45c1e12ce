/** Moves the committed offsets of a group, after a look at what would change. */
import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { compareNames } from '../../../base/compare-names.ts'
import { exactText, plural } from '../../../base/format.ts'
import type { GroupView } from '../../../inspect/types.ts'
import type { Column } from '../../../inspect/watch/columns.ts'
import type { ResetRequest, ResetRow, ResetTarget } from '../../../operations/groups/reset.ts'
import { usePreview } from '../answer.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { Table } from '../parts/table.tsx'
import { TimeField, timeInput } from '../parts/time-field.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'
import { topics } from '../state.ts'

const column = (
  title: string,
  text: (row: ResetRow) => string,
  { isNumber = false, rank = 0 } = {},
): Column<ResetRow> => ({ title, text, isNumber, value: () => null, help: '', rank })

const columns: readonly Column<ResetRow>[] = [
  column('TOPIC', ({ topic }) => topic),
  column('PARTITION', ({ partition }) => String(partition), { isNumber: true }),
  column('OFFSET', ({ committed }) => exactText(committed), { isNumber: true, rank: 2 }),
  column('NEW OFFSET', ({ offset }) => exactText(offset), { isNumber: true, rank: 1 }),
  column('EFFECT', ({ text }) => text),
]

const targets = {
  earliest: 'earliest',
  latest: 'latest (only new records)',
  time: 'a time',
  offset: 'an offset',
  shift: 'a relative offset (shift forward or back)',
} as const
type Target = keyof typeof targets

/** The field beside the target, with its first value. */
const values: { readonly [target in Target]?: { title: string; first: () => string } } = {
  offset: { title: 'Offset', first: () => '0' },
  shift: { title: 'Records', first: () => '-100' },
}

const previewMs = 250
const recheckMs = 2000

export function ResetOffsets({
  group: { id: group, topics: ownTopics, members, state },
  onClose,
}: {
  group: GroupView
  onClose: () => void
}) {
  const target = useSignal<Target>('earliest')
  const value = useSignal('')
  const topic = useSignal('')
  const to = resetTarget(target.value, value.value)
  const request: ResetRequest | null =
    to === null ? null : { group, topic: topic.value || null, target: to }
  const preview = usePreview('previewReset', request, {
    delayMs: previewMs,
    basis: [members, state],
  })
  const field = values[target.value]
  const { refusal = null, rows = [], problems = [], effect } = preview.value ?? {}
  // A member that came and went between two updates of the page changes neither figure.
  const isDoubted = refusal !== null && members === 0
  useEffect(() => {
    if (!isDoubted) return
    const timer = setTimeout(preview.askAgain, recheckMs)
    return () => clearTimeout(timer)
  }, [isDoubted])
  const names = new Set([...ownTopics, ...topics.value.map(({ name }) => name).sort(compareNames)])
  const nothing = topic.value === '' ? 'Nothing to reset. Choose a topic.' : 'Nothing to reset.'
  return (
    <Dialog
      title={`Reset offsets for ${plain(group)}`}
      action="Reset"
      isDangerous
      isWide
      canAct={rows.length > 0 && refusal === null}
      onClose={onClose}
      onAction={async () => {
        await call('reset', preview.value!)
        return { text: `Reset ${group}: it will ${effect}.` }
      }}
    >
      <div class="fields">
        <Field label="Reset to">
          <select
            value={target.value}
            onChange={(event) => {
              target.value = event.currentTarget.value as Target
              value.value =
                target.value === 'time'
                  ? timeInput(Date.now())
                  : (values[target.value]?.first() ?? '')
            }}
          >
            {Object.entries(targets).map(([id, title]) => (
              <option key={id} value={id}>
                {title}
              </option>
            ))}
          </select>
        </Field>
        {field !== undefined && (
          <Field label={field.title}>
            <input
              type="number"
              required
              step="1"
              value={value.value}
              onInput={(event) => {
                value.value = event.currentTarget.value
              }}
            />
          </Field>
        )}
        <Field label="Topic">
          <select
            value={topic.value}
            onChange={(event) => {
              topic.value = event.currentTarget.value
            }}
          >
            <option value="">all of the group's topics</option>
            {[...names].map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </Field>
      </div>
      {target.value === 'time' && <TimeField label="Time" value={value} />}
      {refusal !== null && (
        <p class="warning" role="alert">
          {plain(refusal)}
        </p>
      )}
      {problems.map((problem) => (
        <p key={problem} class="warning">
          {plain(problem)}
        </p>
      ))}
      {preview.error !== null ? (
        <p class="error">{preview.error}</p>
      ) : (
        <Table
          label="Preview"
          columns={columns}
          rows={rows}
          keyOf={(row) => `${row.topic} ${row.partition}`}
          rowsMax={10}
          empty={<p class="quiet">{preview.value === null ? 'Loading …' : nothing}</p>}
        />
      )}
      {rows.length > 0 && (
        <p role="status">
          In {plural(rows.length, 'partition')}, {plain(group)} would {effect}.
        </p>
      )}
    </Dialog>
  )
}

/** Null while the value is unfinished. */
function resetTarget(target: Target, value: string): ResetTarget | null {
  if (target === 'earliest' || target === 'latest') return { to: target }
  if (target === 'time') {
    const time = Date.parse(value)
    return Number.isNaN(time) ? null : { to: 'time', time }
  }
  if (!/^-?\d+$/.test(value)) return null
  return target === 'offset'
    ? { to: target, offset: BigInt(value) }
    : { to: target, by: BigInt(value) }
}
