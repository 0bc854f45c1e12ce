/** Random requests to a registry with ACLs, which either leads or passes its changes on. */
import { expect, onTestFinished, test } from 'vitest'
import type { Cluster } from '../../../src/client/cluster.ts'
import { systemClock } from '../../../src/host/clock.ts'
import {
  decodeRecord,
  encodeRecord,
  type RegistryRecord,
} from '../../../src/registry/core/records.ts'
import type { RegistryRequest } from '../../../src/registry/core/request.ts'
import { isContextWide, topicOf } from '../../../src/registry/core/rights.ts'
import type { CallerRights } from '../../../src/registry/server/callers.ts'
import type { Leadership } from '../../../src/registry/server/leadership.ts'
import { LiveRegistry } from '../../../src/registry/server/live-registry.ts'
import type { SchemaTopic } from '../../../src/registry/server/schema-topic.ts'
import { SeededRandom } from '../../sim/random.ts'
import { LiveRegistry as OpenRegistry } from '../core/live-registry.ts'
import { serveRegistry } from '../core/served-registry.ts'

interface User {
  readonly reads: RegExp
  readonly writes: RegExp
  readonly configures: boolean
}

const [all, none] = [/^/, /(?!)/]
const users: Readonly<Record<string, User>> = {
  admin: { reads: all, writes: all, configures: true },
  producer: { reads: /^(orders|shared)$/, writes: /^orders$/, configures: false },
  operator: { reads: /^orders$/, writes: /^orders$/, configures: true },
  stranger: { reads: none, writes: none, configures: false },
}

/** As the brokers do, it only grants what it was asked about. */
const callers: CallerRights = {
  async rightsOf({ login }, listScopes) {
    const { reads, writes, configures } = users[login!.user]!
    const scopes = listScopes()
    const asked = new Set(scopes.filter((scope) => !isContextWide(scope)).map(topicOf))
    return {
      user: login!.user,
      mayRead: (topic) => asked.has(topic) && reads.test(topic),
      mayWrite: (topic) => asked.has(topic) && writes.test(topic),
      mayConfigure: configures && scopes.some(isContextWide),
    }
  },
}

/** `store` has the topic. If another registry leads, it is that registry. */
async function startRegistry(isLeader: boolean) {
  const leader = isLeader ? null : await serveRegistry()
  if (leader !== null) onTestFinished(() => leader.close())
  const store = leader?.registry ?? new OpenRegistry()
  const topic = {
    state: store.state,
    get position() {
      return BigInt(store.topic.length)
    },
    async readToEnd() {},
    async prepare() {},
    async writeAt(position: bigint, records: readonly RegistryRecord[]) {
      for (const record of records) store.write(encodeRecord(record))
      return topic.position === position + BigInt(records.length)
    },
  }
  const live = new LiveRegistry({ settings: { host: { clock: systemClock } } } as Cluster, {
    topic: topic as unknown as SchemaTopic,
    leadership: { otherLeader: async () => leader?.url ?? null } as Leadership,
    identity: { kafkaClusterId: 'cluster', groupId: 'schema-registry' },
    callers,
  })
  const send = (user: string, request: RegistryRequest) =>
    live.respond({
      ...request,
      isForwarded: false,
      login: { user, password: '' },
      ownerToken: null,
    })
  return { store, send }
}

const toRequest = (method: string, path: string, body?: object): RegistryRequest => ({
  method,
  path,
  ...(body && { contentType: 'application/json', body: JSON.stringify(body) }),
})

const subjects = [
  'orders-value',
  'orders-key',
  'shared',
  'payroll-value',
  ':.c1:orders-value',
  ':.c1:payroll-value',
  '-value',
]
const record = (field: string, type = '"int"') =>
  `{"type":"record","name":"R","fields":[{"name":"${field}","type":${type},"default":0}]}`

const chosenIdMin = 1000

