/**
 * What a broker runs with: its file, and its overrides. Every start records those in a run file,
 * which the broker reads. A lasting home's end when it stops, and a temporary cluster's stay.
 */
import { withDefaults } from '../../broker/configs/jackdaw-configs.ts'
import {
  loginFileOverride,
  type OverridesRecord,
  overridesPath,
  parseOverrides,
  readOverridesFile,
  writeOverridesFile,
} from '../../broker/configs/overrides-file.ts'
import { lookUpVariables } from '../../broker/configs/properties-file.ts'
import { isSameFile } from '../../host/files.ts'
import { readArguments } from '../../host/processes.ts'
import { type BrokerProcess, type ClusterHost, runningProcess } from '../brokers.ts'
import { type Home, statusFilePath } from '../home.ts'
import { readWritten, type Settings } from './file.ts'

export { loginFileOverride, parseOverrides }

/** As name=value. The last one of a name counts. */
export type Overrides = readonly string[]
export type OverridesByBroker = ReadonlyMap<number, Overrides>

type DiskHost = Pick<ClusterHost, 'disk'>

export const recordPath = (home: Home, id: number): string =>
  overridesPath(statusFilePath(home, id))

/** The record of a broker's present or last start. A copy of a temporary home is a lasting one. */
export function readRecord(home: Home, id: number): OverridesRecord | null {
  const record = readOverridesFile(recordPath(home, id))
  const isCopy = record?.temporary !== undefined && !isSameFile(record.temporary.home, home.root)
  return isCopy ? null : record
}

export function recordOverrides(
  { disk }: DiskHost,
  home: Home,
  id: number,
  overrides: Overrides,
  changes: Omit<OverridesRecord, 'overrides'> = {},
): void {
  writeOverridesFile(disk, recordPath(home, id), { ...readRecord(home, id), ...changes, overrides })
}

/** What a temporary cluster's broker gets at every start. Undefined in a lasting home. */
export function readKeptOverrides(home: Home, id: number): Overrides | undefined {
  const record = readRecord(home, id)
  return record?.temporary && record.overrides
}

/** The last of the arguments that Jackdaw gives to every broker of a home. */
export const lastOwnOverride = 'jackdaw.port.fallback=false'

/** Null if they're unknown. An earlier release passed them as arguments, or through a pipe. */
export function readRunningOverrides(home: Home, broker: BrokerProcess): Overrides | null {
  if (broker.hasOverridesFile) return readRecord(home, broker.id)?.overrides ?? null
  const args = readArguments(broker.pid) ?? []
  const end = args.indexOf(lastOwnOverride)
  if (end < 0 || !args.includes(`jackdaw.card.file=${broker.file}`)) return null
  return args.slice(end + 1).filter((argument) => argument !== '--override')
}

/** The known overrides with which a broker runs, or else would start. */
export function findOverrides(
  host: ClusterHost,
  home: Home,
  id: number,
  inherited: Overrides = [],
): Overrides {
  const broker = runningProcess(host, home, id)
  const running = broker && broker.state !== 'stopping' ? readRunningOverrides(home, broker) : null
  return running ?? readKeptOverrides(home, id) ?? inherited
}

/** A broker's file with these overrides. By default, what a plain start would give it. */
export const readSettings = (
  host: DiskHost,
  home: Home,
  id: number,
  overrides: Overrides = readKeptOverrides(home, id) ?? [],
): Settings => new Map([...readWritten(host, home, id), ...parseOverrides(overrides)])

/** What a broker has started with, whatever its file says now. Null if its overrides are unknown. */
export function readRunningSettings(
  host: DiskHost,
  home: Home,
  broker: BrokerProcess,
): Settings | null {
  const overrides = readRunningOverrides(home, broker)
  if (overrides === null) return null
  const applied = readRecord(home, broker.id)?.applied ?? readWritten(host, home, broker.id)
  return withDefaults(new Map([...applied, ...parseOverrides(overrides)]))
}

export const formatOverrides = (settings: Iterable<readonly [string, string]>): Overrides =>
  [...settings].map(([name, value]) => `${name}=${value}`)

/** Throws if one of these overrides refers to an environment variable that `env` lacks. */
export async function checkVariables(
  settings: Settings,
  overrides: Overrides,
  env: Parameters<typeof lookUpVariables>[1],
): Promise<void> {
  const providers = [...settings].filter(([name]) => name.startsWith('config.providers'))
  // A variable with a path is left to the broker, which has another working directory.
  const values = [...parseOverrides(overrides)].filter(
    ([, value]) => !/\$\{[^}]*:[^}]*:/.test(value),
  )
  await lookUpVariables(new Map([...providers, ...values]), env)
}
