import type { GroupView } from '../types.ts'
import { type Answer, omitWaitCount, type ShownFinding } from './cause.ts'

/** The lines between a finding's sentence and its command, without indentation. */
export function listDetailLines({ evidence, candidates }: ShownFinding): string[] {
  if (candidates.length === 0) return [...evidence]
  return [
    ...evidence,
    'Possible reasons:',
    ...candidates.flatMap(({ text, check }) => [`- ${text}`, `  ${check}`]),
  ]
}

/** The page shows the current lag, which an older count would contradict. */
const omitCounts = (finding: ShownFinding): ShownFinding => ({
  ...finding,
  text: omitWaitCount(finding.text),
  evidence: finding.evidence.map(omitWaitCount),
})

/**
 * What a group's page shows of `jackdaw why GROUP`: the causes that concern it, and the notes on it.
 * The answer also covers a topic of the same name, and that topic's groups.
 */
export function selectForGroup(
  { faults, causes, notes }: Answer,
  { id, topics }: Pick<GroupView, 'id' | 'topics'>,
): Pick<Answer, 'faults' | 'causes' | 'notes'> {
  const concernsGroup = ({ group, topic }: ShownFinding) =>
    group === null ? topic !== id || topics.includes(id) : group === id
  return {
    faults: faults.filter(concernsGroup),
    causes: causes.filter(concernsGroup).map(omitCounts),
    notes: notes.filter(({ group }) => group === id).map(omitCounts),
  }
}

/** How long a group's page waits before it asks again. A remote cluster is asked less often. */
export const choosePauseMs = (answer: Answer | null | undefined, isLocal: boolean): number =>
  !isLocal && answer?.limits.length ? 30_000 : 5000

/** How long it shows an answer, whose figures grow old while the next diagnosis is held up. */
export const chooseLifetimeMs = (answer: Answer | null | undefined, isLocal: boolean): number =>
  choosePauseMs(answer, isLocal) + 10_000