/** Only the schemas of `payroll-value` have a field called `salary`. */
function generateRequest(random: SeededRandom, user: string): RegistryRequest {
  const subject = random.pick(subjects)
  const isSecret = user === 'admin' && subject.includes('payroll')
  const referring = {
    schema: '{"type":"record","name":"U","fields":[{"name":"r","type":"R"}]}',
    references: [{ name: 'R', subject: random.pick(subjects), version: 1 }],
  }
  // A reference would copy the field into a subject that others may read.
  const mayRefer = user !== 'admin' || !/payroll/.test(referring.references[0]!.subject)
  const schema = random.pick([
    { schema: record('x') },
    { schema: record('y') },
    { schema: record('x', '"long"') },
    ...(isSecret ? [{ schema: record('salary') }, { schema: record('salary') }] : []),
    ...(mayRefer ? [referring] : []),
  ])
  const version = random.pick(['1', '2', 'latest'])
  const flags = random.pick(['', '?permanent=true', '?deleted=true'])
  const scope = random.pick([`/${subject}`, `/${subject}`, '', '/:.c1:'])
  // For the same reason, only `payroll-value` itself can have the secret written to it.
  const aliases = subject.includes('payroll') || scope !== `/${subject}` ? [null] : subjects
  const settings = random.pick([
    { compatibility: 'NONE' },
    { alias: null },
    { alias: random.pick<string | null>(aliases) },
  ])
  const mode = random.pick(['READWRITE', 'READWRITE', 'READWRITE', 'READONLY', 'IMPORT'])
  const register = toRequest('POST', `/subjects/${subject}/versions`, schema)
  const imported = { ...schema, id: chosenIdMin + random.below(1000), version: 1 }
  return random.pick([
    ...[register, register, register, register],
    toRequest('POST', `/subjects/${subject}/versions`, imported),
    toRequest('POST', `/subjects/${subject}${flags}`, schema),
    toRequest(
      'POST',
      `/compatibility/subjects/${subject}/versions/${version}?verbose=true`,
      schema,
    ),
    toRequest('DELETE', `/subjects/${subject}/versions/${version}${flags}`),
    toRequest('DELETE', `/subjects/${subject}${flags}`),
    toRequest('PUT', `/config${scope}`, settings),
    toRequest('PUT', `/config${scope}`, settings),
    toRequest(random.pick(['GET', 'DELETE']), `/config${scope}`),
    toRequest('PUT', `/mode${scope}`, { mode }),
    toRequest(random.pick(['GET', 'DELETE']), `/mode${scope}?recursive=true`),
    toRequest('DELETE', '/contexts/:.c1:'),
    toRequest('GET', `/subjects/${subject}/versions/${version}?format=resolved`),
    toRequest('GET', `/schemas/ids/${random.below(6)}${random.pick(['', '/versions'])}`),
    toRequest('GET', random.pick([`/schemas${flags}`, `/subjects${flags}`, '/contexts'])),
  ])
}

function mayWrite({ writes, configures }: User, written: RegistryRecord): boolean {
  const name = 'subject' in written ? written.subject.replace(/^:\.\w*:/, '') : ''
  return name === '' ? configures : writes.test(name.replace(/-(key|value)$/, ''))
}

const seedCount = Number(process.env.JACKDAW_ACL_SEEDS ?? 1) * 10
const runs = Array.from({ length: seedCount }, (_, seed) => ({ seed, isLeader: seed % 2 === 0 }))
const steps = 300

