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

/** What a group's page shows of `jackdaw why GROUP`: every cause, and the notes on the group. */
export const selectForGroup = ({
  faults,
  causes,
  notes,
}: Answer): Pick<Answer, 'faults' | 'causes' | 'notes'> => ({
  faults,
  causes: causes.map(omitCounts),
  notes: notes.filter(({ group }) => group !== null).map(omitCounts),
})

/** How long a group's page waits before it asks again. A remote cluster is asked less often. */
export const choosePauseMs = (answer: Answer | null | undefined): number =>
  answer?.limits.length ? 30_000 : 5000
