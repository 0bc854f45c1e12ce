/**
 * Answers requests from the topic `_schemas`, and writes changes to it, one after the other. If
 * another registry leads, it gets the changes.
 */
import type { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import { HttpClient, HttpFailure } from '../../host/http-client.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { answer, refusalResponse } from '../core/answer.ts'
import { chooseType } from '../core/media-types.ts'
import { notPermitted, Refusal, schemaTooLarge } from '../core/refusal.ts'
import type { RegistryIdentity, RegistryRequest, RegistryResponse } from '../core/request.ts'
import {
  ensureMayWrite,
  listKnownSubjects,
  type Rights,
  topicOf,
  visibleTo,
} from '../core/rights.ts'
import type { Callers, RegistryLogin } from './callers.ts'
import type { Leadership } from './leadership.ts'
import type { SchemaTopic } from './schema-topic.ts'

/** A leader that has just started waits for the end of another one's session. */
const forwardTimeoutMs = 60_000
const forwardedBytesMax = 64 * 1024 * 1024

/** Then a GET gets what is known. Clients can read records while the brokers are away. */
const readTimeoutMs = 1000

const tooLargeErrors: readonly ErrorName[] = ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE']

export interface LiveRequest extends RegistryRequest {
  /** Another registry has passed the request on, because this one leads. */
  readonly isForwarded: boolean
  readonly login: RegistryLogin | null
}

export class LiveRegistry {
  readonly #cluster: Cluster
  readonly #topic: SchemaTopic
  /** Null if this registry only reads. */
  readonly #leadership: Leadership | null
  readonly #identity: RegistryIdentity
  /** Null if everybody who reaches the registry may use it. */
  readonly #callers: Callers | null
  #lastChange: Promise<unknown> = Promise.resolve()

  constructor(
    cluster: Cluster,
    {
      topic,
      leadership,
      identity,
      callers = null,
    }: {
      readonly topic: SchemaTopic
      readonly leadership: Leadership | null
      readonly identity: RegistryIdentity
      readonly callers?: Callers | null
    },
  ) {
    this.#cluster = cluster
    this.#topic = topic
    this.#leadership = leadership
    this.#identity = identity
    this.#callers = callers
  }

  async respond(request: LiveRequest): Promise<RegistryResponse> {
    try {
      const reading = this.#topic.readToEnd()
      if (request.method === 'GET' || request.method === 'HEAD') await this.#waitBriefly(reading)
      else await reading
      const { state } = this.#topic
      const rights = await this.#rightsOf(request, listKnownSubjects(state))
      const seen = rights === null ? state : visibleTo(rights, state)
      const { records, response } = answer(seen, request, this.#identity)
      if (records.length === 0) return response
      if (rights !== null) {
        const subjects = records.flatMap((each) => ('subject' in each ? each.subject : []))
        ensureMayWrite((await this.#rightsOf(request, subjects))!, records)
      }
      const leadership = this.#leadership
      if (leadership === null) throw notPermitted('This registry was started with --read-only.')
      const change = this.#lastChange.then(() => this.#changeAtLeader(request, leadership))
      this.#lastChange = change.catch(() => {})
      return await change
    } catch (error) {
      return refusalResponse(refusalOf(error), chooseType(request.accept))
    }
  }

  #rightsOf({ login }: LiveRequest, subjects: Iterable<string>): Promise<Rights | null> {
    if (this.#callers === null) return Promise.resolve(null)
    return this.#callers.rightsOf(login, () => {
      const topics = new Set(Array.from(subjects, topicOf))
      topics.delete('')
      return [...topics]
    })
  }

  async #waitBriefly(reading: Promise<void>): Promise<void> {
    const { clock } = this.#cluster.settings.host
    const isRead = reading.catch((error) => {
      if (!(error instanceof KafkaError)) throw error
    })
    await within(clock, readTimeoutMs, isRead)
  }

  async #changeAtLeader(request: LiveRequest, leadership: Leadership): Promise<RegistryResponse> {
    for (let isRetry = false; ; isRetry = true) {
      const leader = await leadership.otherLeader()
      if (leader === null) return this.#change(request)
      if (request.isForwarded) {
        throw new Refusal(50004, `The registry ${leader} leads, and not this one. Try again.`)
      }
      try {
        return await forward(leader, request)
      } catch (error) {
        leadership.forgetLeader()
        // A leader that has ended did not get the request, and the group chooses another one.
        const hasEnded = error instanceof HttpFailure && error.code === 'ECONNREFUSED'
        if (hasEnded && !isRetry) continue
        const reason = error instanceof Error ? error.message : String(error)
        throw new Refusal(50003, `The registry ${leader} leads and does not answer: ${reason}`)
      }
    }
  }

  async #change(request: RegistryRequest): Promise<RegistryResponse> {
    const topic = this.#topic
    await topic.prepare()
    const { position } = topic
    const { records, response } = answer(topic.state, request, this.#identity)
    if (records.length === 0) return response
    await topic.write(records)
    await topic.readToEnd()
    // The response may then name an id that another schema has got at the same time.
    if (topic.position !== position + BigInt(records.length)) {
      throw new Refusal(50001, 'Another program has just written to _schemas. Try again.')
    }
    return response
  }
}

function refusalOf(error: unknown): Refusal {
  if (error instanceof Refusal) return error
  if (!(error instanceof KafkaError)) throw error
  if (tooLargeErrors.includes(error.error)) return schemaTooLarge(error.message)
  const isLate = error.error === 'REQUEST_TIMED_OUT'
  return new Refusal(
    isLate ? 50002 : 50001,
    `The brokers refuse or do not answer: ${error.message}`,
  )
}

/** Confluent's registries know such a request by its header. */
async function forward(leader: string, request: LiveRequest): Promise<RegistryResponse> {
  const { method, path, accept, contentType, body = '' } = request
  const limits = { connectTimeoutMs: forwardTimeoutMs, readTimeoutMs: forwardTimeoutMs }
  // Retrying is up to the registry's client.
  const options = { bytesMax: forwardedBytesMax, retriesMax: 0 }
  const { status, headers, text } = await new HttpClient(
    [{ url: leader, ...limits }],
    options,
  ).send({
    method,
    path,
    headers: {
      'x-forward': 'true',
      ...(accept !== undefined && { accept }),
      ...(contentType !== undefined && { 'content-type': contentType }),
    },
    body,
    isRepeatable: false,
  })
  const type = headers['content-type']
  return { status, ...(type !== undefined && { contentType: type }), body: text ?? '' }
}
