import { answer } from '../../../src/registry/core/answer.ts'
import { apply } from '../../../src/registry/core/apply.ts'
import { decodeRecord, encodeRecord, type TopicRecord } from '../../../src/registry/core/records.ts'
import type { RegistryRequest, RegistryResponse } from '../../../src/registry/core/request.ts'
import { emptyState, type RegistryState } from '../../../src/registry/core/state.ts'

const identity = { kafkaClusterId: 'cluster', groupId: 'schema-registry' }

/** A registry whose topic is a list. */
export class LiveRegistry {
  readonly topic: TopicRecord[] = []
  readonly state: RegistryState

  constructor(state = emptyState()) {
    this.state = state
  }

  /** Writes the records to the topic, reads them back, and then responds. */
  respond(request: RegistryRequest): RegistryResponse {
    const { records, response } = answer(this.state, request, identity)
    for (const record of records) this.write(encodeRecord(record))
    return response
  }

  write(record: TopicRecord): void {
    this.topic.push(record)
    const problem = apply(this.state, decodeRecord(record), this.topic.length)
    if (problem !== undefined) throw new Error(problem)
  }

  /** Returns the JSON of the response, or of an error its code. */
  send(method: string, path: string, body?: object): unknown {
    const text = body && JSON.stringify(body)
    const response = this.respond({ method, path, body: text })
    const json = response.body === '' ? undefined : JSON.parse(response.body)
    return response.status >= 400 ? json.error_code : json
  }
}

/** What registries know that read the topic later, whole or compacted. */
export function readAgain({ topic }: LiveRegistry) {
  const entries = topic.map((record, index) => ({ record, time: index + 1 }))
  const last = new Map(entries.map((entry) => [entry.record.key, entry]))
  const stateFrom = (read: typeof entries) => {
    const state = emptyState()
    for (const { record, time } of read) apply(state, decodeRecord(record), time)
    return state
  }
  return {
    whole: stateFrom(entries),
    compacted: stateFrom(entries.filter((entry) => last.get(entry.record.key) === entry)),
  }
}

/** Without what was ever given out, which may be gone from a compacted topic. */
export const contentOf = ({ ids, remembered: _, ...state }: RegistryState) => ({
  ...state,
  ids: new Map(
    [...ids].flatMap(([context, { schemas }]) => (schemas.size > 0 ? [[context, schemas]] : [])),
  ),
})
