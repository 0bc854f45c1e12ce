/**
 * The note of what is left of adding a broker. It's written before the broker's files, so it covers
 * every way in which the command can end. It holds no setting's value, because those may be secret.
 */
import { dirname } from 'node:path'
import { nameBrokers } from '../base/format.ts'
import { parseJsonOrNull } from '../base/or-null.ts'
import { readText } from '../host/lock-mark.ts'
import { isAlive, type RecordedProcess } from '../host/processes.ts'
import { brokerIds } from './brokers.ts'
import { additionPath } from './home.ts'
import type { LocalCluster } from './local-cluster.ts'

/** What follows a new broker's start, in order. Only the last step runs without the home's lock. */
const stepNames = {
  files: 'properties files',
  configs: 'dynamic configs',
  voters: 'voters',
  topics: 'internal topics',
}

export type AdditionStep = keyof typeof stepNames
const allSteps = Object.keys(stepNames) as AdditionStep[]

export interface Addition {
  readonly id: number
  /** The broker whose settings it gets. */
  readonly modelId: number
  /** The steps that have neither run nor warned yet. */
  readonly steps: readonly AdditionStep[]
  /** The topics that it has begun to give more replicas, so that their minimum ISR has to follow. */
  readonly raised: readonly string[]
  /** The command that last worked on it. Null once that has given up. */
  readonly owner: RecordedProcess | null
}

function readAddition({ home }: LocalCluster, id: number): Addition | null {
  const addition = parseJsonOrNull<Addition>(readText(additionPath(home, id)))
  return Array.isArray(addition?.steps) ? addition : null
}

function writeAddition({ host, home }: LocalCluster, addition: Addition): void {
  const path = additionPath(home, addition.id)
  if (addition.steps.length === 0) host.disk.remove(path)
  else host.disk.replaceFile(path, Buffer.from(`${JSON.stringify(addition)}\n`))
}

/** A note without a broker's file doesn't count, and the next addition replaces it. */
export const listAdditions = (local: LocalCluster): Addition[] =>
  brokerIds(local.host, local.home).flatMap((id) => readAddition(local, id) ?? [])

/** The additions that no running command is working on. */
export const listAbandoned = (local: LocalCluster): Addition[] =>
  listAdditions(local).filter(({ owner }) => !owner || !isAlive(local.host.processes, owner))

/** The additions that this process is working on. */
export const listClaimed = (local: LocalCluster): Addition[] =>
  listAdditions(local).filter(
    ({ owner }) => owner?.pid === process.pid && isAlive(local.host.processes, owner),
  )

/** Begins an addition, or takes over an unfinished one. The caller has locked the home. */
export function claimAddition(
  local: LocalCluster,
  addition: Pick<Addition, 'id' | 'modelId'> | Addition,
): void {
  const owner = { pid: process.pid, identity: local.host.processes.identity(process.pid) }
  local.host.disk.makeDirectory(dirname(additionPath(local.home, addition.id)))
  writeAddition(local, { steps: allSteps, raised: [], ...addition, owner })
}

/** Runs a step unless the note shows that it's done. The note ends with its last step. */
export async function runStep(
  local: LocalCluster,
  id: number,
  step: AdditionStep,
  work: () => unknown,
): Promise<void> {
  if (!readAddition(local, id)?.steps.includes(step)) return
  await work()
  endStep(local, id, step)
}

export function endStep(local: LocalCluster, id: number, step: AdditionStep): void {
  const addition = readAddition(local, id)
  if (addition)
    writeAddition(local, { ...addition, steps: addition.steps.filter((left) => left !== step) })
}

/**
 * Records the topics that are getting more replicas. The notes of abandoned additions list these
 * topics too, because the moves may wait for the same stopped broker as such an addition.
 */
export function noteRaised(local: LocalCluster, topics: readonly string[]): void {
  for (const addition of [...listClaimed(local), ...listAbandoned(local)])
    writeAddition(local, { ...addition, raised: [...new Set([...addition.raised, ...topics])] })
}

export function releaseClaimed(local: LocalCluster): void {
  for (const addition of listClaimed(local)) writeAddition(local, { ...addition, owner: null })
}

/** A clause that says what is left of these additions. Null if there are none. */
export function describeAdditions(additions: readonly Addition[]): string | null {
  if (additions.length === 0) return null
  const left = allSteps.filter((step) => additions.some(({ steps }) => steps.includes(step)))
  const brokers = nameBrokers(additions.map(({ id }) => id))
  return `the addition of ${brokers} is unfinished (left to update: ${left.map((step) => stepNames[step]).join(', ')})`
}
