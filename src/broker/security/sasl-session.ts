/**
 * The login of one client with SASL (KIP-43, KIP-152), and the end of its session (KIP-368).
 *
 *   start ──ApiVersions──▶ versions ──SaslHandshake──▶ login ──SaslAuthenticate …──▶ done
 *
 * A client may begin with SaslHandshake. After version 0 of it, the messages of the mechanism come
 * without Kafka's header. In `done` another SaslHandshake begins a new login of the same user.
 */
import { int16At } from '../../base/bytes.ts'
import { type Clock, pause } from '../../host/clock.ts'
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { saslAuthenticate } from '../../protocol/apis/sasl-authenticate.ts'
import { saslHandshake } from '../../protocol/apis/sasl-handshake.ts'
import { code } from '../../protocol/errors.ts'
import { anonymous, type Principal } from '../../protocol/principal.ts'
import type { SentResponseOf } from '../../protocol/schema.ts'
import {
  type LoggedIn,
  LoginRefused,
  noBytes,
  type SaslServer,
} from '../../security/sasl/mechanism.ts'
import { framePrefix } from '../../wire/frames.ts'
import type { Broker } from '../broker.ts'
import { errorResponse } from '../faults/error-response.ts'
import { CloseConnection, type Handler, handler } from '../handlers/handler.ts'
import type { ClientSession } from '../network/client-session.ts'
import {
  type ConnectionControl,
  dispatch,
  type EncodedResponse,
  type Origin,
} from '../network/dispatch.ts'
import type { Mechanism } from './mechanisms.ts'

export interface SaslSessionOptions {
  readonly broker: Broker
  readonly clock: Clock
  readonly mechanisms: ReadonlyMap<string, Mechanism>
  /** sasl.server.max.receive.size */
  readonly loginBytesMax: number
  /** connection.failed.authentication.delay.ms */
  readonly failureDelayMs: number
}

interface Login {
  readonly mechanism: string
  readonly server: SaslServer
  readonly maxReauthMs: number
  /** After version 0 of SaslHandshake. */
  readonly isBare: boolean
}

const reauthIntervalMs = 1000

export class SaslSession implements ClientSession {
  readonly #options: SaslSessionOptions
  #state: 'start' | 'versions' | 'login' | 'done' = 'start'
  #login: Login | null = null
  /** The user and the mechanism before a new login, which must stay the same. */
  #former: { readonly principal: Principal; readonly mechanism: string } | null = null
  #principal: Principal = anonymous
  /** On the monotonic clock. Null: the session does not end. */
  #endsAt: number | null = null
  #reauthenticatedAt = Number.NEGATIVE_INFINITY
  #refusal: string | null = null

  constructor(options: SaslSessionOptions) {
    this.#options = options
  }

  get principal(): Principal {
    return this.#principal
  }

  get refusal(): string | null {
    return this.#refusal
  }

  get isLoggedIn(): boolean {
    return this.#state === 'done'
  }

  get loginBytesMax(): number {
    return this.#options.loginBytesMax
  }

