import { describe, expect, test } from 'vitest'
import { apis } from '../../src/protocol/apis/index.ts'
import { requestHeaderVersion, responseHeaderVersion } from '../../src/protocol/codec.ts'
import { errorTexts, exceptionName } from '../../src/protocol/error-texts.ts'
import { code as codeOf, type ErrorName, errorName, fateOf } from '../../src/protocol/errors.ts'
import { requestHeader, responseHeader } from '../../src/protocol/headers.ts'
import * as consumerProtocol from '../../src/protocol/records/consumer-protocol.ts'
import * as control from '../../src/protocol/records/control.ts'
import { defaultPrincipalData } from '../../src/protocol/records/principal.ts'
import { producerSnapshot } from '../../src/protocol/records/producer-snapshot.ts'
import { quorumStateData } from '../../src/protocol/records/quorum-state.ts'
import {
  type CoordinatorRecords,
  groupRecords,
  metadataRecords,
  shareRecords,
  transactionRecords,
} from '../../src/protocol/records/registry.ts'
import type { Message } from '../../src/protocol/schema.ts'
import {
  drawDeclared,
  drawFacts,
  type FactField,
  type FactMessage,
  versionsOf,
  within,
} from '../support/schema-facts.ts'
import { referenceJson } from '../support/vectors.ts'

interface FactDirection extends FactMessage {
  headers: { [versions: string]: number }
}
interface FactApi {
  key: number
  name: string
  removed?: true
  listeners: string[]
  lowestVersion: number
  highestVersion: number
  highestStableVersion: number
  clusterAction: boolean
  forwardable: boolean
  request: FactDirection
  response: FactDirection
}
interface FactRecord extends FactMessage {
  name: string
  type?: number
  part: string
}

const facts = referenceJson<{ headers: { [name: string]: FactMessage }; apis: FactApi[] }>(
  'protocol/messages.json',
)
const served = facts.apis.filter(({ removed }) => removed !== true)

/** Compares every field at every version, and the first flexible version. */
function compare(message: Message, fact: FactMessage): void {
  const versions = versionsOf(fact.versions)
  expect(message.versions).toEqual([versions[0], versions.at(-1)])
  for (const version of versions) {
    const where = `${message.name} version ${version}`
    expect(version >= message.flexible, where).toBe(within(fact.flexibleVersions, version))
    expect(drawDeclared(message, version), where).toEqual(drawFacts(fact.fields, version))
  }
}

function headerAt(headers: { [versions: string]: number }, version: number): number | undefined {
  return Object.entries(headers).find(([range]) => within(range, version))?.[1]
}

test('the registry has all APIs of Kafka except the removed ones, ordered by their keys', () => {
  expect(apis.map(({ key, name }) => [key, name])).toEqual(
    served.map(({ key, name }) => [key, name]),
  )
})

describe.each(served)('$name', (fact) => {
  const api = apis.find(({ key }) => key === fact.key)!

  test('has Kafka’s versions, listeners and authorization', () => {
    expect({
      versions: api.versions,
      stable: api.stable,
      listeners: [...api.listeners].sort(),
      clusterAction: api.clusterAction,
      forwardable: api.forwardable,
    }).toEqual({
      versions: [fact.lowestVersion, fact.highestVersion],
      stable: fact.highestStableVersion,
      listeners: [...fact.listeners].sort(),
      clusterAction: fact.clusterAction,
      forwardable: fact.forwardable,
    })
  })

  test('has Kafka’s header versions', () => {
    for (let version = fact.lowestVersion; version <= fact.highestVersion; version++) {
      expect(requestHeaderVersion(api, version)).toBe(headerAt(fact.request.headers, version))
      expect(responseHeaderVersion(api, version)).toBe(headerAt(fact.response.headers, version))
    }
  })

  test.each(['request', 'response'] as const)('has the fields of Kafka’s %s', (direction) => {
    compare(api[direction], fact[direction])
  })
})

test('the headers have Kafka’s fields', () => {
  compare(requestHeader as unknown as Message, facts.headers.RequestHeader!)
  compare(responseHeader as unknown as Message, facts.headers.ResponseHeader!)
})

