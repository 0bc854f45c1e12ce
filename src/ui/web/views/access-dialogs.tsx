/** Dialogs that add and remove users and ACLs. Each says what it will do. */
import { useId, useRef, useState } from 'preact/hooks'
import { plural } from '../../../base/format.ts'
import {
  listWarnings,
  operationsOf,
  type Rule,
  type RuleRequest,
  resourceTypes,
  rulesFor,
  ruleText,
  wordsOf,
} from '../../../inspect/access/rules.ts'
import type { AddedUser } from '../../api.ts'
import { sentence } from '../format.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Example, Field } from '../parts/parts.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'
import { cluster, groups, topics } from '../state.ts'

interface Adding {
  /** The names of the users that exist. */
  readonly users: readonly string[]
  readonly onClose: () => void
}

/** `users` is null until the list has been read. */
export function AddUser({
  users,
  onClose,
}: {
  users: readonly string[] | null
  onClose: () => void
}) {
  // The button must not turn into "Change the password" under the pointer, only after a refusal.
  const known = useRef(users)
  known.current ??= users
  const [name, setName] = useState('')
  const [password, setPassword] = useState('')
  const [added, setAdded] = useState<(AddedUser & { user: string }) | null>(null)
  const user = name.trim()
  const exists = known.current?.includes(user) ?? false
  return (
    <Dialog
      title="Add a user"
      action={exists ? 'Change the password' : 'Add user'}
      isDangerous={exists}
      canAct={user !== ''}
      isDone={added !== null}
      onClose={onClose}
      onAction={async () => {
        const done = await call('addUser', { user, password, isNew: !exists }).catch(
          async (cause) => {
            const now = await call('users', null).catch(() => null)
            known.current = now?.map(({ name }) => name) ?? known.current
            throw cause
          },
        )
        setAdded({ ...done, user })
        const { madePassword, lacksListener } = done
        const made = madePassword === null ? '' : ` Copy it now: ${madePassword}`
        return {
          text: `Set the password of ${user}.${made}`,
          staysOpen: madePassword !== null || lacksListener,
        }
      }}
    >
      {added !== null ? (
        <UserAdded user={added.user} added={added} />
      ) : (
        <>
          <TextField label="Name" value={name} onInput={setName} />
          <Field label="Password" hint="Leave empty to generate a random password.">
            <input
              type="password"
              autocomplete="new-password"
              value={password}
              onInput={(event) => setPassword(event.currentTarget.value)}
            />
          </Field>
          <p role="status" class={exists ? 'warning' : ''}>
            {exists
              ? `${plain(user)} already exists. Clients that use the old password will fail to authenticate.`
              : 'The user can authenticate with SCRAM-SHA-256 or SCRAM-SHA-512.'}
          </p>
        </>
      )}
    </Dialog>
  )
}

const UserAdded = ({ user, added }: { user: string; added: AddedUser }) => (
  <>
    {added.madePassword !== null && (
      <>
        <p>
          {plain(user)} has the following password. Copy it now, because it won't be shown again.
        </p>
        <code class="command">{added.madePassword}</code>
      </>
    )}
    {added.lacksListener && (
      <>
        <p>{plain(user)} can authenticate once you restart the cluster with --secure.</p>
        <Example lead="To restart it, run:">{'jackdaw stop && jackdaw start --secure'}</Example>
      </>
    )}
  </>
)

export function RemoveUser({
  user,
  rules,
  onClose,
}: {
  user: string
  rules: readonly Rule[]
  onClose: () => void
}) {
  const own = rules.filter(({ principal }) => principal === `User:${user}`).length
  return (
    <Dialog
      title={`Remove user ${plain(user)}`}
      action="Remove user"
      isDangerous
      onClose={onClose}
      onAction={() => call('removeUser', { user }).then(() => ({ text: `Removed user ${user}.` }))}
    >
      <p>
        {plain(user)} will no longer be able to authenticate. Existing connections stay open.
        {own > 0 && ` A new user with the same name would inherit its ${plural(own, 'ACL')}.`}
      </p>
      <OwnLogin />
    </Dialog>
  )
}

export const RemoveRule = ({ rule, onClose }: { rule: Rule; onClose: () => void }) => (
  <Dialog
    title="Remove an ACL"
    action="Remove ACL"
    isDangerous
    onClose={onClose}
    onAction={() =>
      call('removeRule', rule).then(() => ({ text: `Removed the ACL: ${ruleText(rule)}` }))
    }
  >
    <p>This ACL stops applying immediately, even to connected clients:</p>
    <Rules rules={[rule]} />
    <OwnLogin />
  </Dialog>
)

