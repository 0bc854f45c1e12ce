/** The file of cluster profiles, which users also edit by hand. */
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import {
  clusterNamed,
  clustersFile,
  readClusters,
  updateClusters,
} from '../../../src/cli/connect/settings/named-clusters.ts'
import type { Machine } from '../../../src/cli/run/machine.ts'

let root: string
let machine: Machine
let warnings: string[]
beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'jackdaw-profiles-'))
  warnings = []
  const stderr = { write: (text: string) => warnings.push(text) }
  machine = { env: { HOME: root, XDG_CONFIG_HOME: root }, stderr } as unknown as Machine
})
afterEach(() => fs.rmSync(root, { recursive: true, force: true }))

function save(text: string): void {
  const file = clustersFile(machine.env)
  fs.mkdirSync(dirname(file), { recursive: true })
  fs.writeFileSync(file, text, { mode: 0o600 })
}

const profile = (fields: object) =>
  JSON.stringify({ prod: { 'bootstrap.servers': 'localhost:9092', ...fields } })

// biome-ignore format: a table
test.each([
  ['is cut off', '{"prod": {"password": "secret', 'it is not valid JSON'],
  ['is null', 'null', 'it is not an object'],
  ['is a list', '[]', 'it is not an object'],
  ['has an address in place of a profile', '{"prod": "localhost:9092"}', '"prod" is not an object'],
  ['lacks the address', '{"prod": {}}', '"prod" has no bootstrap.servers'],
  ['quotes readOnly', profile({ readOnly: 'true' }), '"readOnly" of "prod" must be true or false, without quotes'],
  ['has a number for readOnly', profile({ readOnly: 1 }), '"readOnly" of "prod" is invalid'],
  ['has null for readOnly', profile({ readOnly: null }), '"readOnly" of "prod" is invalid'],
  ['misspells readOnly', profile({ readonly: true }), '"readonly" of "prod" is not a string'],
  ['has a null login', profile({ login: null }), '"login" of "prod" is invalid'],
  ['has a boolean login', profile({ login: true }), '"login" of "prod" is invalid'],
  ['has an unknown login', profile({ login: { password: 'secret' } }), '"login" of "prod" is invalid'],
  ['has a list for a command', profile({ login: { tokenCommand: ['a'] } }), '"login" of "prod" is invalid'],
  ['has an unknown route', profile({ route: { vpn: 'a' } }), '"route" of "prod" is invalid'],
  ['has a list of SSH hosts', profile({ route: { ssh: ['a'] } }), '"route" of "prod" is invalid'],
  ['has no list for connectTo', profile({ route: { connectTo: 'a' } }), '"route" of "prod" is invalid'],
  ['has a number in connectTo', profile({ route: { connectTo: [1] } }), '"route" of "prod" is invalid'],
])('a file that %s is refused, and none of its values is quoted', (_, text, reason) => {
  save(text)
  const message = `${clustersFile(machine.env)} cannot be used: ${reason}`
  expect(() => clusterNamed('prod', machine)).toThrow(expect.objectContaining({ message }))
})

test.each([
  [{ readOnly: true }, false, true],
  [{ readOnly: true }, true, false],
  [{ readOnly: false }, false, false],
  [{}, false, false],
])('a profile with %j and allowWrites=%s is read-only: %s', (fields, allowWrites, isReadOnly) => {
  save(profile(fields))
  const settings = new Map()
  expect(clusterNamed('prod', machine, { allowWrites })).toMatchObject({ isReadOnly, settings })
})

test('saved profiles are private, sorted by name, and read back unchanged', async () => {
  expect(readClusters(machine)).toEqual(new Map())
  const prod = {
    ...{ name: 'prod', addresses: 'localhost:1', isReadOnly: true },
    settings: new Map([['security.protocol', 'SSL']]),
    login: { awsProfile: 'a', passwordCommand: 'b', tokenCommand: 'c' },
    route: { ssh: 'd', proxy: 'e', connectTo: ['f', 'g'] },
  }
  const dev = { name: 'dev', addresses: 'localhost:2', isReadOnly: false, settings: new Map() }
  await updateClusters(machine.env, () => [prod, dev])
  expect([...readClusters(machine).values()]).toEqual([dev, prod])
  expect(warnings).toEqual([])
  fs.chmodSync(clustersFile(machine.env), 0o644)
  readClusters(machine)
  expect(warnings).toEqual([expect.stringContaining('chmod 600')])
})

test('a client property named login is only a property', () => {
  save(profile({ login: 'a command' }))
  const { login, settings } = readClusters(machine).get('prod')!
  expect([login, [...settings]]).toEqual([undefined, [['login', 'a command']]])
})

test('an unknown name gets the nearest one, or the command that adds it', () => {
  save(profile({}))
  expect(() => clusterNamed('prodd', machine)).toThrow('did you mean prod?')
  expect(() => clusterNamed('staging', machine)).toThrow(
    expect.objectContaining({
      hint: expect.stringContaining('jackdaw clusters add staging HOST:PORT'),
    }),
  )
})

test('a malformed JAAS login is refused, unless a config provider supplies it', () => {
  const use = (login: string) => {
    save(profile({ 'sasl.jaas.config': login }))
    return clusterNamed('prod', machine).settings.get('sasl.jaas.config')
  }
  for (const login of ['Module required username="a" password="b";', `\${env:LOGIN}`]) {
    expect(use(login)).toBe(login)
  }
  expect(() => use('ann:secret')).toThrow('"prod": sasl.jaas.config must have the form')
})
