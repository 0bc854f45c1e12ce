/** Compares a diagnosis with what is known to be true, and stores observations for replay. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import type { Finding } from '../../src/inspect/why/cause.ts'
import type { Diagnosis } from '../../src/inspect/why/diagnose.ts'
import type { Facts } from '../../src/inspect/why/facts.ts'
import { listDetailLines } from '../../src/inspect/why/finding-lines.ts'
import { projectRoot } from '../support/project.ts'
import type { Situation } from './catalogue.ts'

export type BrokerKind = 'jackdaw' | 'apache'

export const describeFinding = (finding: Finding): string =>
  [
    finding.text,
    ...listDetailLines({
      ...finding,
      candidates: (finding.candidates ?? []).map(({ text, check }) => ({
        text,
        check: [check].flat().join(' '),
      })),
      command: '',
    }),
    finding.command.join(' '),
  ].join('\n')

export type Verdict = {
  /** The causes that aren't true, or that the true one should have suppressed. */
  readonly falseCauses: readonly Finding[]
  /** The true cause comes first. In a healthy situation, there is no cause. */
  readonly isRight: boolean
}

export function judge(
  situation: Situation,
  { causes, notes }: Diagnosis,
  broker: BrokerKind,
): Verdict {
  const { cause, says, symptoms = [] } = situation
  const allowed = [cause, ...(broker === 'apache' ? symptoms : [])]
  const falseCauses = causes.filter(({ kind }) => !allowed.includes(kind))
  const [first] = [...causes, ...notes]
  const isSaid =
    broker === 'apache' ||
    says === undefined ||
    (first !== undefined && says.test(describeFinding(first)))
  return { falseCauses, isRight: (causes[0]?.kind ?? null) === cause && isSaid }
}

const findRecording = (name: string, broker: BrokerKind): string =>
  join(projectRoot, 'test', 'situations', 'recorded', `${name}.${broker}.json.gz`)

export function saveRecording(name: string, broker: BrokerKind, facts: Facts): void {
  const json = JSON.stringify(facts, (_, value) =>
    typeof value === 'bigint' ? { bigint: String(value) } : value,
  )
  writeFileSync(findRecording(name, broker), gzipSync(json, { level: 9 }))
}

/** Null if there is none. */
export function loadRecording(name: string, broker: BrokerKind): Facts | null {
  const path = findRecording(name, broker)
  if (!existsSync(path)) return null
  return JSON.parse(gunzipSync(readFileSync(path)).toString(), (_, value) =>
    typeof value?.bigint === 'string' ? BigInt(value.bigint) : value,
  )
}

/** A listener for another network takes a setting of Jackdaw's, and is never seen from outside. */
export const runsOn = ({ needs }: Situation, broker: BrokerKind): boolean =>
  broker === 'jackdaw' || (needs !== 'container-address' && needs !== 'timeline')
