/** Checks the options and reads the input, before any cluster starts. */
import { basename, dirname, resolve } from 'node:path'
import { readDuration } from '../base/duration.ts'
import { UserError } from '../base/user-error.ts'
import type { ClusterHost } from '../cluster/brokers.ts'
import { fileExists } from '../host/files.ts'
import { type DrillId, drillIds } from './drill-ids.ts'
import { type Pattern, parsePathOption } from './field-path.ts'
import { type InputRecord, readInput, recordsMin } from './input.ts'
import type { DrillReport } from './report.ts'

export interface DrillOptions {
  readonly reads: readonly string[]
  readonly writes?: readonly string[]
  readonly check?: string
  readonly reset?: string
  readonly exactlyOnce?: boolean
  readonly only?: readonly string[]
  readonly seed?: string
  readonly startTimeout?: string
  readonly patience?: string
  readonly apply?: string
  readonly junit?: string
  readonly html?: string
  readonly vary?: readonly string[]
  readonly template?: readonly string[]
  readonly save?: string
  readonly compare?: string
  readonly ignore?: readonly string[]
}

/** The options that apply to every run of the service. */
export interface RunSettings {
  readonly input: readonly InputRecord[]
  /** How the input was made from the user's records. */
  readonly inputNotes: readonly string[]
  readonly reads: readonly string[]
  readonly writes: readonly string[]
  readonly check: string | null
  readonly reset: string | null
  readonly exactlyOnce: boolean
  readonly startTimeoutMs: number
  /** How long the service may make no progress. */
  readonly patienceMs: number
}

export interface Plan extends RunSettings {
  readonly ids: readonly DrillId[]
  readonly seed: number
  readonly topicFile: string | null
  /** The fields to vary in the examples. Empty to choose them, and null not to expand. */
  readonly vary: readonly Pattern[] | null
  saveReports(report: DrillReport): Promise<void>
}

export function planDrills(
  program: string,
  options: DrillOptions,
  { random, disk }: ClusterHost,
): Plan {
  const {
    check = null,
    reset = null,
    exactlyOnce = false,
    startTimeout = '60s',
    junit,
    html,
  } = options
  ensureCompatible(options)
  const input = readInput(options.reads)
  const reads = [...new Set(input.map(({ topic }) => topic))]
  const writes = [...new Set(options.writes?.flatMap((names) => names.split(',')))]
  const invalid = [...reads, ...writes].find((topic) => !/^[\w.-]{1,249}$/.test(topic))
  if (invalid !== undefined) throw new UserError(`"${invalid}" is not a valid topic name`)
  const both = writes.find((topic) => reads.includes(topic))
  if (both !== undefined) throw new UserError(`${both} can't be in both --reads and --writes`)
  if (exactlyOnce && writes.length === 0 && check === null) {
    throw new UserError(
      '--exactly-once requires --writes or --check, because only the output shows duplicates',
    )
  }
  const startTimeoutMs = parseDuration('--start-timeout', startTimeout)
  // The default is longer than the request and session timeouts after which clients recover.
  const patienceMs = parseDuration('--patience', options.patience ?? '60s')
  if (/^(docker|podman|nerdctl)(-compose)?(\.exe)?$/.test(basename(program))) {
    throw new UserError(
      `signals to ${program} don't reach the container, so a drill can't kill it; run the service directly`,
    )
  }
  const { seed = `${Math.floor(random.number() * 10_000)}` } = options
  if (!/^\d{1,15}$/.test(seed)) throw new UserError(`--seed must be a whole number, not "${seed}"`)
  for (const file of [junit, html, options.save]) {
    if (file !== undefined && !fileExists(dirname(resolve(file)))) {
      throw new UserError(`can't write ${file}: its directory doesn't exist`)
    }
  }
  return {
    ...{ input, reads, writes, check, reset, exactlyOnce, startTimeoutMs, patienceMs },
    inputNotes: [],
    ids: chooseDrills(options.only),
    seed: Number(seed),
    topicFile: options.apply ?? null,
    vary: planExpansion(options, input.length),
    async saveReports(report) {
      if (junit !== undefined) {
        disk.writeFile(junit, Buffer.from((await import('./reports/junit.ts')).formatJUnit(report)))
      }
      if (html !== undefined) {
        disk.writeFile(html, Buffer.from((await import('./reports/html.ts')).formatHtml(report)))
      }
    },
  }
}

export const isSnapshot = ({ save, compare }: DrillOptions): boolean =>
  save !== undefined || compare !== undefined

function ensureCompatible(options: DrillOptions): void {
  const { save, compare, ignore, only, seed, exactlyOnce, vary } = options
  if (!isSnapshot(options)) {
    if (ignore?.length) throw new UserError('--ignore requires --save or --compare')
    return
  }
  if (save !== undefined && compare !== undefined)
    throw new UserError("--save and --compare can't be used together")
  const given = { only: only?.length, seed, 'exactly-once': exactlyOnce, vary: vary?.length }
  const [name] = Object.entries(given).find(([, value]) => value) ?? []
  if (name === undefined) return
  throw new UserError(
    `--${name} doesn't apply to --${save === undefined ? 'compare' : 'save'}, which runs the service on the input as it is, without faults`,
  )
}

function planExpansion(options: DrillOptions, count: number): Pattern[] | null {
  const vary = (options.vary ?? []).map((path) => parsePathOption('--vary', path))
  if (count < recordsMin) return isSnapshot(options) ? null : vary
  if (vary.length === 0) return null
  throw new UserError(`--vary applies to fewer than ${recordsMin} example records, not ${count}`)
}

function parseDuration(option: string, text: string): number {
  const ms = /^\d+$/.test(text) ? null : readDuration(text)
  if (!ms) throw new UserError(`${option} must be a duration such as 90s, not "${text}"`)
  return ms
}

function chooseDrills(only: readonly string[] | undefined): DrillId[] {
  const names = only?.flatMap((list) => list.split(',')) ?? drillIds
  const unknown = names.find((name) => !drillIds.includes(name as DrillId))
  if (unknown === undefined) return drillIds.filter((id) => names.includes(id))
  throw new UserError(`there is no drill "${unknown}"; choose from ${drillIds.join(', ')}`)
}
