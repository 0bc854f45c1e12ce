/** The users of the cluster, and the ACLs that say what they may do. */
import { useEffect, useState } from 'preact/hooks'
import type { UserView } from '../../../inspect/access/access.ts'
import { type Rule, resourceText, ruleText, wordsOf } from '../../../inspect/access/rules.ts'
import { type Column, sorted } from '../../../inspect/watch/columns.ts'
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
  column<UserView>('USER', 'The name that a client authenticates with.', ({ name }) => name),
  column<UserView>('MECHANISMS', 'The supported values of sasl.mechanism.', ({ mechanisms }) =>
    mechanisms.join(', '),
  ),
]

const ruleColumns: readonly Column<Rule>[] = [
  column(
    'PRINCIPAL',
    'The principal that the ACL applies to. User:* matches all users.',
    ({ principal }) => principal,
  ),
  {
    ...column<Rule>('PERMISSION', 'Deny ACLs take precedence over allow ACLs.', (rule) =>
      rule.isAllowed ? 'allow' : 'deny',
    ),
    tone: ({ isAllowed }) => (isAllowed ? 'plain' : 'bad'),
  },
  column('OPERATION', 'The operation that is allowed or denied.', ({ operation }) =>
    wordsOf(operation),
  ),
  column('RESOURCE', 'The resource that the ACL applies to.', resourceText),
  column('HOST', "The client's IP address. * matches all hosts.", ({ host }) => host),
]

const changeColumn = column<unknown>(
  'CHANGE',
  'Removes the entry after asking for confirmation.',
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
  const users = useAnswer('users', null)
  const rules = useAnswer('rules', null)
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
  const noneFits = <p class="quiet">No matches for "{plain(text)}".</p>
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
      <h2>SCRAM users</h2>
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
          empty={names.length > 0 ? noneFits : <p class="quiet">No users yet.</p>}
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
            rules.value.filter(
              (rule) =>
                fits(`${rule.principal} ${ruleText(rule)}`) ||
                fits(ruleColumns.map(({ text }) => text(rule)).join(' ')),
            ),
            { column: ruleColumns[3]!, isReversed: false },
          )}
          by="PRINCIPAL"
          keyOf={(rule) => JSON.stringify(rule)}
          rowsMax={16}
          empty={rules.value.length > 0 ? noneFits : <p class="quiet">No ACLs yet.</p>}
        />
      )}
      {open?.kind === 'add-user' && (
        <AddUser users={users.value === undefined ? null : names} onClose={onClose} />
      )}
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
    <p>The cluster has no authorizer, so all clients have full access.</p>
    <Example lead="To enforce ACLs, add this line to every broker-N.properties in the cluster directory:">
      {`authorizer.class.name=${authorizer}`}
    </Example>
    <Example lead="Then run:">jackdaw restart</Example>
  </div>
)
