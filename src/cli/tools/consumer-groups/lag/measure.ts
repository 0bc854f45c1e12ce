/** Takes the measurements of a lag report, one after the other. */
import type { Patience } from '../../../../inspect/lag/answers.ts'
import { failureOf } from '../../../../inspect/lag/offsets.ts'
import {
  type LagSample,
  LagSampler,
  type SampleOptions,
  toUnmeasured,
} from '../../../../inspect/lag/sampler.ts'
import { type LagReport, LagTracker } from '../../../../inspect/lag/tracker.ts'
import type { KafkaError } from '../../../../protocol/errors.ts'
import type { Run } from '../../../groups/requests.ts'
import { chosenForm, isScreen } from '../../../output/form.ts'
import { toMissing } from '../../../output/gaps.ts'
import { createLister, formatTopicFallback, type LagScope, sampleScope } from './scope.ts'

export type Measurement = {
  readonly report: LagReport
  readonly scope: LagScope
  readonly sample: LagSample
}

export interface Meter {
  readonly sampler: LagSampler
  /** A confirmed measurement stands alone, so it has no rates. */
  readonly measure: (
    options: { mustConfirm: boolean; patience?: Patience } & Pick<SampleOptions, 'previous'>,
  ) => Promise<Measurement>
}

/** Selects the groups each time, because they can appear while the command waits. */
export function createMeter(request: Run): Meter {
  const { admin, machine } = request
  const readsGaps = isForScreen(request)
  let current: Patience = 'all'
  const findPatience = () => current
  const sampler = new LagSampler(admin, { readsRetention: true, readsGaps, findPatience })
  let tracker = new LagTracker()
  let hasReportedTopic = false
  const list = createLister(request, sampler.answers)
  const measure: Meter['measure'] = async ({ mustConfirm, patience = 'all', previous }) => {
    current = patience
    const take: LagSampler['sample'] = (ids, options) =>
      sampler.sample(ids, { ...options, previous })
    const { scope, sample } = await sampleScope(request, { sample: take }, () =>
      list({ mustConfirm, patience }),
    )
    const { groupIds, isTopicName, topics } = scope
    const isFallback = isTopicName && topics.length > 0 && (groupIds.length > 0 || scope.isDenied)
    if (isFallback && !hasReportedTopic) {
      hasReportedTopic = true
      machine.stderr.write(`${formatTopicFallback(scope)}\n`)
    }
    // If no group could be read, only metrics have something to say: they count those groups.
    const { error = null } = sample.groups[0] ?? {}
    if (error !== null && sample.groups.every((group) => group.error !== null)) {
      const isCounted = request.options.text('output') === 'prometheus' && error.fate !== 'final'
      if (!isCounted || !admin.cluster.cache.brokers.size) throw failureOf(admin, error, 'groups')
    }
    // The user may be waiting for a group that is named after its topic.
    const isAwaited = isTopicName && groupIds.length === 0
    if (mustConfirm) tracker = new LagTracker()
    const taken = isAwaited ? await take(topics) : sample
    const isMarked = readsGaps && !request.options.has('watch')
    return { scope, sample: taken, report: tracker.add(isMarked ? omitGaps(taken) : taken) }
  }
  return { sampler, measure }
}

/** A gate counts offsets, and decides at a terminal as it does in a pipe. */
const omitGaps = ({ at, groups }: LagSample): LagSample => ({
  at,
  groups: groups.map((group) => ({
    ...group,
    rows: group.rows.map((row) => ({ ...row, topicGaps: undefined })),
  })),
})

export const isForScreen = ({ options, machine }: Run): boolean =>
  options.text('output') !== 'prometheus' && isScreen(chosenForm(options, machine), machine)

/** The same groups, with an unknown lag. */
export function withoutFigures(
  { scope, sample: { groups } }: Measurement,
  reason: KafkaError,
  at: number,
): Measurement {
  const sample = { at, groups: groups.map((group) => toUnmeasured(group, reason)) }
  const unlisted =
    groups.length === 0 ? [toMissing({ part: 'some groups' }, reason)] : scope.unlisted
  return { scope: { ...scope, unlisted }, sample, report: new LagTracker().add(sample) }
}
