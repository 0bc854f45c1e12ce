/** Formats the JSON log lines of brokers for people. */
import { StringDecoder } from 'node:string_decoder'
import type { ChalkInstance } from 'chalk'
import { parseJsonOrNull } from '../../base/or-null.ts'
import { addressOf, addressText } from '../../client/bootstrap.ts'

export interface LogLine {
  /** The time in the line. A line that is not JSON has the time of the line before. */
  readonly time: string
  readonly text: string
}

interface LogEndpoint {
  readonly name: string
  readonly host: string
  readonly port: number
}

interface Entry {
  readonly time: string
  readonly level: string
  readonly node?: number
  readonly msg?: string
  /** Where a broker listens that is ready. */
  readonly endpoints?: readonly LogEndpoint[]
  readonly err?: { readonly stack?: string; readonly message?: string }
}

/**
 * `after` is the time of the previous line. A line that is not JSON, such as a stack trace, stays
 * unchanged.
 */
export function readableLine(line: string, after: string, colour: ChalkInstance): LogLine {
  const entry = entryOf(line)
  if (entry === null) return { time: after, text: line }
  const { time, level, node, msg, err, endpoints, ...rest } = entry
  // The fields of an event only repeat its message.
  const fields = 'event' in rest ? {} : rest
  const addresses = endpoints === undefined ? '' : ` on ${endpointsText(endpoints)}`
  const said = [
    colour.dim(time),
    ...(node === undefined ? [] : [colour.cyan(`broker ${node}`)]),
    ...(level === 'info' ? [] : [colour[level === 'warn' ? 'yellow' : 'red'](level)]),
    ...(msg === undefined ? [] : [msg + addresses]),
    ...Object.entries(fields)
      .filter(([name, value]) => !isEmpty(value) && !(value === 0 && counts.includes(name)))
      .map(([name, value]) => `${colour.dim(`${name}=`)}${textOf(value)}`),
  ]
  const stack = err?.stack ?? err?.message
  return { time, text: said.join('  ') + (stack === undefined ? '' : `\n${stack}`) }
}

/** What changed with a broker. Most changes affect no partition. */
const counts = ['newLeaders', 'leaderless', 'inSyncSets']

/** The addresses for clients. Only tools on this machine use the unix socket, which has no port. */
function endpointsText(endpoints: readonly LogEndpoint[]): string {
  const open = endpoints.filter(({ port }) => port > 0)
  if (open.length === 0) return endpoints.map(({ host }) => host).join(', ')
  const text = ({ name, host, port }: LogEndpoint) =>
    addressText(addressOf(host, port)) + (name === 'PLAINTEXT' ? '' : ` (${name})`)
  return open.map(text).join(', ')
}

function entryOf(line: string): Entry | null {
  if (!line.startsWith('{')) return null
  const entry = parseJsonOrNull<Entry>(line)
  return typeof entry?.time === 'string' && typeof entry.level === 'string' ? entry : null
}

const isEmpty = (value: unknown): boolean =>
  value === null || (typeof value === 'object' && Object.keys(value).length === 0)

function textOf(value: unknown): string {
  const isPlain = Array.isArray(value) && value.every((each) => typeof each !== 'object')
  if (isPlain) return value.join(',')
  return typeof value === 'object' ? JSON.stringify(value) : String(value)
}

/** Converts bytes to readable lines, and keeps an incomplete line until its end arrives. */
export class LogReader {
  readonly #colour: ChalkInstance
  readonly #decoder = new StringDecoder('utf8')
  #rest = ''
  #time = ''

  constructor(colour: ChalkInstance) {
    this.#colour = colour
  }

  read(bytes: Uint8Array): LogLine[] {
    const lines = (this.#rest + this.#decoder.write(Buffer.from(bytes))).split('\n')
    this.#rest = lines.pop()!
    return lines.map((line) => {
      const readable = readableLine(line, this.#time, this.#colour)
      this.#time = readable.time
      return readable
    })
  }
}

/** Merges the lines of several brokers by time. */
export function inOrder(lines: readonly LogLine[]): string {
  const sorted = lines.toSorted((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : 0))
  return sorted.map(({ text }) => `${text}\n`).join('')
}
