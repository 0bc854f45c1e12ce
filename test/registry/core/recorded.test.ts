/** Each conversation that clients had with Confluent's registry, and the records that it wrote. */
import { describe, expect, test } from 'vitest'
import { decodeRecord, encodeRecord, type TopicRecord } from '../../../src/registry/core/records.ts'
import type { RegistryResponse } from '../../../src/registry/core/request.ts'
import { referenceJson } from '../../support/vectors.ts'
import { contentOf, LiveRegistry, readAgain } from './live-registry.ts'

interface Step {
  method: string
  path: string
  headers?: { [name: string]: string | null }
  body?: unknown
  status: number
  contentType?: string
  allow?: string
  response?: unknown
}

interface Conversation {
  name: string
  steps: Step[]
  topic?: TopicRecord[]
}

const conversations: Conversation[] = [
  ...referenceJson<Conversation[]>('schema-registry/conversations.json'),
  ...referenceJson<Conversation[]>('schema-registry/client-requests.json'),
]

describe.each(conversations)('$name', ({ steps, topic }) => {
  const registry = new LiveRegistry()

  test('the registry answers as Confluent’s does', () => {
    steps.forEach((step, index) => {
      const response = registry.respond(requestOf(step))
      const name = `step ${index}: ${step.method} ${step.path}`
      if (step.status === 500) {
        // Confluent's registry fails at these. All but a comparison are mistakes of the client.
        expect(response.status, name).toBeGreaterThanOrEqual(name.includes('verbose') ? 200 : 400)
        expect(response.status, name).toBeLessThan(500)
        expect(response.body, name).not.toBe('')
      } else {
        expect({ name, ...comparable(response, step) }).toEqual({ name, ...expected(step) })
      }
    })
  })

  test.runIf(topic)('the registry writes the records that Confluent’s does', () => {
    const isChange = ({ key }: TopicRecord) => !key.includes('"NOOP"')
    expect(registry.topic).toEqual(topic!.filter(isChange))
    for (const record of topic!) expect(encodeRecord(decodeRecord(record))).toEqual(record)
  })

  test('a registry that reads the topic later knows the same, also after compaction', () => {
    const { whole, compacted } = readAgain(registry)
    expect(whole).toEqual(registry.state)
    expect(contentOf(compacted)).toEqual(contentOf(registry.state))
  })
})

function requestOf({ method, path, headers = {}, body }: Step) {
  const header = (name: string) =>
    Object.entries(headers).find(([each]) => each.toLowerCase() === name)?.[1] ?? undefined
  return {
    method,
    path,
    accept: header('accept'),
    contentType: header('content-type'),
    body: typeof body === 'object' ? JSON.stringify(body) : (body as string | undefined),
  }
}

function expected({ status, contentType, allow, response }: Step) {
  const text = typeof response === 'string' ? response : textOf(response)
  return { status, contentType, allow, text }
}

function comparable(response: RegistryResponse, { response: recorded }: Step) {
  const { status, contentType, allow, body } = response
  const isPlain = typeof recorded === 'string'
  const text = isPlain ? body : textOf(body === '' ? undefined : JSON.parse(body))
  // Of a page for people, only the beginning is recorded.
  return { status, contentType, allow, text: recorded === '<html>' ? text?.slice(0, 6) : text }
}

/** With the members in their order. Leaves out what differs from one registry to the next. */
function textOf(response: unknown): string | undefined {
  if (Array.isArray(response) && response.includes('PROTOBUF')) return [...response].sort().join()
  return JSON.stringify(response, (name, value) => {
    if (name === 'ts') return 'time'
    if (/^(kafka|schema-registry)-cluster$|^commitId$/.test(name)) return 'own'
    if (typeof value !== 'string') return value
    // The rest are words of Java's libraries, and our own in their place.
    return value
      .replace(/^(Invalid schema .*?details: ).*/s, '$1…')
      .replace(/^Unexpected end-of-input.*|^line \d+, column \d+: .*/s, 'no JSON')
  })
}