  answer(
    frame: Uint8Array,
    origin: Origin,
    connection: ConnectionControl,
  ): Promise<EncodedResponse> | EncodedResponse | undefined {
    if (this.#login?.isBare && this.#state === 'login') return this.#answerBare(frame)
    const key = frame.length < 2 ? -1 : int16At(frame, 0)
    if (this.#state === 'done' && !this.#beginsAgain(key)) return undefined
    const served = new Map([[key, this.#handlerFor(key, origin)]])
    // As in Kafka, a login needs no permission, and no quota delays it.
    const unthrottled = { ...connection, mute: () => {} }
    return dispatch(this.#options.broker, frame, { ...origin, served, isOwner: true }, unthrottled)
  }

  /** Throws if the session has ended. A new login is possible even then. */
  #beginsAgain(key: number): boolean {
    const now = this.#options.clock.monotonic()
    const isAllowed = this.#endsAt !== null && now - this.#reauthenticatedAt >= reauthIntervalMs
    if (key === saslHandshake.key && isAllowed) {
      this.#reauthenticatedAt = now
      this.#former = { principal: this.#principal, mechanism: this.#login!.mechanism }
      this.#state = 'versions'
      return true
    }
    if (this.#endsAt !== null && now > this.#endsAt) {
      throw new CloseConnection('the session has ended, and the client has not logged in again')
    }
    return false
  }

  #handlerFor(key: number, { served }: Origin): Handler {
    const known = served.get(key)
    if (this.#state === 'login') {
      if (key === saslAuthenticate.key) return this.#authenticate
      if (known !== undefined) return this.#outOfTurn(known)
    } else {
      if (key === saslHandshake.key) return this.#handshake
      if (key === apiVersions.key && this.#state === 'start') return this.#versions(known!, served)
    }
    const what = known?.api.name ?? `API key ${key}`
    throw new CloseConnection(
      `${what} before the login: does the client have another security.protocol?`,
    )
  }

  #versions = (known: Handler, served: Origin['served']): Handler =>
    handler(apiVersions, async (broker, request, call) => {
      const response = await known.handle(broker, request, { ...call, served })
      // After an error, the client may ask again.
      if (response.errorCode === 0) this.#state = 'versions'
      return response
    })

  #handshake = handler(saslHandshake, async (_, { mechanism: name }, { apiVersion }) => {
    const { mechanisms } = this.#options
    const enabled = [...mechanisms.keys()]
    const mechanism = mechanisms.get(name)
    if (mechanism === undefined) {
      const errorCode = code('UNSUPPORTED_SASL_MECHANISM')
      return this.#refuse(`the client wants ${quoted(name)}, and there is only ${enabled}`, {
        errorCode,
        mechanisms: enabled,
      })
    }
    const { maxReauthMs } = mechanism
    const server = mechanism.newLogin()
    this.#login = { mechanism: name, server, maxReauthMs, isBare: apiVersion === 0 }
    this.#state = 'login'
    return { errorCode: 0, mechanisms: enabled }
  })

  #authenticate = handler(saslAuthenticate, async (_, { authBytes }) => {
    try {
      const { message, user } = await this.#login!.server.next(authBytes)
      const sessionLifetimeMs = BigInt(user === null ? 0 : this.#complete(user))
      return { errorCode: 0, errorMessage: null, authBytes: message, sessionLifetimeMs }
    } catch (error) {
      if (!(error instanceof LoginRefused)) throw error
      const during = this.#former === null ? 'authentication' : 're-authentication'
      const general = `Authentication failed during ${during} due to invalid credentials with SASL mechanism ${this.#login!.mechanism}`
      return this.#refuse<SentResponseOf<typeof saslAuthenticate>>(error.message, {
        errorCode: code('SASL_AUTHENTICATION_FAILED'),
        errorMessage: error.toClient ?? general,
        authBytes: noBytes,
      })
    }
  })

  /** Another request than SaslAuthenticate during the login. */
  #outOfTurn = ({ api }: Handler): Handler => ({
    api,
    handle: (_, request) =>
      this.#refuse(
        `${api.name} during the login`,
        errorResponse(api, request, code('ILLEGAL_SASL_STATE')),
      ),
  })

  /** The client learns no reason. */
  async #answerBare(frame: Uint8Array): Promise<EncodedResponse> {
    try {
      const { message, user } = await this.#login!.server.next(frame)
      if (user !== null) this.#complete(user)
      return [framePrefix(message.length), message]
    } catch (error) {
      if (!(error instanceof LoginRefused)) throw error
      return this.#refuse(error.message, null)
    }
  }

  /** Returns the lifetime of the session. 0: it does not end. */
  #complete({ name, expiresAt, tokenAuthenticated = false }: LoggedIn): number {
    const { clock } = this.#options
    const { mechanism, maxReauthMs } = this.#login!
    const principal = { type: 'User', name, ...(tokenAuthenticated ? { tokenAuthenticated } : {}) }
    if (this.#former !== null) ensureSame(this.#former, { principal, mechanism })
    this.#principal = principal
    this.#state = 'done'
    const limits = [
      ...(maxReauthMs > 0 ? [maxReauthMs] : []),
      ...(expiresAt === undefined ? [] : [Math.max(expiresAt - clock.now(), 0)]),
    ]
    const lifetimeMs = Math.floor(Math.min(...limits))
    this.#endsAt = limits.length === 0 ? null : clock.monotonic() + lifetimeMs
    return limits.length === 0 ? 0 : lifetimeMs
  }

  /** The response is delayed, so that a client cannot try many passwords. */
  async #refuse<T>(why: string, response: T): Promise<T> {
    const { clock, failureDelayMs } = this.#options
    await pause(clock, failureDelayMs)
    this.#refusal = `the login has failed: ${why}`
    return response
  }
}

interface Identity {
  readonly principal: Principal
  readonly mechanism: string
}

function ensureSame(former: Identity, now: Identity): void {
  if (former.mechanism !== now.mechanism) {
    throw refusedChange(
      `SASL mechanism '${now.mechanism}' requested by client is not supported for re-authentication of mechanism '${former.mechanism}'`,
    )
  }
  const [before, after] = [former, now].map(({ principal }) => principal)
  if (before!.name === after!.name) return
  const [from, to] = [before!, after!].map(({ type, name }) => `${type}.${name}`)
  throw refusedChange(`Cannot change principals during re-authentication from ${from}: ${to}`)
}

const refusedChange = (message: string) => new LoginRefused(message, message)

const quotedMax = 50

/** A text of a client that is not logged in, cut off for the log. */
const quoted = (text: string): string => JSON.stringify(text.slice(0, quotedMax))
