/** A client of a schema registry: Jackdaw's, Confluent's, or one that has a part of their API. */

import { inParallel } from '../../base/in-parallel.ts'
import { ReadOnlyError } from '../../base/read-only-error.ts'
import { HttpClient, type HttpEndpoint, HttpFailure } from '../../host/http-client.ts'
import type { Dial } from '../../host/routes/dial.ts'
import type { TlsOptions } from '../../host/tls.ts'
import type { Fingerprint } from '../../protocol/fingerprint.ts'
import type { CompatibilityLevel } from '../../schemas/compatibility.ts'
import { fingerprintPath, hiddenTopicsPath, ownerTokenHeader } from '../core/extensions.ts'
import {
  explainFailure,
  explainResponse,
  isDeclined,
  isUnsupported,
  RegistryError,
} from './registry-error.ts'
import {
  fieldOf,
  type IdentifiedSchema,
  listOf,
  type Read,
  type Registration,
  readAnything,
  readContextId,
  readNumber,
  readRegistration,
  readSchema,
  readSettings,
  readText,
  readVerdict,
  readVersionNumbers,
  type SchemaContent,
  type SchemaVersion,
  type SubjectSettings,
  type Verdict,
  versionOf,
} from './responses.ts'

export type {
  IdentifiedSchema,
  Registration,
  SchemaContent,
  SchemaVersion,
  SubjectSettings,
  Verdict,
}
export { RegistryError }

export interface RegistryServer {
  /** Without a login, and without a slash at the end. */
  readonly url: string
  /** `USER:PASSWORD` */
  readonly login?: string | undefined
  /** A bearer token. It takes precedence over the login. */
  readonly token?: string | undefined
  /** Headers that take precedence over both, such as a token that has to be fetched. */
  readonly getHeaders?: (() => Promise<Record<string, string>>) | undefined
  /** The token of the registry's owner, or null if it isn't available. */
  readonly getOwnerToken?: (() => string | null) | undefined
  readonly tls?: TlsOptions | undefined
  readonly dial?: Dial | undefined
  readonly connectTimeoutMs?: number | undefined
  readonly readTimeoutMs?: number | undefined
  /** The cluster profile that forbids writes to this registry. */
  readonly readOnlyProfile?: string | undefined
  /** Whether it's another local cluster's, which the command line doesn't name. */
  readonly isBorrowed?: boolean
}

export const subjectMissing = 40401
export const versionMissing = 40402
/** The subject exists, but has other schemas. */
export const schemaMissing = 40403
const settingsMissing = 40408
const modeMissing = 40409

const usualTimeoutMs = 10_000
/** More than the largest schema with each character escaped. */
const answerBytesMax = 64 * 1024 * 1024
const pageSize = 200
/** With names of the largest size, a URL stays below the 8 KiB that gateways accept. */
const topicsPerQuery = 30
const mediaType = 'application/vnd.schemaregistry.v1+json'

type Identity = { scope?: { clusters?: Record<string, unknown> } }

interface RequestOptions {
  readonly body?: object
  /** Names the request in the error of a registry that lacks it. */
  readonly feature?: string
  /** By default, everything but a deletion is: registering a schema again returns the same ID. */
  readonly isRepeatable?: boolean
}

export class SchemaRegistry {
  readonly #servers: readonly RegistryServer[]
  readonly #http: HttpClient

  /** `timeoutMs` applies to the servers that have no limits of their own. */
  constructor(
    servers: readonly RegistryServer[],
    { timeoutMs = usualTimeoutMs }: { readonly timeoutMs?: number } = {},
  ) {
    this.#servers = servers
    const endpoints = servers.map((server) => toEndpoint(server, timeoutMs))
    this.#http = new HttpClient(endpoints, { bytesMax: answerBytesMax })
  }

  get isBorrowed(): boolean {
    return this.#servers.some(({ isBorrowed }) => isBorrowed)
  }

  /** Only the owner of a local cluster is exempt from the ACLs that hide subjects. */
  get mayHideSubjects(): boolean {
    return this.#servers.some(({ getOwnerToken }) => !getOwnerToken?.())
  }

  /** The Kafka cluster that stores the schemas. Null if the registry doesn't name one. */
  async getKafkaClusterId(): Promise<string | null> {
    const read: Read<{ id: unknown }> = (json) => ({
      id: (json as Identity | null)?.scope?.clusters?.['kafka-cluster'],
    })
    const { id } = await this.#send('GET', '/v1/metadata/id', read)
    return typeof id === 'string' && id !== '' ? id : null
  }

