/**
 * The commands that a program writes to the standard input of `jackdaw start --attached`: a line of
 * JSON for each, or only the name of a command without options. See docs/reference/test-api.md.
 */

import { parseJsonOrNull } from '../base/or-null.ts'
import type { AttachedCluster } from '../cluster/attached.ts'
import { describeError } from '../protocol/describe-error.ts'
import { KafkaError } from '../protocol/errors.ts'
import { elementsOf, membersOf } from '../record-json/json-text.ts'
import { readRecordJson } from '../record-json/record-json.ts'
import type { ExistingKafka } from './existing-kafka.ts'
import type { AttachedKafka } from './kafka.ts'
import type { ReadRecord } from './read.ts'
import type { Failure, FailureOptions, KafkaOptions, NewRecord, ReadOptions } from './types.ts'

interface Request {
  readonly command: string
  /** The answer repeats it. */
  readonly id?: unknown
  readonly [option: string]: unknown
}

/** Returns what the answer has besides the name of the command. `json` is the whole line. */
type Run = (request: Request, json: string) => Promise<unknown>

/** Libraries skip a test that gets this code. */
const existingClusterCode = 'EXISTING_CLUSTER'

class ExistingClusterError extends Error {}

export class AttachedCommands {
  readonly #cluster: AttachedCluster | ExistingKafka
  readonly #failures = new Map<number, Failure>()
  /** Brokers forget a failure when it ends. */
  readonly #finalHits = new Map<unknown, number>()
  #kafka: AttachedKafka | null = null
  #lastFailure = 0
  /** The number of failures that `recover` has ended on all brokers. */
  #recoveredCount = 0
  /** Commands without an id run one after the other. */
  #last: Promise<object> = Promise.resolve({})

  constructor(cluster: AttachedCluster | ExistingKafka) {
    this.#cluster = cluster
  }

