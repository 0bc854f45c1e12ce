/**
 * The commands that a program writes to the standard input of `jackdaw start --attached`: a line of
 * JSON for each, or only the name of a command without options. See docs/reference/test-api.md.
 */

import type { AttachedCluster } from '../cluster/attached.ts'
import { describeError } from '../protocol/describe-error.ts'
import { KafkaError } from '../protocol/errors.ts'
import { elementsOf, membersOf } from '../record-json/json-text.ts'
import { readRecordJson } from '../record-json/record-json.ts'
import type { AttachedKafka } from './kafka.ts'
import type {
  Failure,
  FailureOptions,
  KafkaOptions,
  KafkaRecord,
  NewRecord,
  ReadOptions,
} from './types.ts'

interface Request {
  readonly command: string
  /** The answer repeats it. */
  readonly id?: unknown
  readonly [option: string]: unknown
}

/** Returns what the answer has besides the name of the command. `json` is the whole line. */
type Run = (request: Request, json: string) => Promise<unknown>

export class AttachedCommands {
  readonly #cluster: AttachedCluster
  readonly #failures = new Map<number, Failure>()
  #kafka: AttachedKafka | null = null
  #lastFailure = 0
  /** Commands without an id run one after the other. */
  #last: Promise<object> = Promise.resolve({})

  constructor(cluster: AttachedCluster) {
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
      const code = error instanceof KafkaError ? error.error : undefined
      return { id, error: describeError(error), code }
    }
  }

  readonly #commands: { readonly [name: string]: Run } = {
    checkpoint: async () => (await this.#loaded()).checkpoint(),
    rollback: async () => (await this.#loaded()).rollback(),
    createTopics: async ({ topics }) => {
      if (typeof topics !== 'object' || topics === null) throw missing('topics', '{"orders": 3}')
      await (await this.#loaded()).createTopics(topics as NonNullable<KafkaOptions['topics']>)
    },
    produce: async ({ topic, records }, json) => {
      if (!Array.isArray(records)) throw missing('records', '[{"value": "…"}]')
      const text = membersOf(json).findLast(({ name }) => name === 'records')!.text
      await (await this.#loaded()).produce(nameOf(topic), elementsOf(text).map(newRecord))
    },
    records: async ({ topic, ...options }) => {
      const records = await (await this.#loaded()).records(nameOf(topic), options as ReadOptions)
      return { records: records.map(recordJson) }
    },
    fail: async ({ id: _, command: __, ...options }) => {
      const failure = await (await this.#loaded()).fail(options as unknown as FailureOptions)
      this.#failures.set(++this.#lastFailure, failure)
      return { failure: this.#lastFailure }
    },
    hits: async ({ failure }) => ({ hits: await this.#failure(failure).hits() }),
    endFailures: async ({ failure }) => {
      const ended = failure === undefined ? [...this.#failures.values()] : [this.#failure(failure)]
      await Promise.all(ended.map((each) => each.end()))
    },
    kill: async ({ brokers }) => (await this.#loaded()).kill(...idsOf(brokers)),
    stop: async ({ brokers }) => (await this.#loaded()).stop(...idsOf(brokers)),
    start: async ({ brokers = [] }) => (await this.#loaded()).start(...idsOf(brokers, 0)),
    pause: async ({ brokers }) => {
      const kafka = await this.#loaded()
      for (const id of idsOf(brokers)) await kafka.pause(id)
    },
    resume: async ({ brokers }) => {
      const kafka = await this.#loaded()
      for (const id of idsOf(brokers)) await kafka.resume(id)
    },
  }

  #failure(id: unknown): Failure {
    const failure = this.#failures.get(id as number)
    if (failure === undefined) throw new Error(`there is no failure ${id}`)
    return failure
  }

  /** The cluster starts sooner without the code of the clients. */
  async #loaded(): Promise<AttachedKafka> {
    const { AttachedKafka } = await import('./kafka.ts')
    this.#kafka ??= new AttachedKafka(this.#cluster)
    return this.#kafka
  }
}

/** Null if the line is no command. */
function requestIn(line: string): Request | null {
  if (line === 'checkpoint' || line === 'rollback') return { command: line }
  try {
    const request = JSON.parse(line)
    return typeof request?.command === 'string' ? request : null
  } catch {
    return null
  }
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

/** Bytes are left out if they are the text in UTF-8. */
function recordJson({ keyBytes, valueBytes, ...record }: KafkaRecord) {
  return {
    ...record,
    ...(!isText(record.key, keyBytes) && { keyBytes: base64(keyBytes!) }),
    ...(!isText(record.value, valueBytes) && { valueBytes: base64(valueBytes!) }),
  }
}

const isText = (text: string | null, bytes: Uint8Array | null) =>
  bytes === null || Buffer.from(text!).equals(bytes)

const base64 = (bytes: Uint8Array) => ({ base64: Buffer.from(bytes).toString('base64') })