/** A local cluster is reached through its unix socket, where everything is allowed. */
const OwnLogin = () =>
  cluster.value!.isLocal ? null : (
    <p class="quiet">If the web UI authenticates as that user, it is affected too.</p>
  )

const Rules = ({ rules }: { rules: readonly Rule[] }) => (
  <ul class="reasons" aria-label="ACL summary">
    {rules.map(ruleText).map((text) => (
      <li key={text}>{plain(text)}</li>
    ))}
  </ul>
)

const purposes = {
  produce: 'may produce',
  consume: 'may consume',
  allow: 'may …',
  deny: 'may not …',
} as const

const prefixHint = 'shop.* matches every name with the prefix "shop.", and * matches all names.'

export function AddRules({ users, onClose }: Adding) {
  const [request, setRequest] = useState<RuleRequest>({
    ...{ principal: '', host: '', purpose: 'produce', name: '', group: '' },
    ...{ type: 'TOPIC', operation: 'READ' },
  })
  const change = (changes: Partial<RuleRequest>) =>
    setRequest((before) => ({ ...before, ...changes }))
  const isSingle = request.purpose === 'allow' || request.purpose === 'deny'
  const type = isSingle ? request.type : 'TOPIC'
  const rules = rulesFor(request, users)
  const groupIds = groups.value.map(({ id }) => id)
  const topicNames = topics.value.flatMap(({ name, isInternal }) => (isInternal ? [] : [name]))
  return (
    <Dialog
      title="Add ACLs"
      action={rules.length === 0 ? 'Add ACLs' : `Add ${plural(rules.length, 'ACL')}`}
      canAct={rules.length > 0}
      onClose={onClose}
      onAction={() =>
        call('addRules', rules).then(() => ({ text: `Added ${plural(rules.length, 'ACL')}.` }))
      }
    >
      <div class="fields">
        <TextField
          label="User"
          value={request.principal}
          known={users}
          onInput={(principal) => change({ principal })}
        />
        <Choice
          label="Permission"
          value={request.purpose}
          choices={Object.keys(purposes) as RuleRequest['purpose'][]}
          titleOf={(each) => purposes[each]}
          onChange={(purpose) => change({ purpose })}
        />
      </div>
      {isSingle && (
        <div class="fields">
          <Choice
            label="Resource"
            value={type}
            choices={resourceTypes}
            titleOf={wordsOf}
            onChange={(type) => change({ type, operation: operationsOf(type)[0]! })}
          />
          <Choice
            label="Operation"
            value={request.operation}
            choices={operationsOf(type)}
            titleOf={wordsOf}
            onChange={(operation) => change({ operation })}
          />
        </div>
      )}
      {type !== 'CLUSTER' && (
        <TextField
          label={type === 'USER' ? 'Other user' : sentence(wordsOf(type))}
          hint={prefixHint}
          value={request.name}
          known={type === 'TOPIC' ? topicNames : type === 'GROUP' ? groupIds : []}
          onInput={(name) => change({ name })}
        />
      )}
      {request.purpose === 'consume' && (
        <TextField
          label="Group"
          value={request.group}
          known={groupIds}
          onInput={(group) => change({ group })}
        />
      )}
      <TextField
        label="Only from this IP address"
        value={request.host}
        onInput={(host) => change({ host })}
      />
      {listWarnings(request, rules, users).map((warning) => (
        <p key={warning} class="warning">
          Warning: {plain(warning)}
        </p>
      ))}
      {rules.length > 0 && <Rules rules={rules} />}
      {request.purpose === 'deny' && <OwnLogin />}
    </Dialog>
  )
}

/** More suggestions make a field slow. */
const knownMax = 500

function TextField({
  value,
  known = [],
  onInput,
  ...field
}: {
  label: string
  hint?: string
  value: string
  /** What the browser suggests. */
  known?: readonly string[]
  onInput: (text: string) => void
}) {
  const id = useId()
  return (
    <Field {...field}>
      <input
        value={value}
        list={id}
        spellcheck={false}
        autocomplete="off"
        onInput={(event) => onInput(event.currentTarget.value)}
      />
      <datalist id={id}>
        {known.slice(0, knownMax).map((each) => (
          <option key={each} value={each} />
        ))}
      </datalist>
    </Field>
  )
}

const Choice = <Value extends string>({
  label,
  value,
  choices,
  titleOf,
  onChange,
}: {
  label: string
  value: Value
  choices: readonly Value[]
  titleOf: (choice: Value) => string
  onChange: (choice: Value) => void
}) => (
  <Field label={label}>
    <select value={value} onChange={(event) => onChange(event.currentTarget.value as Value)}>
      {choices.map((each) => (
        <option key={each} value={each}>
          {titleOf(each)}
        </option>
      ))}
    </select>
  </Field>
)
