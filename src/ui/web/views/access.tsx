/** The users of the cluster, and the ACLs that say what they may do. */
import { useEffect, useState } from 'preact/hooks'
import type { UserView } from '../../../inspect/access/access.ts'
import { type Rule, resourceText, ruleText, wordsOf } from '../../../inspect/access/rules.ts'
import { type Column, sorted } from '../../../inspect/columns.ts'
import { changeQuery, query } from '../address.ts'
import { useAnswer } from '../answer.ts'
import { Example, FilterField, Header } from '../parts/parts.tsx'
import { SortedTable, Table } from '../parts/table.tsx'
import { plain } from '../plain.ts'
import { focus, mayChange } from '../state.ts'
import { AddRules, AddUser, RemoveRule, RemoveUser } from './access-dialogs.tsx'

/** Others change them, too, and a broker learns of a change a moment after the controller. */
const refreshMs = 2000

const column = <Row,>(title: string, help: string, text: (row: Row) => string): Column<Row> => ({
  title,
  help,
  text,
  value: text,
  rank: 0,
})

const userColumns = [
  column<UserView>('USER', 'The name with which a client logs in.', ({ name }) => name),
  column<UserView>('LOGS IN WITH', 'The values for sasl.mechanism.', ({ mechanisms }) =>
    mechanisms.join(', '),
  ),
]

const ruleColumns: readonly Column<Rule>[] = [
  column('PRINCIPAL', 'The user. User:* stands for all.', ({ principal }) => principal),
  {
    ...column<Rule>('PERMISSION', 'An ACL that denies wins over those that allow.', (rule) =>
      rule.isAllowed ? 'allow' : 'deny',
    ),
    tone: ({ isAllowed }) => (isAllowed ? 'plain' : 'bad'),
  },
  column('OPERATION', 'What the user does.', ({ operation }) => wordsOf(operation)),
  column('RESOURCE', 'What the user does it with.', resourceText),
  column('HOST', 'The address of the client. * stands for all.', ({ host }) => host),
]

const changeColumn = column<unknown>(
  'CHANGE',
  'Removes it, after a question.',
  () => '__Remove …__',
)

/** The rows can be removed with a button, or with Enter. */
function removable<Row>(columns: readonly Column<Row>[], remove: (row: Row) => void) {
  if (!mayChange.value) return { columns }
  const CHANGE = (row: Row) => (
    <button type="button" class="in-row" tabIndex={-1} onClick={() => remove(row)}>
      Remove …
    </button>
  )
  return { columns: [...columns, changeColumn], cells: { CHANGE }, onOpen: remove }
}

type Open =
  | { readonly kind: 'add-user' | 'add-rules' }
  | { readonly kind: 'remove-user'; readonly user: string }
  | { readonly kind: 'remove-rule'; readonly rule: Rule }

export function AccessPage() {
  const users = useAnswer<readonly UserView[]>('users')
  const rules = useAnswer<readonly Rule[] | null>('rules')
  const [open, setOpen] = useState<Open | null>(null)
  const refresh = () => {
    users.askAgain()
    rules.askAgain()
  }
  useEffect(() => {
    focus.value = {}
  }, [])
  const isAsking = users.isAsking || rules.isAsking
  useEffect(() => {
    if (isAsking) return
    const timer = setInterval(() => document.hidden || refresh(), refreshMs)
    return () => clearInterval(timer)
  }, [isAsking])
  const onClose = () => {
    setOpen(null)
    refresh()
  }
  const text = (query.value.get('filter') ?? '').toLowerCase()
  const fits = (shown: string) => shown.toLowerCase().includes(text)
  const names = users.value?.map(({ name }) => name) ?? []
  const noneFits = <p class="quiet">None has "{plain(text)}" in it.</p>
  return (
    <div class="scrolls">
      <Header title="Users and ACLs">
        {mayChange.value && (
          <button type="button" onClick={() => setOpen({ kind: 'add-user' })}>
            Add a user …
          </button>
        )}
        {mayChange.value && rules.value != null && (
          <button type="button" onClick={() => setOpen({ kind: 'add-rules' })}>
            Add ACLs …
          </button>
        )}
      </Header>
      <div class="tools">
        <FilterField label="Filter users and ACLs" onInput={(filter) => changeQuery({ filter })} />
      </div>
      <h2>Users with a password</h2>
      {users.error !== null && <p class="error">{users.error}</p>}
      {users.value !== undefined && (
        <Table
          label="Users"
          {...removable(userColumns, ({ name }) => setOpen({ kind: 'remove-user', user: name }))}
          rows={sorted(
            users.value.filter(({ name }) => fits(name)),
            { column: userColumns[0]!, isReversed: false },
          )}
          keyOf={({ name }) => name}
          rowsMax={8}
          empty={names.length > 0 ? noneFits : <p class="quiet">The cluster has no user yet.</p>}
        />
      )}
      <h2>ACLs</h2>
      {rules.error !== null && <p class="error">{rules.error}</p>}
      {rules.value === null && <NoAuthorizer />}
      {rules.value != null && (
        <SortedTable
          label="ACLs"
          {...removable(ruleColumns, (rule) => setOpen({ kind: 'remove-rule', rule }))}
          rows={sorted(
            rules.value.filter((rule) => fits(`${rule.principal} ${ruleText(rule)}`)),
            { column: ruleColumns[3]!, isReversed: false },
          )}
          by="PRINCIPAL"
          keyOf={(rule) => JSON.stringify(rule)}
          rowsMax={16}
          empty={rules.value.length > 0 ? noneFits : <p class="quiet">There is no ACL yet.</p>}
        />
      )}
      {open?.kind === 'add-user' && <AddUser users={names} onClose={onClose} />}
      {open?.kind === 'add-rules' && <AddRules users={names} onClose={onClose} />}
      {open?.kind === 'remove-user' && (
        <RemoveUser user={open.user} rules={rules.value ?? []} onClose={onClose} />
      )}
      {open?.kind === 'remove-rule' && <RemoveRule rule={open.rule} onClose={onClose} />}
    </div>
  )
}

const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

const NoAuthorizer = () => (
  <div class="possible">
    <p>The cluster has no authorizer, so every client has full access.</p>
    <Example lead="After this, a client may only do what an ACL allows:">
      {`jackdaw stop && jackdaw start --override authorizer.class.name=${authorizer}`}
    </Example>
  </div>
)
