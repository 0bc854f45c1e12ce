/**
 * Answers requests from the topic `_schemas`, and writes changes to it, one after the other. If
 * another registry leads, it gets the changes.
 */
import { readFingerprint } from '../../client/admin/fingerprint.ts'
import type { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import { HttpClient, HttpFailure } from '../../host/http-client.ts'
import { type ErrorName, ignoreKafkaError, KafkaError } from '../../protocol/errors.ts'
import { type Answer, answer, refusalResponse } from '../core/answer.ts'
import { fingerprintPath, hiddenTopicsPath } from '../core/extensions.ts'
import { chooseType } from '../core/media-types.ts'
import { notPermitted, Refusal, schemaTooLarge } from '../core/refusal.ts'
import type { RegistryIdentity, RegistryRequest, RegistryResponse } from '../core/request.ts'
import { answerWithRights, hidesSubjects, listKnownSubjects } from '../core/rights.ts'
import type { CallerRights, Credentials } from './callers.ts'
import type { Leadership } from './leadership.ts'
import type { SchemaTopic } from './schema-topic.ts'

/** A leader that has just started waits for the end of another one's session. */
const forwardTimeoutMs = 60_000
const forwardedBytesMax = 64 * 1024 * 1024

/** Then a GET gets what is known. Clients can read records while the brokers are away. */
const readTimeoutMs = 1000

const tooLargeErrors: readonly ErrorName[] = ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE']

/** A lookup is repeated if the request or another writer brings up a subject that it lacked. */
const rightsLookupsMax = 5

export interface LiveRequest extends RegistryRequest, Credentials {
  /** Another registry has passed the request on, because this one leads. */
  readonly isForwarded: boolean
}

interface Decision extends Answer {
  /** The position in the topic of the state that the answer is based on. */
  readonly position: bigint
}

export class LiveRegistry {
  readonly #cluster: Cluster
  readonly #topic: SchemaTopic
  /** Null if this registry only reads. */
  readonly #leadership: Leadership | null
  readonly #identity: RegistryIdentity
  /** Null if everybody who reaches the registry may use it. */
  readonly #callers: CallerRights | null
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
      readonly callers?: CallerRights | null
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
      if (request.method === 'GET' && request.path.split('?')[0] === hiddenTopicsPath) {
        return await this.#listHiddenTopics(request)
      }
      if (request.method === 'GET' && request.path === fingerprintPath)
        return await this.#describeFingerprint(request)
      const { records, response } = await this.#decide(request)
      if (records.length === 0) return response
      const leadership = this.#leadership
      if (leadership === null) throw notPermitted('This registry was started with --read-only.')
      const change = this.#lastChange.then(() => this.#changeAtLeader(request, leadership))
      this.#lastChange = change.catch(() => {})
      return await change
    } catch (error) {
      return refusalResponse(refusalOf(error), chooseType(request.accept))
    }
  }

  /** Answers the request from the current state, with the caller's rights. It writes nothing. */
  async #decide(request: LiveRequest): Promise<Decision> {
    const topic = this.#topic
    const asked = new Set<string>()
    const listScopes = () => {
      for (const subject of listKnownSubjects(topic.state)) asked.add(subject)
      return [...asked]
    }
    for (let lookups = 0; lookups < rightsLookupsMax; lookups++) {
      const rights = (await this.#callers?.rightsOf(request, listScopes)) ?? null
      const { state, position } = topic
      if (rights === null) return { ...answer(state, request, this.#identity), position }
      const { scopes, ...answered } = answerWithRights(rights, state, request, this.#identity)
      const needed = [...listKnownSubjects(state), ...scopes]
      if (needed.every((scope) => asked.has(scope))) return { ...answered, position }
      for (const scope of scopes) asked.add(scope)
    }
    throw new Refusal(50001, 'Subjects were added while your rights were checked. Try again.')
  }

  async #listHiddenTopics(request: LiveRequest): Promise<RegistryResponse> {
    const { state } = this.#topic
    const topics = new URLSearchParams(request.path.split('?')[1]).getAll('topic')
    const listScopes = () => [...listKnownSubjects(state), ...topics.map((name) => `${name}-value`)]
    const rights = (await this.#callers?.rightsOf(request, listScopes)) ?? null
    const isRestricted = rights !== null && hidesSubjects(rights, state)
    const hidden = isRestricted ? topics.filter((name) => !rights.mayRead(name)) : []
    return { status: 200, contentType: 'application/json', body: JSON.stringify(hidden) }
  }

  async #describeFingerprint(request: LiveRequest): Promise<RegistryResponse> {
    // Any caller who can authenticate may ask.
    await this.#callers?.rightsOf(request, () => [])
    const body = JSON.stringify((await readFingerprint(this.#cluster)) ?? {})
    return { status: 200, contentType: 'application/json', body }
  }

  async #waitBriefly(reading: Promise<void>): Promise<void> {
    const { clock } = this.#cluster.settings.host
    const isRead = reading.catch(ignoreKafkaError)
    await within(clock, readTimeoutMs, isRead)
  }

  async #changeAtLeader(request: LiveRequest, leadership: Leadership): Promise<RegistryResponse> {
    for (let isRetry = false; ; isRetry = true) {
      const leader = await leadership.otherLeader()
      if (leader === null) return this.#change(request, leadership.term)
      if (request.isForwarded) {
        throw new Refusal(50004, `The registry ${leader} leads, and not this one. Try again.`)
      }
      // The leader doesn't know the caller. The changes ahead of this one in the queue may have
      // altered what it would write, for example by setting an alias.
      if (this.#callers !== null) {
        await this.#topic.readToEnd()
        const { records, response } = await this.#decide(request)
        if (records.length === 0) return response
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

  async #change(request: LiveRequest, term: number): Promise<RegistryResponse> {
    const topic = this.#topic
    await topic.prepare(term)
    const { records, response, position } = await this.#decide(request)
    if (records.length === 0) return response
    // The response may otherwise name an id that another schema has got at the same time.
    if (!(await topic.writeAt(position, records))) {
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