  /** Of the Kafka cluster that stores the schemas. Only Jackdaw's registry has this route. */
  async getClusterFingerprint(): Promise<Fingerprint | null> {
    const read: Read<Partial<Fingerprint>> = (json) => ({ ...(json as object) })
    const { directoryIds } = await this.#send('GET', fingerprintPath, read)
    return Array.isArray(directoryIds) ? { directoryIds } : null
  }

  listSubjects(): Promise<string[]> {
    return this.#send('GET', '/subjects', listOf(readText))
  }

  /** In any context, including soft-deleted ones. */
  async hasSubjects(): Promise<boolean> {
    const path = '/subjects?deleted=true&subjectPrefix=:*:&limit=1'
    return (await this.#send('GET', path, listOf(readText))).length > 0
  }

  /** The topics whose subjects ACLs may hide from this caller. Only Jackdaw's registry tells. */
  async listHiddenTopics(topics: readonly string[]): Promise<string[]> {
    const hidden: string[] = []
    for (let start = 0; start < topics.length; start += topicsPerQuery) {
      const names = topics.slice(start, start + topicsPerQuery)
      const query = new URLSearchParams(names.map((name): [string, string] => ['topic', name]))
      const found = await this.#send('GET', `${hiddenTopicsPath}?${query}`, listOf(readText)).catch(
        recoverFrom(isDeclined)(() => null),
      )
      if (found === null) break
      hidden.push(...found)
    }
    return hidden
  }

  /** The versions of all subjects in all contexts, including deleted ones. */
  async listAllVersions(): Promise<SchemaVersion[]> {
    const paged = await this.#listPages().catch(ifUnsupported(() => null))
    // A registry without contexts may take `:*:` literally, and find nothing.
    return paged === null || paged.length === 0 ? this.#listBySubject() : paged
  }