test.each(runs)(
  'callers write and see only what they may, and a super user notices no ACLs (seed $seed, leader: $isLeader)',
  async ({ seed, isLeader }) => {
    const random = new SeededRandom(seed)
    const { store, send } = await startRegistry(isLeader)
    const withoutAcls = new OpenRegistry()
    const history: string[] = []
    let writesOfOthers = 0
    for (let step = 0; step < steps; step++) {
      const user = random.pick(['admin', 'admin', 'producer', 'producer', 'operator', 'stranger'])
      const request = generateRequest(random, user)
      const before = store.topic.length
      const hasSecretAlias = [...store.state.settings.values()].some(({ alias }) =>
        alias?.includes('payroll'),
      )
      const { status, body } = await send(user, request)
      history.push(`${user} ${request.method} ${request.path} ${request.body ?? ''} → ${body}`)
      const context = history.slice(-12).join('\n')
      const written = store.topic.slice(before)
      expect(status, context).toBeLessThan(500)
      if (user === 'admin') {
        expect(withoutAcls.respond(request), context).toMatchObject({ status, body })
        continue
      }
      const forbidden = written.map(decodeRecord).filter((one) => !mayWrite(users[user]!, one))
      expect(forbidden, context).toEqual([])
      const isAdministration = request.path.startsWith('/mode') || request.body?.includes('"id"')
      if (isAdministration && !users[user]!.configures) expect(written, context).toEqual([])
      expect(body, context).not.toContain('salary')
      const knowsName = hasSecretAlias || JSON.stringify(request).includes('payroll')
      if (!knowsName) expect(body, context).not.toContain('payroll')
      for (const one of written) withoutAcls.write(one)
      writesOfOthers += written.length
    }
    expect(writesOfOthers).toBeGreaterThan(0)
  },
)

test.each([true, false])(
  'an alias that is set while a registration waits does not redirect it (leader: %s)',
  async (isLeader) => {
    const { store, send } = await startRegistry(isLeader)
    await send('admin', toRequest('POST', '/subjects/payroll-value/versions', { schema: '"int"' }))
    // Both pass their first check before either is written.
    const [, registered] = await Promise.all([
      send('producer', toRequest('PUT', '/config/orders-value', { alias: 'payroll-value' })),
      send('producer', toRequest('POST', '/subjects/orders-value/versions', { schema: '"long"' })),
    ])
    expect(JSON.parse(registered.body)).toMatchObject({ error_code: 40301 })
    expect(store.send('GET', '/subjects/payroll-value/versions')).toEqual([1])
  },
)

test('a refusal that a hidden subject causes keeps its code, but not its name', async () => {
  const { store, send } = await startRegistry(true)
  const references = [{ name: 'R', subject: 'payroll-key', version: 1 }]
  store.send('POST', '/subjects/payroll-key/versions', { schema: record('x') })
  store.send('POST', '/subjects/payroll-value/versions', { schema: '["null","R"]', references })
  for (const subject of ['payroll-value', 'payroll-key'])
    store.send('DELETE', `/subjects/${subject}`)
  const { body } = await send('operator', toRequest('PUT', '/mode', { mode: 'IMPORT' }))
  expect(JSON.parse(body)).toEqual({
    error_code: 42206,
    message: 'The change conflicts with a subject that user operator may not read',
  })
})

const versions = '/subjects/orders-value/versions'
const importing = toRequest('PUT', '/mode/orders-value', { mode: 'IMPORT' })
const importInt = toRequest('POST', versions, { schema: '"int"', id: 7, version: 1 })
const softDeletion = toRequest('DELETE', '/subjects/orders-value')

test.each<[string, RegistryRequest[], RegistryRequest, boolean]>([
  ['set a mode', [], importing, false],
  ['delete a mode', [importing], toRequest('DELETE', '/mode/orders-value'), false],
  [
    'set a mode to null',
    [importing],
    toRequest('PUT', '/mode/orders-value', { mode: null }),
    false,
  ],
  ["choose an ID in its subject's import", [importing], importInt, false],
  ["choose an ID in the registry's import", [{ ...importing, path: '/mode' }], importInt, false],
  [
    'delete an imported version',
    [importing, importInt],
    toRequest('DELETE', `${versions}/1`),
    true,
  ],
  [
    'delete a subject that has a mode for good',
    [importing, importInt, softDeletion],
    toRequest('DELETE', '/subjects/orders-value?permanent=true'),
    true,
  ],
])('whether a writer without AlterConfigs may %s', async (_, earlier, request, isAllowed) => {
  const statuses: number[] = []
  for (const user of ['producer', 'operator']) {
    const { send } = await startRegistry(true)
    for (const one of earlier) expect((await send('admin', one)).status).toBe(200)
    statuses.push((await send(user, request)).status)
  }
  expect(statuses).toEqual([isAllowed ? 200 : 403, 200])
})