describe('records', () => {
  const { groups } = referenceJson<{ groups: { [name: string]: { records: FactRecord[] } } }>(
    'protocol/records.json',
  )
  const coordinators: { [group: string]: CoordinatorRecords } = {
    'group-coordinator': groupRecords,
    'transaction-coordinator': transactionRecords,
    'share-coordinator': shareRecords,
  }
  const others = [
    ...Object.values(control),
    ...Object.values(consumerProtocol),
    defaultPrincipalData,
    producerSnapshot,
    quorumStateData,
  ] as unknown as (Message & { type?: number })[]

  function declared(group: string, { name, type, part }: FactRecord): Message | undefined {
    if (group === 'metadata') return metadataRecords.get(type!)
    const records = coordinators[group]
    if (records !== undefined) return (part === 'key' ? records.keys : records.values).get(type!)
    return others.find((each) => each.name === name)
  }

  test.each(Object.keys(groups))('the records of %s have Kafka’s fields', (group) => {
    for (const fact of groups[group]!.records) {
      const message = declared(group, fact)
      expect(message, `${fact.name} (${fact.part})`).toBeDefined()
      expect(message!.name).toContain(fact.name)
      compare(message!, fact)
    }
  })

  test('we declare no record that Kafka does not have', () => {
    const of = (group: string, part: string) =>
      groups[group]!.records.filter((each) => each.part === part).length
    expect(metadataRecords.size).toBe(groups.metadata!.records.length)
    for (const [group, { keys, values }] of Object.entries(coordinators)) {
      expect([keys.size, values.size], group).toEqual([of(group, 'key'), of(group, 'value')])
    }
  })

  test('the control records of the quorum have Kafka’s types', () => {
    for (const { name, type } of groups.control!.records) {
      const schema = others.find((each) => each.name === name)!
      if (schema.type !== undefined) expect(schema.type, name).toBe(type)
    }
  })
})

test('errors have Kafka’s codes, retriability, exceptions and messages', () => {
  interface FactError {
    code: number
    name: ErrorName
    retriable?: boolean
    invalidMetadata?: boolean
    exception?: string
    message?: string
  }
  const { errors: known } = referenceJson<{ errors: FactError[] }>('protocol/errors.json')
  expect(Object.keys(errorTexts)).toEqual(known.map(({ name }) => name))
  for (const { code, name, retriable, invalidMetadata, exception, message } of known) {
    const fate = invalidMetadata ? 'refresh' : retriable ? 'retry' : 'final'
    expect([codeOf(name), fateOf(name)], name).toEqual([code, fate])
    expect(errorName(code)).toBe(name)
    expect(exceptionName(name)).toBe(exception ?? '')
    expect(errorTexts[name]).toBe(message ?? '')
  }
  expect(errorName(4711)).toBe('UNKNOWN_SERVER_ERROR')
})

test('the comparison detects a wrong field', () => {
  const message = apis.find(({ name }) => name === 'Fetch')!.request
  const fact = served.find(({ name }) => name === 'Fetch')!.request
  const change = (edit: (field: FactField) => void): FactMessage => {
    const copy = structuredClone(fact) as FactMessage
    edit(copy.fields[0]!)
    return copy
  }
  expect(() =>
    compare(
      message,
      change((field) => (field.versions = '4-13')),
    ),
  ).toThrow(/ version \d+: expected/)
  expect(() =>
    compare(
      message,
      change((field) => (field.default = 0)),
    ),
  ).toThrow(/ version \d+: expected/)
  expect(() =>
    compare(
      message,
      change((field) => (field.type = 'int64')),
    ),
  ).toThrow(/ version \d+: expected/)
  expect(() =>
    compare(
      message,
      change((field) => (field.nullableVersions = '9+')),
    ),
  ).toThrow(/ version \d+: expected/)
  expect(() =>
    compare(
      message,
      change((field) => (field.ignorable = true)),
    ),
  ).toThrow(/ version \d+: expected/)
})
