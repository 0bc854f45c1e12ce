/** Every call of the page that changes something says how it keeps to what its dialog has shown. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { CallInput, CallName } from '../../src/ui/calls.ts'
import { projectRoot } from '../support/project.ts'

/** `shown` are the fields of the input that the server compares with the cluster. */
type Entry<Input> =
  | { readonly shown: readonly (keyof Input)[]; readonly refusesIf: string }
  | { readonly needsNoCheck: string }

// biome-ignore format: one call per line
const changes: { readonly [Name in CallName<'change'>]: Entry<CallInput<Name>> } = {
  broker: { needsNoCheck: 'It names the broker and the state to put it in.' },
  startCluster: { needsNoCheck: 'It leaves running brokers alone.' },
  createTopic: { needsNoCheck: 'The broker refuses a name that exists.' },
  removeTopic: { shown: ['topicId'], refusesIf: 'the topic was recreated; a busy topic has no steady record count' },
  addPartitions: { shown: ['topicId'], refusesIf: 'the topic was recreated; the input is the new total' },
  removeRecords: { shown: ['topicId', 'partitions'], refusesIf: 'the topic was recreated, or a rollback has reused the offsets' },
  changeSetting: { shown: ['topicId', 'shownValue'], refusesIf: 'the topic was recreated, or the value is neither the shown nor the chosen one' },
  produce: { shown: ['topicId', 'key', 'value'], refusesIf: "the topic was recreated, or an encoded part's latest version has another GUID" },
  resend: { shown: ['topicId', 'targets', 'records'], refusesIf: 'a topic was recreated, or an offset has another record' },
  removeGroup: { shown: ['offsets'], refusesIf: 'the group has committed since' },
  reset: { shown: ['topics', 'rows'], refusesIf: 'the group has committed, or a new offset was deleted or reused' },
  sendGivenUp: { shown: ['topics', 'ends', 'toId'], refusesIf: 'a topic was recreated or rolled back; it only sends the shown ranges' },
  forgetGivenUp: { shown: ['topics', 'ends'], refusesIf: 'a topic was recreated or rolled back; it only forgets the shown ranges' },
  registerSchema: { shown: ['latestId'], refusesIf: 'the latest version is another one' },
  deleteSubject: { shown: ['versions', 'latestId'], refusesIf: 'the versions have changed' },
  setCompatibility: { shown: ['shownLevel'], refusesIf: 'the subject is gone, or its level is neither the shown nor the chosen one' },
  addUser: { shown: ['isNew'], refusesIf: 'the user was added or removed meanwhile' },
  removeUser: { needsNoCheck: "A user has no ID, so a namesake can't be recognized." },
  addRules: { needsNoCheck: 'The input is the ACLs that were shown, and one that exists stays as it is.' },
  removeRule: { needsNoCheck: 'The input is the whole ACL, which matches no other.' },
}

test('every call that changes something is listed with its check', () => {
  const source = readFileSync(join(projectRoot, 'src/ui/calls.ts'), 'utf8')
  const declared = [...source.matchAll(/^ +(\w+):\s+Change</gm)].map(([, name]) => name)
  expect(Object.keys(changes).sort()).toEqual(declared.sort())
})
