/** A client of a schema registry: that of Jackdaw, or Confluent's. */

import { ReadOnlyError } from '../../base/read-only-error.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { isTimeout, readBody, requestHttp } from '../../host/http.ts'
import type { Dial } from '../../host/routes/dial.ts'
import type { TlsOptions } from '../../host/tls.ts'
import type { CompatibilityLevel } from '../../schemas/compatibility.ts'
import type { Metadata, RuleSet, SchemaReference } from '../../schemas/guid.ts'
import { reasonOf } from '../../wire/reasons.ts'

export interface RegistryServer {
  /** Without a login, and without a slash at the end. */
  readonly url: string
  /** `USER:PASSWORD` */
  readonly login?: string | undefined
  /** A bearer token. It takes precedence over the login. */
  readonly token?: string | undefined
  /** Headers that take precedence over both, such as a token that has to be fetched. */
  readonly getHeaders?: (() => Promise<Record<string, string>>) | undefined
  readonly tls?: TlsOptions | undefined
  readonly dial?: Dial | undefined
  /** The cluster profile that forbids writes to this registry. */
  readonly readOnlyProfile?: string | undefined
}

export interface SchemaContent {
  readonly schema: string
  /** AVRO, JSON or PROTOBUF. Other registries may know more. */
  readonly schemaType: string
  readonly references: readonly SchemaReference[]
  readonly metadata?: Metadata | undefined
  readonly ruleSet?: RuleSet | undefined
}

export interface SchemaVersion extends SchemaContent {
  readonly subject: string
  readonly version: number
  readonly id: number
}

/** Older registries do not name the subject and the version. */
export interface IdentifiedSchema extends SchemaContent {
  readonly subject?: string
  readonly version?: number
}

export interface Registration {
  readonly id: number
  readonly version: number
  /** Registries before 8.0 have none. */
  readonly guid?: string
}

export interface SubjectSettings {
  readonly compatibilityLevel: string
  readonly compatibilityPolicy?: string
  readonly compatibilityGroup?: string
}

export interface Verdict {
  readonly isCompatible: boolean
  /** The reasons in the words of the registry, which are for programs. */
  readonly messages: readonly string[]
}

/** The message is a sentence for a person, and safe for a terminal. */
export class RegistryError extends UserError {
  override name = 'RegistryError'
  /** The registry's own code, such as 40401. Null if there is no answer of a registry. */
  readonly errorCode: number | null
  /** The address of the request. */
  readonly url: string | null

  constructor(
    message: string,
    errorCode: number | null,
    { url, cause }: { readonly url?: string; readonly cause?: unknown } = {},
  ) {
    super(message, { cause })
    this.errorCode = errorCode
    this.url = url ?? null
  }
}

export const subjectMissing = 40401
export const versionMissing = 40402
/** The subject exists, but has other schemas. */
export const schemaMissing = 40403

const usualTimeoutMs = 10_000
/** More than the largest schema with each character escaped. */
const answerBytesMax = 64 * 1024 * 1024
const messageMax = 1000
const pageSize = 200
const mediaType = 'application/vnd.schemaregistry.v1+json'

export class SchemaRegistry {
  readonly #servers: readonly RegistryServer[]
  readonly #timeoutMs: number

  /** Uses the first server at which something listens. */
  constructor(
    servers: readonly RegistryServer[],
    { timeoutMs = usualTimeoutMs }: { readonly timeoutMs?: number } = {},
  ) {
    this.#servers = servers
    this.#timeoutMs = timeoutMs
  }

  /** The Kafka cluster that stores the schemas. Null if the registry doesn't name one. */
  async getKafkaClusterId(): Promise<string | null> {
    type Identity = { scope?: { clusters?: Record<string, unknown> } }
    const isIdentity = (answer: unknown): answer is Identity => isObject(answer)
    const { scope } = await this.#send('GET', '/v1/metadata/id', isIdentity)
    const id = scope?.clusters?.['kafka-cluster']
    return typeof id === 'string' && id !== '' ? id : null
  }

  listSubjects(): Promise<string[]> {
    return this.#send('GET', '/subjects', isTexts)
  }