  /** Resolves with the answer. A command with an id does not wait for those before it. */
  run(line: string): Promise<object> {
    const request = requestIn(line)
    if (request?.id !== undefined) return this.#answer(request, line)
    this.#last = this.#last.then(() =>
      request === null
        ? { error: `expected checkpoint, rollback or {"command": …}, not "${line}"` }
        : this.#answer(request, line),
    )
    return this.#last
  }

  async #answer(request: Request, json: string): Promise<object> {
    const { id, command } = request
    try {
      if (!Object.hasOwn(this.#commands, command)) {
        const known = Object.keys(this.#commands).join(', ')
        throw new Error(`unknown command "${command}"; expected one of ${known}`)
      }
      return { id, done: command, ...((await this.#commands[command]!(request, json)) as object) }
    } catch (error) {
      if (error instanceof ExistingClusterError) {
        const text = `"${command}" requires a cluster that Jackdaw started, not the existing one`
        return {
          id,
          error: `${text} at ${this.#cluster.bootstrapServers}`,
          code: existingClusterCode,
        }
      }
      const code = error instanceof KafkaError ? error.error : undefined
      return { id, error: describeError(error), code }
    }
  }

  readonly #commands: { readonly [name: string]: Run } = {
    checkpoint: async () => (await this.#loadControls()).checkpoint(),
    revert: () => this.#reset('revert'),
    rollback: () => this.#reset('rollback'),
    createTopics: async ({ topics }) => {
      if (typeof topics !== 'object' || topics === null) throw missing('topics', '{"orders": 3}')
      await (await this.#loadClient()).createTopics(topics as NonNullable<KafkaOptions['topics']>)
    },
    produce: async ({ topic, records }, json) => {
      if (!Array.isArray(records)) throw missing('records', '[{"value": "…"}]')
      const text = membersOf(json).findLast(({ name }) => name === 'records')!.text
      await (await this.#loadClient()).produce(nameOf(topic), elementsOf(text).map(newRecord))
    },
    records: async ({ topic, ...options }) => {
      const records = await (await this.#loadClient()).records(
        nameOf(topic),
        options as ReadOptions,
      )
      return { records: records.map(recordJson) }
    },
    fail: async ({ id: _, command: __, ...options }) => {
      const failure = await (await this.#loadControls()).fail(options as unknown as FailureOptions)
      this.#failures.set(++this.#lastFailure, failure)
      return { failure: this.#lastFailure }
    },
    hits: async ({ failure }) => ({
      hits: this.#finalHits.get(failure) ?? (await this.#failure(failure).hits()),
    }),
    held: async ({ failure }) => ({ held: await this.#failure(failure).held() }),
    endFailures: async ({ failure }) => {
      await this.#endFailures(failure === undefined ? [...this.#failures.keys()] : [failure])
    },
    recover: async () => {
      if (this.#existing !== null) return
      await (await this.#loadControls()).reviveBrokers()
      await this.#endFailures([...this.#failures.keys()].slice(this.#recoveredCount))
      this.#recoveredCount = this.#failures.size
    },
    keepRecords: async () => this.#requireExisting().keepRecords(),
    hideRecords: async () => this.#requireExisting().hideRecords(),
    kill: async ({ brokers }) => (await this.#loadControls()).kill(...idsOf(brokers)),
    stop: async ({ brokers }) => (await this.#loadControls()).stop(...idsOf(brokers)),
    start: async ({ brokers = [] }) => (await this.#loadControls()).start(...idsOf(brokers, 0)),
    pause: async ({ brokers }) => {
      const kafka = await this.#loadControls()
      for (const id of idsOf(brokers)) await kafka.pause(id)
    },
    resume: async ({ brokers }) => {
      const kafka = await this.#loadControls()
      for (const id of idsOf(brokers)) await kafka.resume(id)
    },
  }

  async #reset(how: 'revert' | 'rollback'): Promise<object> {
    const answer: { warning?: string } = {}
    await (await this.#loadControls()).reset(how, (warning) => {
      answer.warning = warning
    })
    return answer
  }

  #failure(id: unknown): Failure {
    const failure = this.#failures.get(id as number)
    if (failure === undefined) throw new Error(`there is no failure ${id}`)
    return failure
  }

  async #endFailures(ids: readonly unknown[]): Promise<void> {
    for (const id of ids) {
      const failure = this.#failure(id)
      if (!this.#finalHits.has(id)) this.#finalHits.set(id, await failure.hits())
      await failure.end()
    }
  }

  get #existing(): ExistingKafka | null {
    return 'hideRecords' in this.#cluster ? this.#cluster : null
  }

  #requireExisting(): ExistingKafka {
    if (this.#existing !== null) return this.#existing
    throw new Error('this command requires --existing; use checkpoint and rollback instead')
  }

  async #loadClient(): Promise<AttachedKafka | ExistingKafka> {
    return this.#existing ?? this.#loadControls()
  }

  /** The cluster starts sooner without the code of the clients. */
  async #loadControls(): Promise<AttachedKafka> {
    const cluster = this.#cluster
    if ('hideRecords' in cluster) throw new ExistingClusterError()
    const { AttachedKafka } = await import('./kafka.ts')
    this.#kafka ??= new AttachedKafka(cluster)
    return this.#kafka
  }
}

/** Null if the line is no command. */
function requestIn(line: string): Request | null {
  if (['checkpoint', 'revert', 'rollback'].includes(line)) return { command: line }
  const request = parseJsonOrNull<Request>(line)
  return typeof request?.command === 'string' ? request : null
}

const missing = (name: string, example: string) =>
  new Error(`the command requires "${name}", such as ${example}`)

function nameOf(topic: unknown): string {
  if (typeof topic !== 'string') throw missing('topic', '"orders"')
  return topic
}

function idsOf(brokers: unknown, least = 1): number[] {
  const areIds = Array.isArray(brokers) && brokers.every(Number.isInteger)
  if (!areIds || brokers.length < least) throw missing('brokers', '[2]')
  return brokers
}

function newRecord(json: string): NewRecord {
  const { key, value, headers, timestamp, partition } = readRecordJson(json)
  return {
    ...{ key, value },
    headers: headers.map((header) => [header.key, header.value] as const),
    ...(timestamp !== null && { timestamp }),
    ...(partition !== null && { partition }),
  }
}

/** Bytes are left out if they are the text in UTF-8, and the list if `headers` says the same. */
function recordJson({ keyBytes, valueBytes, headerBytes, headerList, ...record }: ReadRecord) {
  const names = Object.keys(record.headers)
  const needsList = headerList.some(([name], index) => name !== names[index])
  const binaryHeaders = Object.entries(headerBytes)
    .filter(([name, bytes]) => !isText(record.headers[name]!, bytes))
    .map(([name, bytes]) => [name, base64(bytes!)])
  return {
    ...record,
    ...(!isText(record.key, keyBytes) && { keyBytes: base64(keyBytes!) }),
    ...(!isText(record.value, valueBytes) && { valueBytes: base64(valueBytes!) }),
    ...(binaryHeaders.length > 0 && { headerBytes: Object.fromEntries(binaryHeaders) }),
    ...(needsList && { headerList: headerList.map(headerJson) }),
  }
}

function headerJson([key, bytes]: ReadRecord['headerList'][number]) {
  const value = bytes?.toString() ?? null
  return { key, value, ...(!isText(value, bytes) && { valueBytes: base64(bytes!) }) }
}

const isText = (text: string | null, bytes: Uint8Array | null) =>
  bytes === null || Buffer.from(text!).equals(bytes)

const base64 = (bytes: Uint8Array) => ({ base64: Buffer.from(bytes).toString('base64') })
