/** Breaks the cluster under a simulated write, and checks what the write says of its lines. */
import { expect } from 'vitest'
import { metadata } from '../../../../src/protocol/apis/metadata.ts'
import { code, type ErrorName } from '../../../../src/protocol/errors.ts'
import { type Command, Stage } from './simulated-command.ts'

export const countTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1)

/** Breaks the cluster, and returns the function that repairs it. */
export type Break = (stage: Stage) => () => void

export const kill: Break = (stage) => stage.kill()
export const silence: Break = (stage) => {
  stage.isSilent = true
  return () => {
    stage.isSilent = false
    stage.broker.dropAll()
  }
}
export const removeTopic: Break = ({ cluster }) => {
  cluster.topics.delete('t')
  return () => cluster.addTopic('t', [1])
}
export const denyTopic: Break = ({ broker }) => {
  let isDenied = true
  const denial = { errorCode: code('TOPIC_AUTHORIZATION_FAILED'), partitions: [] }
  broker.edit(metadata, ({ topics }) => {
    if (isDenied) for (const topic of topics) Object.assign(topic, denial)
  })
  return () => {
    isDenied = false
  }
}
export const refuseWith =
  (error: ErrorName): Break =>
  ({ cluster }) => {
    cluster.produceFault = () => ({ kind: 'error', error })
    return () => {
      cluster.produceFault = () => null
    }
  }

/** Each outage is a fault, its start, and its end if it has one. */
export async function writeThrough(command: Command, ...outages: [Break, number, number?][]) {
  const stage = await Stage.start()
  for (const [fail, fromMs, toMs] of outages) {
    stage.after(fromMs, () => {
      const repair = fail(stage)
      if (toMs !== undefined) stage.after(toMs - fromMs, repair)
    })
  }
  return { ...(await stage.run(command)), stored: stage.stored, readCount: stage.readCount }
}

/** Compares the closing line and the named lines with what the broker has stored. */
export function expectAccounted(
  { stderr, stored }: { stderr: string; stored: number[] },
  count: number,
) {
  const read = (pattern: RegExp) => Number(pattern.exec(stderr)?.[1]?.replaceAll(',', '') ?? 0)
  const written = read(/\bWrote (?:at least )?([\d,]+) of/)
  const unknown = read(/([\d,]+) more may have been stored/)
  const taken = read(/\bWrote .* of ([\d,]+) records/)
  expect(written, stderr).toBeGreaterThan(0)
  expect(new Set(stored).size).toBe(stored.length)
  expect(stored.length).toBeGreaterThanOrEqual(written)
  expect(stored.length).toBeLessThanOrEqual(written + unknown)
  expect(Math.max(...stored)).toBeLessThanOrEqual(taken)
  if (taken < count) expect(stderr).toMatch(/(Any later input|the rest) wasn't sent\./)
  const listNamed = (outcome: string) =>
    [...stderr.matchAll(new RegExp(`^(?:line|record)s? (.*?) (?:was|were) not ${outcome}`, 'gm'))]
      .flatMap(([, ranges]) => [...ranges!.matchAll(/(\d+)(?: to (\d+))?/g)])
      .flatMap(([, first, last = first]) => countTo(Number(last)).slice(Number(first) - 1))
  expectResumable({ stderr, stored })
  const [lost, doubtful] = [listNamed('delivered'), listNamed('acknowledged')]
  expect(lost.filter((line) => stored.includes(line))).toEqual([])
  const named = new Set([...stored, ...lost, ...doubtful])
  return { unnamed: countTo(taken).filter((line) => !named.has(line)) }
}

/** Checks the advice on where to resume, if there is any, and returns its two numbers. */
export function expectResumable({ stderr, stored }: { stderr: string; stored: number[] }) {
  const intact = Number(/Everything up to record (\d+) was stored/.exec(stderr)?.[1] ?? 0)
  const last = /othing after (?:record (\d+)|it)/.exec(stderr)
  const reached = last === null ? Number.POSITIVE_INFINITY : Number(last[1] ?? intact)
  expect(stored.toSorted((a, b) => a - b).slice(0, intact)).toEqual(countTo(intact))
  expect(stored.filter((line) => line > reached)).toEqual([])
  return { intact, reached }
}