  /** Null if the pages may not be all there is. A short one doesn't prove that it's the last. */
  async #listPages(): Promise<SchemaVersion[] | null> {
    const found = new Map<string, SchemaVersion>()
    for (let offset = 0; ; ) {
      const query = `subjectPrefix=:*:&deleted=true&offset=${offset}&limit=${pageSize}`
      const page = await this.#send('GET', `/schemas?${query}`, listOf(versionOf()))
      const known = found.size
      for (const version of page) found.set(`${version.version} ${version.subject}`, version)
      if (page.length === 0 || page.length > pageSize) return [...found.values()]
      // The registry ignores `offset`, but it may still limit the size of a page.
      if (found.size === known) return null
      offset += page.length
    }
  }

  async #listBySubject(): Promise<SchemaVersion[]> {
    const list = (query: string) => this.#send('GET', `/subjects?${query}`, listOf(readText))
    const subjects = new Set([
      ...(await list('deleted=true')),
      ...(await list('deleted=true&subjectPrefix=:*:')),
    ])
    const places = await inParallel([...subjects], async (subject) =>
      (await this.listVersions(subject, { withDeleted: true })).map((version) => ({
        subject,
        version,
      })),
    )
    return inParallel(places.flat(), ({ subject, version }) =>
      this.getVersion(subject, version, { withDeleted: true }),
    )
  }

  listVersions(subject: string, { withDeleted = false } = {}): Promise<number[]> {
    const query = withDeleted ? '?deleted=true' : ''
    return this.#send('GET', `${pathOf(subject)}/versions${query}`, readVersionNumbers)
  }

  async getVersion(
    subject: string,
    version: number | 'latest',
    { withDeleted = false } = {},
  ): Promise<SchemaVersion> {
    const query = withDeleted ? '?deleted=true' : ''
    return this.#send('GET', `${pathOf(subject)}/versions/${version}${query}`, versionOf(subject))
  }

  /** The subject decides between the contexts of the registry, and which version is named. */
  getSchema(id: number, subject: string): Promise<IdentifiedSchema> {
    return this.#send(
      'GET',
      `/schemas/ids/${id}?subject=${encodeURIComponent(subject)}`,
      readSchema,
    )
  }

  /** The ids that a schema has in the contexts of the registry. */
  listIds(guid: string): Promise<{ readonly context: string; readonly id: number }[]> {
    return this.#send('GET', `/schemas/guids/${guid}/ids`, listOf(readContextId), {
      feature: 'look up a schema by its GUID',
    })
  }

  /** Finds the version of the subject that has this schema. */
  async lookUp(
    subject: string,
    content: SchemaContent,
    options: RegistrationOptions = {},
  ): Promise<SchemaVersion & Registration> {
    const path = pathOf(subject) + queryOf(options)
    return this.#send('POST', path, versionOf(subject), { body: content })
  }

  /** In the mode `IMPORT`, a schema has the id and version that it will get. */
  async register(
    subject: string,
    content: SchemaContent & { readonly id?: number; readonly version?: number },
    options: RegistrationOptions = {},
  ): Promise<Registration> {
    const path = `${pathOf(subject)}/versions${queryOf(options)}`
    const registered = await this.#send('POST', path, readRegistration, { body: content })
    // Registries before 7.5 only answer the id.
    const version = registered.version ?? (await this.lookUp(subject, content, options)).version
    return { ...registered, version }
  }

  /** The subjects that the registry names for a topic, instead of `TOPIC-value`. */
  async listAssociated(topic: string, side: 'key' | 'value'): Promise<string[]> {
    const query = `resourceType=topic&associationType=${side}`
    const path = `/associations/resources/-/${encodeURIComponent(topic)}?${query}`
    try {
      return await this.#send('GET', path, listOf(fieldOf('subject', readText)))
    } catch (error) {
      // Older registries do not know the request.
      if (isDeclined(error)) return []
      throw error
    }
  }

  /** Compares with the versions that the level of the subject names. */
  async checkCompatibility(subject: string, content: SchemaContent): Promise<Verdict> {
    const compare = (suffix: string) =>
      this.#send(
        'POST',
        `/compatibility${pathOf(subject)}/versions${suffix}?verbose=true`,
        readVerdict,
        {
          body: content,
          feature: 'check compatibility',
        },
      )
    const verdict = await compare('').catch(
      ifUnsupported(async (): Promise<Verdict> => {
        const versions = await this.listVersions(subject).catch(ifMissing(() => []))
        if (versions.length === 0) return { isCompatible: true, messages: [], isUnchecked: true }
        const { compatibilityLevel } = await this.getSettings(subject)
        const compared = compatibilityLevel.endsWith('_TRANSITIVE') ? versions : versions.slice(-1)
        const verdicts = await inParallel(compared, (version) => compare(`/${version}`))
        return {
          isCompatible: verdicts.every(({ isCompatible }) => isCompatible),
          messages: [...new Set(verdicts.flatMap(({ messages }) => messages))],
        }
      }),
    )
    if (verdict.isCompatible || verdict.messages.length > 0) return verdict
    return { ...verdict, messages: ['the registry finds it incompatible, and gives no reason'] }
  }

  /** The settings that hold for the subject, its own or those of all. */
  async getSettings(subject: string): Promise<SubjectSettings> {
    const get = (path: string) =>
      this.#send('GET', path, readSettings, { feature: 'report compatibility levels' })
    // Some registries ignore `defaultToGlobal`, at least for a subject that they don't have.
    return get(`${pathOf(subject, 'config')}?defaultToGlobal=true`).catch(
      ifMissing(() => get('/config')),
    )
  }

  /** `IMPORT` takes schemas with their ids, and `READONLY` none. */
  async getMode(subject: string): Promise<string> {
    const get = (path: string) => this.#send('GET', path, fieldOf('mode', readText))
    return get(`${pathOf(subject, 'mode')}?defaultToGlobal=true`)
      .catch(ifMissing(() => get('/mode')))
      .catch(ifUnsupported(() => 'READWRITE'))
  }

  /** Null: the mode of all subjects. Only `force` allows an import into a subject with versions. */
  async setMode(subject: string, mode: 'IMPORT' | null, { force = false } = {}): Promise<void> {
    const path = pathOf(subject, 'mode')
    const options = { feature: 'set a mode', isRepeatable: true }
    if (mode === null) {
      await this.#send('DELETE', path, readAnything, options).catch(ifMissing(() => {}))
    } else {
      const query = force ? '?force=true' : ''
      await this.#send('PUT', path + query, readAnything, { ...options, body: { mode } })
    }
  }

  async setCompatibility(subject: string, compatibility: CompatibilityLevel): Promise<void> {
    await this.#send('PUT', pathOf(subject, 'config'), readAnything, {
      body: { compatibility },
      feature: "set a subject's compatibility level",
    })
  }

  /** Returns the deleted versions. A permanent deletion needs a usual one before. */
  deleteSubject(subject: string, { isPermanent = false } = {}): Promise<number[]> {
    const path = `${pathOf(subject)}?permanent=${isPermanent}`
    return this.#send('DELETE', path, readVersionNumbers, { feature: 'delete subjects' })
  }

  async deleteVersion(
    subject: string,
    version: number | 'latest',
    { isPermanent = false } = {},
  ): Promise<number> {
    const path = `${pathOf(subject)}/versions/${version}?permanent=${isPermanent}`
    return this.#send('DELETE', path, readNumber, { feature: 'delete versions' })
  }

  async #send<T>(
    method: string,
    path: string,
    read: Read<T>,
    { body, feature, isRepeatable = method !== 'DELETE' }: RequestOptions = {},
  ): Promise<T> {
    if (this.#servers.length === 0)
      throw new RegistryError('no schema registry is configured', null)
    const profile = this.#servers.find((server) => server.readOnlyProfile)?.readOnlyProfile
    if (profile !== undefined && !isRead(method, path)) {
      throw new ReadOnlyError(profile, `nothing was ${method === 'DELETE' ? 'deleted' : 'changed'}`)
    }
    const headers = { accept: mediaType, ...(body && { 'content-type': mediaType }) }
    const request = { method, path, headers, body: body ? JSON.stringify(body) : '', isRepeatable }
    const response = await this.#http.send(request).catch((error) => {
      throw error instanceof HttpFailure ? explainFailure(error, path) : error
    })
    const json = parseJson(response.text)
    const value = response.status >= 200 && response.status < 300 ? read(json) : undefined
    if (value !== undefined) return value
    const { login, token, getHeaders } = this.#servers.find(({ url }) => url === response.url)!
    const hasLogin = (login ?? token ?? getHeaders) !== undefined
    throw explainResponse(response, json, { hasLogin, feature })
  }
}

