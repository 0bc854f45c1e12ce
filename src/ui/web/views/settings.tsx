/** The configurations of a topic, a broker or a group, with Kafka's explanation of each. */
import { useSignal } from '@preact/signals'
import { useRef } from 'preact/hooks'
import { bytesText, plural, timeText } from '../../../base/format.ts'
import { noEffectText } from '../../../base/no-effect.ts'
import type { SettingsInput, SettingView } from '../../api.ts'
import { usePreview, useRepeatedAnswer } from '../answer.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'
import { mayChange } from '../state.ts'

/** Other clients change configs too. */
const reloadMs = 3000

const common = [
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'min.insync.replicas',
  'max.message.bytes',
  'compression.type',
  'segment.bytes',
  'segment.ms',
]

/** Those that somebody has set come first, then the common ones. Hidden values come last. */
const rankSetting = ({ name, value, isOwn }: SettingView): number =>
  value === null
    ? common.length + 1
    : isOwn
      ? -1
      : common.includes(name)
        ? common.indexOf(name)
        : common.length

const isInert = ({ isOwn, documentation }: SettingView): boolean =>
  !isOwn && (documentation ?? '').includes(noEffectText)

/** A button that shows the configs of a broker or a group. */
export function ShowSettings({ of, title }: { of: SettingsInput; title: string }) {
  const isOpen = useSignal(false)
  return (
    <>
      <button
        type="button"
        aria-label={`Configuration of ${title}`}
        onClick={() => (isOpen.value = true)}
      >
        Configuration
      </button>
      {isOpen.value && (
        <Dialog
          title={`Configuration of ${title}`}
          action=""
          isDone
          isWide
          onClose={() => (isOpen.value = false)}
        >
          <Settings of={of} />
        </Dialog>
      )}
    </>
  )
}

export function Settings({ of, topicId }: { of: SettingsInput; topicId?: string }) {
  const topic = 'topic' in of ? of.topic : null
  const { value, error, askAgain } = useRepeatedAnswer('settings', of, () => reloadMs)
  // A reload that fails leaves the last configs, and an open dialog, in place.
  const settings = useRef<readonly SettingView[] | null>(null)
  settings.current = value ?? settings.current
  const filter = useSignal('')
  const changing = useSignal<SettingView | null>(null)
  const problem = error !== null && <p class="error">{error}</p>
  if (settings.current === null && problem) return problem
  const text = filter.value.toLowerCase()
  const found = (settings.current ?? [])
    .filter(({ name, documentation }) =>
      `${name} ${documentation ?? ''}`.toLowerCase().includes(text),
    )
    .sort((a, b) => rankSetting(a) - rankSetting(b) || a.name.localeCompare(b.name))
  const inert = found.filter(isInert)
  const renderSetting = (setting: SettingView) => (
    <div key={setting.name} class={setting.isOwn ? 'own' : ''}>
      <dt>{setting.name}</dt>
      <dd class="value">
        <bdi>{plain(setting.value ?? '–') || '(empty)'}</bdi>
        <span class="quiet"> {meaningOf(setting)}</span>
        {setting.isOwn && <span class="quiet"> · overridden for this {Object.keys(of)[0]}</span>}
        {topic !== null && mayChange.value && !setting.isReadOnly && (
          <button
            type="button"
            aria-label={`Change ${setting.name}`}
            onClick={() => (changing.value = setting)}
          >
            Change
          </button>
        )}
      </dd>
      <dd class="explanation">{setting.documentation}</dd>
    </div>
  )
  return (
    <div class="scrolls">
      {problem}
      <div class="tools">
        <input
          type="search"
          class="filter"
          data-key="/"
          placeholder="Filter by name or description"
          aria-label="Filter configs"
          onInput={(event) => (filter.value = event.currentTarget.value)}
        />
      </div>
      <dl class="settings">{found.filter((setting) => !isInert(setting)).map(renderSetting)}</dl>
      {inert.length > 0 && (
        <details open={text !== ''}>
          <summary>{plural(inert.length, 'config')} without an effect on this broker</summary>
          <dl class="settings">{inert.map(renderSetting)}</dl>
        </details>
      )}
      {topic !== null && changing.value !== null && (
        <Change
          topic={topic}
          topicId={topicId}
          setting={changing.value}
          onClose={() => (changing.value = null)}
          onChanged={askAgain}
        />
      )}
    </div>
  )
}

/** The largest 64-bit integer, which Kafka takes for "never". */
const largest = '9223372036854775807'

/** Long times and large sizes in words. */
function meaningOf({ name, value }: SettingView): string {
  const number = Number(value)
  if (value === largest) return name.endsWith('.bytes') ? 'no limit' : 'never'
  if (value === '-1' && /retention/.test(name)) return 'no limit'
  if (value === null || !(number >= 1000) || number > Number.MAX_SAFE_INTEGER) return ''
  if (name.endsWith('.ms')) return timeText(number)
  return name.endsWith('.bytes') ? bytesText(number) : ''
}

function Change({
  topic,
  topicId,
  setting,
  onClose,
  onChanged,
}: {
  topic: string
  topicId: string | undefined
  setting: SettingView
  onClose: () => void
  onChanged: () => void
}) {
  const preview = usePreview('settings', { topic })
  const shown = preview.value?.find(({ name }) => name === setting.name)
  const { name, value, isOwn, documentation } = shown ?? setting
  const typed = useSignal<string | null>(null)
  const next = typed.value ?? value ?? ''
  const isDefault = useSignal(false)
  return (
    <Dialog
      title={`Change ${name}`}
      action="Change"
      canAct={shown !== undefined}
      onClose={onClose}
      onAction={async () => {
        await call('changeSetting', {
          topic,
          topicId,
          name,
          value: isDefault.value ? null : next,
          shownValue: value,
        })
        onChanged()
        return { text: `Changed ${name} of ${topic}.` }
      }}
    >
      <p class="explanation">{documentation}</p>
      {preview.error !== null && <p class="error">{plain(preview.error)}</p>}
      <p>
        Current value: <bdi>{shown ? plain(value ?? '–') || '(empty)' : '…'}</bdi>
      </p>
      <Field label={`Value for ${topic}`}>
        <input
          value={next}
          disabled={isDefault.value}
          spellcheck={false}
          onInput={(event) => (typed.value = event.currentTarget.value)}
        />
      </Field>
      {(isOwn || isDefault.value) && (
        <label>
          <input
            type="checkbox"
            checked={isDefault.value}
            onChange={() => (isDefault.value = !isDefault.value)}
          />
          Reset to the broker default
        </label>
      )}
    </Dialog>
  )
}
