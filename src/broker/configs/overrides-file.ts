/**
 * The run file from which a home's broker takes its overrides. They may hold passwords, so only the
 * owner can read it, and `${…}` stays unresolved in it.
 */

import { parseJsonOrNull } from '../../base/or-null.ts'
import type { Disk } from '../../host/disk.ts'
import { readText } from '../../host/lock-mark.ts'
import type { RecordedProcess } from '../../host/processes.ts'
import { withoutSyncs } from '../../host/unsynced-disk.ts'

export interface OverridesRecord {
  /** As name=value. The last one of a name counts. */
  readonly overrides: readonly string[]
  /** Set in a temporary cluster, where the file outlives the broker. */
  readonly temporary?: { readonly home: string; readonly owner: RecordedProcess } | undefined
  /** The settings that the broker took from its file, which may have been edited since. */
  readonly applied?: readonly (readonly [string, string])[] | undefined
  /** Only for an added broker's first start: values that replace its file's. Null removes one. */
  readonly atFirstStart?: readonly (readonly [string, string | null])[] | undefined
}

/** A broker records its JAAS file as an override of this name, so that it's inherited like one. */
export const loginFileOverride = 'KAFKA_OPTS'

export const overridesPath = (statusFile: string): string =>
  statusFile.replace(/(\.json)?$/, '.overrides')

/** Null if the file is missing, or incomplete after a power cut. */
export function readOverridesFile(path: string): OverridesRecord | null {
  const record = parseJsonOrNull<OverridesRecord>(readText(path))
  return Array.isArray(record?.overrides) ? record : null
}

export function writeOverridesFile(disk: Disk, path: string, record: OverridesRecord): void {
  withoutSyncs(disk).replaceFile(path, Buffer.from(`${JSON.stringify(record)}\n`), 0o600)
}

/** Unlike a line of a properties file, an override has no escapes. Skips one without a name. */
export const parseOverrides = (overrides: readonly string[]): Map<string, string> =>
  new Map(
    overrides.flatMap((text) => {
      const at = text.indexOf('=')
      return at < 1 ? [] : [[text.slice(0, at).trim(), text.slice(at + 1).trim()] as const]
    }),
  )
