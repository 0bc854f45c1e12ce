/** The settings that a broker's command line names. */
import { parseArgs } from 'node:util'
import { parsePropertiesFile } from '../../base/properties.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import {
  loginFileOverride,
  type OverridesRecord,
  parseOverrides,
  readOverridesFile,
} from './overrides-file.ts'
import { textOf } from './properties-file.ts'
import { followHomeSize, type SizedConfigs } from './sized-configs.ts'

interface Arguments {
  readonly given: Properties
  /** The JAAS file of the broker's last start, or of the broker that it copies. */
  readonly loginFile: string | undefined
  /** Only the broker of a home has these two. */
  readonly record?: OverridesRecord
  readonly sizedConfigs?: SizedConfigs
}

export function readArguments(args: readonly string[], known?: OverridesRecord): Arguments {
  const { values } = parseArgs({
    args: [...args],
    options: {
      config: { type: 'string' },
      override: { type: 'string', multiple: true },
      'overrides-file': { type: 'string' },
      debug: { type: 'boolean' },
    },
  })
  const { config, override = [], 'overrides-file': file } = values
  const written =
    config === undefined
      ? new Map<string, string>()
      : parsePropertiesFile(textOf(config, '--config'), config)
  const record = file === undefined ? known : readOverridesFile(file)
  if (record === null)
    throw new KafkaError('INVALID_CONFIG', `cannot read the overrides in ${file}`)
  const texts = [...override, ...(record?.overrides ?? [])]
  const invalid = texts.find((text) => text.indexOf('=') < 1)
  if (invalid !== undefined)
    throw new KafkaError('INVALID_CONFIG', `--override must be name=value, not "${invalid}"`)
  const overrides = parseOverrides(texts)
  const loginFile = overrides.get(loginFileOverride)
  overrides.delete(loginFileOverride)
  for (const [name, value] of record?.atFirstStart ?? []) {
    if (value === null) written.delete(name)
    else written.set(name, value)
  }
  const given = new Map([...written, ...overrides])
  if (record === undefined || config === undefined) return { given, loginFile }
  return {
    given,
    loginFile,
    record: { ...record, applied: [...written] },
    sizedConfigs: followHomeSize(config, written, overrides),
  }
}

/** The record that a running broker keeps. */
export function completeRecord(
  { overrides, temporary, applied }: OverridesRecord,
  loginFile: string | undefined,
): OverridesRecord {
  const prefix = `${loginFileOverride}=`
  const kept = overrides.filter((text) => !text.startsWith(prefix))
  return { overrides: loginFile ? [...kept, prefix + loginFile] : kept, temporary, applied }
}
