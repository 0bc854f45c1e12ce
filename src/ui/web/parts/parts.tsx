/** Small parts that many views have. */
import type { ComponentChildren } from 'preact'
import { plainWord } from '../../../base/shell-word.ts'
import { addressOf, path, query } from '../address.ts'
import { plain } from '../plain.ts'
import { target } from '../server.ts'
import { cluster } from '../state.ts'

export function Header({
  title,
  parent,
  children,
}: {
  title: string
  /** The list that this view was opened from. */
  parent?: { readonly name: string; readonly path: string }
  children?: ComponentChildren
}) {
  return (
    <header class="title">
      <h1>
        {parent !== undefined && (
          <>
            <a href={addressOf([parent.path])}>{parent.name}</a>
            <span aria-hidden="true"> / </span>
          </>
        )}
        <bdi title={title}>{title}</bdi>
      </h1>
      <div class="actions">{children}</div>
    </header>
  )
}

/** The name of a topic or a group in a table, whose rows the keyboard reaches by themselves. */
export const NameLink = ({ path: kind, name }: { path: string; name: string }) => (
  <a href={addressOf([kind, name])} tabIndex={-1} title={plain(name)}>
    <bdi>{plain(name)}</bdi>
  </a>
)

/** Says what to do next where there is nothing to show. */
export function Empty({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <p>
        <strong>{title}</strong>
      </p>
      {children}
    </div>
  )
}

/** A command for the terminal. It works with the local cluster, so it is left out for others. */
export function Example({ lead, children }: { lead: string; children: string }) {
  if (cluster.value?.isLocal !== true) return null
  const home = target.value?.home
  const addHome = (command: string) =>
    home === undefined ? command : `${command} --home ${plainWord(home)}`
  return (
    <>
      <p>{lead}</p>
      <code class="command">{children.replace(/\bjackdaw [a-z-]+/g, addHome)}</code>
    </>
  )
}

export function Facts({ facts }: { facts: readonly (readonly [string, ComponentChildren])[] }) {
  return (
    <dl class="facts">
      {facts.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  )
}

/** The tabs of a view are links: each has an address. */
export function Tabs({ tabs }: { tabs: readonly (readonly [string, string])[] }) {
  const [kind, name, open = tabs[0]![0]] = path.value
  return (
    <nav class="tabs" aria-label={`Views of ${plain(name!)}`}>
      {tabs.map(([id, title], index) => (
        <a
          key={id}
          href={addressOf(index === 0 ? [kind!, name!] : [kind!, name!, id])}
          aria-current={id === open ? 'page' : undefined}
        >
          {title}
        </a>
      ))}
    </nav>
  )
}

/** Filters a list by name. `/` moves the focus here. */
export function FilterField({
  label,
  onInput,
  name = 'filter',
}: {
  label: string
  name?: string
  onInput: (text: string) => void
}) {
  return (
    <input
      type="search"
      class="filter"
      data-key="/"
      placeholder={label}
      aria-label={label}
      spellcheck={false}
      autocomplete="off"
      value={query.value.get(name) ?? ''}
      onInput={(event) => onInput(event.currentTarget.value)}
      onKeyDown={enterList}
    />
  )
}

/** Down and Enter move into the filtered table, and Enter opens its only row. */
function enterList(event: KeyboardEvent): void {
  if ((event.key !== 'ArrowDown' && event.key !== 'Enter') || event.isComposing) return
  event.preventDefault()
  const detail = { opensOnlyRow: event.key === 'Enter' }
  document.querySelector('main [role="grid"]')?.dispatchEvent(new CustomEvent('enter', { detail }))
}

export function Field({
  label,
  hint,
  children,
}: {
  label: string
  hint?: string
  children: ComponentChildren
}) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is a child.
    <label class="field">
      <span>{label}</span>
      {children}
      {hint !== undefined && <small>{hint}</small>}
    </label>
  )
}

/** Explains the lag figures next to it. */
export function Notes({ notes }: { notes: readonly string[] }) {
  if (notes.length === 0) return null
  return (
    <ul class="problems" aria-label="Notes on the lag">
      {notes.map((note) => (
        <li key={note}>{plain(note)}</li>
      ))}
    </ul>
  )
}