  /** The versions of all subjects in all contexts, including deleted ones. */
  async listAllVersions(): Promise<SchemaVersion[]> {
    const versions: SchemaVersion[] = []
    for (let isFull = true; isFull; ) {
      const query = `subjectPrefix=:*:&deleted=true&offset=${versions.length}&limit=${pageSize}`
      const page = await this.#send('GET', `/schemas?${query}`, areVersions)
      versions.push(...page.map((version) => ({ ...defaults, ...version })))
      isFull = page.length === pageSize
    }
    return versions
  }

  listVersions(subject: string, { withDeleted = false } = {}): Promise<number[]> {
    const query = withDeleted ? '?deleted=true' : ''
    return this.#send('GET', `${pathOf(subject)}/versions${query}`, isNumbers)
  }

  async getVersion(subject: string, version: number | 'latest'): Promise<SchemaVersion> {
    const path = `${pathOf(subject)}/versions/${version}`
    return { ...defaults, ...(await this.#send('GET', path, isVersion)) }
  }

  /** The subject decides between the contexts of the registry, and which version is named. */
  async getSchema(id: number, subject: string): Promise<IdentifiedSchema> {
    const path = `/schemas/ids/${id}?subject=${encodeURIComponent(subject)}`
    return { ...defaults, ...(await this.#send('GET', path, isSchema)) }
  }

  /** The ids that a schema has in the contexts of the registry. */
  listIds(guid: string): Promise<{ readonly context: string; readonly id: number }[]> {
    return this.#send('GET', `/schemas/guids/${guid}/ids`, areIds)
  }

  /** Finds the version of the subject that has this schema. */
  async lookUp(
    subject: string,
    content: SchemaContent,
    options: RegistrationOptions = {},
  ): Promise<SchemaVersion & Registration> {
    const path = pathOf(subject) + queryOf(options)
    return { ...defaults, ...(await this.#send('POST', path, isVersion, content)) }
  }

  /** In the mode `IMPORT`, a schema has the id and version that it will get. */
  async register(
    subject: string,
    content: SchemaContent & { readonly id?: number; readonly version?: number },
    options: RegistrationOptions = {},
  ): Promise<Registration> {
    const path = `${pathOf(subject)}/versions${queryOf(options)}`
    const registered = await this.#send('POST', path, isRegistration, content)
    // Registries before 7.5 only answer the id.
    const version = registered.version ?? (await this.lookUp(subject, content, options)).version
    return { ...registered, version }
  }

  /** The subjects that the registry names for a topic, instead of `TOPIC-value`. */
  async listAssociated(topic: string, side: 'key' | 'value'): Promise<string[]> {
    const query = `resourceType=topic&associationType=${side}`
    const path = `/associations/resources/-/${encodeURIComponent(topic)}?${query}`
    try {
      return (await this.#send('GET', path, areAssociations)).map(({ subject }) => subject)
    } catch (error) {
      // Older registries do not know the request.
      if (error instanceof RegistryError && error.cause === undefined) return []
      throw error
    }
  }

  /** Compares with the versions that the level of the subject names. */
  async checkCompatibility(subject: string, content: SchemaContent): Promise<Verdict> {
    const path = `/compatibility${pathOf(subject)}/versions?verbose=true`
    const answer = await this.#send('POST', path, isVerdict, content)
    return { isCompatible: answer.is_compatible, messages: answer.messages ?? [] }
  }

  /** The settings that hold for the subject, its own or those of all. */
  getSettings(subject: string): Promise<SubjectSettings> {
    const path = pathOf(subject).replace('/subjects', '/config')
    return this.#send('GET', `${path}?defaultToGlobal=true`, isSettings)
  }

  /** `IMPORT` takes schemas with their ids, and `READONLY` none. */
  async getMode(subject: string): Promise<string> {
    const path = pathOf(subject).replace('/subjects', '/mode')
    return (await this.#send('GET', `${path}?defaultToGlobal=true`, isMode)).mode
  }

  /** Null: the mode of all subjects. Only `force` allows an import into a subject with versions. */
  async setMode(subject: string, mode: 'IMPORT' | null, { force = false } = {}): Promise<void> {
    const path = pathOf(subject).replace('/subjects', '/mode')
    if (mode === null) await this.#send('DELETE', path, isObject)
    else await this.#send('PUT', force ? `${path}?force=true` : path, isObject, { mode })
  }

  async setCompatibility(subject: string, compatibility: CompatibilityLevel): Promise<void> {
    const path = pathOf(subject).replace('/subjects', '/config')
    await this.#send('PUT', path, isObject, { compatibility })
  }

  /** Returns the deleted versions. A permanent deletion needs a usual one before. */
  deleteSubject(subject: string, { isPermanent = false } = {}): Promise<number[]> {
    return this.#send('DELETE', `${pathOf(subject)}?permanent=${isPermanent}`, isNumbers)
  }

  async deleteVersion(
    subject: string,
    version: number | 'latest',
    { isPermanent = false } = {},
  ): Promise<number> {
    const path = `${pathOf(subject)}/versions/${version}?permanent=${isPermanent}`
    return this.#send('DELETE', path, isNumber)
  }

  async #send<T>(
    method: string,
    path: string,
    isExpected: (answer: unknown) => answer is T,
    body?: object,
  ): Promise<T> {
    const text = body === undefined ? '' : JSON.stringify(body)
    for (const [index, server] of this.#servers.entries()) {
      if (server.readOnlyProfile !== undefined && !isRead(method, path)) {
        const outcome = `nothing was ${method === 'DELETE' ? 'deleted' : 'changed'}`
        throw new ReadOnlyError(server.readOnlyProfile, outcome)
      }
      try {
        return await this.#sendTo(server, { method, path, text }, isExpected)
      } catch (error) {
        const isLast = index === this.#servers.length - 1
        if (isLast || !isRefusedConnection(error)) {
          throw errorFor(server, { path, error, timeoutMs: this.#timeoutMs })
        }
      }
    }
    throw new RegistryError('no schema registry is configured', null)
  }

  async #sendTo<T>(
    { url, login, token, getHeaders, tls, dial }: RegistryServer,
    { method, path, text }: { method: string; path: string; text: string },
    isExpected: (answer: unknown) => answer is T,
  ): Promise<T> {
    const response = await requestHttp(url + path, {
      method,
      headers: {
        accept: mediaType,
        'content-length': Buffer.byteLength(text),
        ...(text !== '' && { 'content-type': mediaType }),
        ...(login !== undefined && {
          authorization: `Basic ${Buffer.from(login).toString('base64')}`,
        }),
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        ...(await getHeaders?.()),
      },
      tls,
      dial,
      body: text,
      timeoutMs: this.#timeoutMs,
    })
    const status = response.statusCode ?? 0
    const answer = parsed(await readBody(response, answerBytesMax))
    if (status >= 200 && status < 300 && isExpected(answer)) return answer
    if (isRefusal(answer)) {
      const message = terminalText(answer.message.slice(0, messageMax))
      throw new RegistryError(`the registry rejected the request: ${message}`, answer.error_code)
    }
    throw new RegistryError(
      strangeAnswer(url, status, (login ?? token ?? getHeaders) !== undefined),
      null,
    )
  }
}

/** Looking up a schema and checking its compatibility use POST, but change nothing. */
const isRead = (method: string, path: string): boolean =>
  method === 'GET' || (method === 'POST' && /^\/(subjects\/[^/]+$|compatibility\/)/.test(path))

const defaults = { schemaType: 'AVRO', references: [] }

export interface RegistrationOptions {
  /** Whether schemas are equal that differ only in their order or notation. */
  readonly normalize?: boolean
}

const queryOf = ({ normalize = false }: RegistrationOptions): string =>
  normalize ? '?normalize=true' : ''

function pathOf(subject: string): string {
  // An URL with such a part means another path.
  if (/^\.{0,2}$/.test(subject)) {
    throw new RegistryError(`a subject cannot have the name "${subject}"`, null)
  }
  return `/subjects/${encodeURIComponent(subject)}`
}

function strangeAnswer(url: string, status: number, hasLogin: boolean): string {
  if ((status === 401 || status === 403) && hasLogin) return `${url} rejected the credentials`
  if (status === 401 || status === 403) {
    return `${url} requires authentication: use http://USER:PASSWORD@HOST:PORT, or set basic.auth.user.info`
  }
  if (status >= 300 && status < 400) return `${url} has moved: it returned HTTP ${status}`
  return `${url} returned HTTP ${status}; check that it's a schema registry`
}

const isRefusedConnection = (error: unknown): boolean => codeOf(error) === 'ECONNREFUSED'

/** Node tries all addresses of a host name. The error of all has the code of the first. */
const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code

function errorFor(
  { url }: RegistryServer,
  { path, error, timeoutMs }: { path: string; error: unknown; timeoutMs: number },
): RegistryError {
  if (error instanceof RegistryError) return error
  const sentence = sentenceFor(url, error, timeoutMs)
  return new RegistryError(sentence, null, { url: url + path, cause: error })
}

function sentenceFor(url: string, error: unknown, timeoutMs: number): string {
  const code = String(codeOf(error))
  if (code === 'ECONNREFUSED') return `no schema registry is listening on ${url}${startHint(url)}`
  if (isTimeout(error)) return `${url} did not respond within ${timeoutMs / 1000} seconds`
  if (code === 'ECONNRESET') return `${url} closed the connection: is it a schema registry?`
  if (code === 'EPROTO') return `${url} does not use TLS; try http:// instead`
  if (code.startsWith('HPE_')) return `${url} is not a schema registry: it does not use HTTP`
  const message = terminalText(error instanceof Error ? error.message : String(error))
  return reasonOf(error) ?? `${url} cannot be used: ${message}`
}

function startHint(url: string): string {
  const { hostname, port } = new URL(url)
  if (!['127.0.0.1', 'localhost', '[::1]'].includes(hostname)) return ''
  return `; "jackdaw schemas serve${port === '8081' ? '' : ` --port ${port || 80}`}" starts one`
}

function parsed(text: string | null): unknown {
  try {
    return JSON.parse(text ?? '')
  } catch {
    return undefined
  }
}

type Fields = { readonly [name: string]: unknown }

const isNumber = (answer: unknown): answer is number => typeof answer === 'number'

const isNumbers = (answer: unknown): answer is number[] =>
  Array.isArray(answer) && answer.every(isNumber)

const isTexts = (answer: unknown): answer is string[] =>
  Array.isArray(answer) && answer.every((each) => typeof each === 'string')

const isObject = (answer: unknown): answer is Fields =>
  typeof answer === 'object' && answer !== null

const isRefusal = (answer: unknown): answer is { error_code: number; message: string } =>
  isObject(answer) && isNumber(answer.error_code) && typeof answer.message === 'string'

type SentVersion = Omit<SchemaVersion, 'schemaType' | 'references'> & Partial<SchemaContent>

const isVersion = (answer: unknown): answer is SentVersion =>
  isObject(answer) &&
  typeof answer.schema === 'string' &&
  isNumber(answer.version) &&
  isNumber(answer.id)

const areVersions = (answer: unknown): answer is SentVersion[] =>
  Array.isArray(answer) && answer.every(isVersion)

type SentSchema = Partial<IdentifiedSchema> & Pick<SchemaContent, 'schema'>

const isSchema = (answer: unknown): answer is SentSchema =>
  isObject(answer) && typeof answer.schema === 'string'

const areIds = (answer: unknown): answer is { context: string; id: number }[] =>
  Array.isArray(answer) &&
  answer.every((each) => isObject(each) && typeof each.context === 'string' && isNumber(each.id))

type SentRegistration = Omit<Registration, 'version'> & Partial<Registration>

const isRegistration = (answer: unknown): answer is SentRegistration =>
  isObject(answer) && isNumber(answer.id)

const areAssociations = (answer: unknown): answer is { subject: string }[] =>
  Array.isArray(answer) &&
  answer.every((each) => isObject(each) && typeof each.subject === 'string')

const isVerdict = (answer: unknown): answer is { is_compatible: boolean; messages?: string[] } =>
  isObject(answer) &&
  typeof answer.is_compatible === 'boolean' &&
  (answer.messages === undefined || isTexts(answer.messages))

const isMode = (answer: unknown): answer is { mode: string } =>
  isObject(answer) && typeof answer.mode === 'string'

const isSettings = (answer: unknown): answer is SubjectSettings =>
  isObject(answer) && typeof answer.compatibilityLevel === 'string'