function toEndpoint(server: RegistryServer, timeoutMs: number): HttpEndpoint {
  const { url, login, token, getHeaders, getOwnerToken, tls, dial } = server
  const { connectTimeoutMs = timeoutMs, readTimeoutMs = timeoutMs } = server
  const headers = {
    ...(login !== undefined && { authorization: `Basic ${Buffer.from(login).toString('base64')}` }),
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
  }
  return {
    ...{ url, tls, dial, connectTimeoutMs, readTimeoutMs, env: process.env },
    async getHeaders() {
      const ownerToken = getOwnerToken?.()
      const ofOwner = ownerToken ? { [ownerTokenHeader]: ownerToken } : {}
      return { ...ofOwner, ...headers, ...(await getHeaders?.()) }
    },
  }
}

/** A handler for `catch` that only takes some errors. */
const recoverFrom =
  (isHandled: (error: unknown) => boolean) =>
  <T>(recover: () => T) =>
  (error: unknown): T => {
    if (isHandled(error)) return recover()
    throw error
  }

const ifUnsupported = recoverFrom(isUnsupported)
const ifMissing = recoverFrom(
  (error) =>
    error instanceof RegistryError &&
    [subjectMissing, settingsMissing, modeMissing].includes(error.errorCode ?? 0),
)

/** Looking up a schema and checking its compatibility use POST, but change nothing. */
const isRead = (method: string, path: string): boolean =>
  method === 'GET' || (method === 'POST' && /^\/(subjects\/[^/]+$|compatibility\/)/.test(path))

export interface RegistrationOptions {
  /** Whether schemas are equal that differ only in their order or notation. */
  readonly normalize?: boolean
}

const queryOf = ({ normalize = false }: RegistrationOptions): string =>
  normalize ? '?normalize=true' : ''

function pathOf(subject: string, resource = 'subjects'): string {
  // An URL with such a part means another path.
  if (/^\.{0,2}$/.test(subject)) {
    throw new RegistryError(`a subject cannot have the name "${subject}"`, null)
  }
  return `/${resource}/${encodeURIComponent(subject)}`
}

function parseJson(text: string | null): unknown {
  try {
    return JSON.parse(text ?? '')
  } catch {
    return undefined
  }
}
