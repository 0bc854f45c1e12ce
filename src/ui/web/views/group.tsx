/** A group: why it lags, who reads what, and what happened to it. */
import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { exactText } from '../../../base/format.ts'
import type { Timeline } from '../../../inspect/groups/timeline.ts'
import { explainGroupList, explainNoPartitions } from '../../../inspect/hidden.ts'
import type { GroupDetail, GroupPartitionView, GroupView } from '../../../inspect/types.ts'
import {
  formatGroupLag,
  groupPartitionColumns,
  groupSummaryColumns,
  memberColumns,
  sharePartitionColumns,
} from '../../../inspect/watch/columns.ts'
import { listNotesOfGroup, oldGroup } from '../../../inspect/watch/problems.ts'
import {
  chooseLifetimeMs,
  choosePauseMs,
  selectForGroup,
} from '../../../inspect/why/finding-lines.ts'
import { whyLag } from '../../../inspect/why/why-lag.ts'
import { addressOf, go, path } from '../address.ts'
import { useRepeatedAnswer } from '../answer.ts'
import { clockTime, day } from '../format.ts'
import { Findings } from '../parts/findings.tsx'
import { Empty, Facts, Header, NameLink, Notes } from '../parts/parts.tsx'
import { SortedTable, Table } from '../parts/table.tsx'
import { plain } from '../plain.ts'
import { cluster, focus, groupDetail, groups, mayChange } from '../state.ts'
import { DeliveryTables } from './deliveries.tsx'
import { GroupLanes } from './lanes.tsx'
import { DeleteGroup } from './removal.tsx'
import { ResetOffsets } from './reset.tsx'
import { ShowSettings } from './settings.tsx'

const cells = {
  TOPIC: ({ topic }: GroupPartitionView) => <NameLink path="topics" name={topic} />,
}

export function GroupPage() {
  const [, id = ''] = path.value
  const isResetting = useSignal(false)
  const isDeleting = useSignal(false)
  useEffect(() => {
    focus.value = { group: id }
  }, [id])
  const group = groups.value.find((each) => each.id === id)
  const parent = { name: 'Groups', path: 'groups' }
  if (group === undefined) {
    return (
      <>
        <Header title={plain(id)} parent={parent} />
        <Empty title={explainGroupList(cluster.value!) ?? 'Group not found.'}>
          <a href={addressOf(['groups'])}>Show all groups</a>
        </Empty>
      </>
    )
  }
  const detail = groupDetail.value?.id === id ? groupDetail.value : null
  const { type, state, members, trend, lags } = group
  const { at, stepMs } = cluster.value!
  const current = {
    value: group.lag === null || group.isLagLowerBound ? null : Number(group.lag),
    text: formatGroupLag(group, exactText),
    isBound: Boolean(group.isLagLowerBound || group.isLagUpperBound),
  }
  const old = detail === null ? null : oldGroup(cluster.value!, detail)
  return (
    <div class="scrolls">
      <Header title={plain(id)} parent={parent}>
        <a href={addressOf(['why', id])}>Diagnose</a>
        <ShowSettings of={{ group: id }} title={plain(id)} />
        {mayChange.value && (
          <>
            <button
              type="button"
              onClick={() => {
                isDeleting.value = true
              }}
            >
              Delete …
            </button>
            <button
              type="button"
              onClick={() => {
                isResetting.value = true
              }}
            >
              Reset offsets …
            </button>
          </>
        )}
      </Header>
      <Facts
        facts={[
          ['Lag', formatGroupLag(group, exactText)],
          ['Behind', groupSummaryColumns.behind.text(group)],
          ['Trend', trend ?? '-'],
          ['Members', groupSummaryColumns.members.text(group)],
          ['Type', type || '-'],
          ['State', state],
          ['Assignor', detail?.assignor || '-'],
          ['Coordinator', detail?.coordinator == null ? '-' : `broker ${detail.coordinator}`],
        ]}
      />
      {old !== null && <p class="problems">{old}</p>}
      <Notes notes={listNotesOfGroup(group)} />
      <Reasons key={`why ${id}`} group={group} detail={detail} />
      <GroupLanes
        key={`lanes ${id}`}
        group={id}
        lag={{ label: 'Lag in records', at, stepMs, values: lags, format: exactText, current }}
      />
      {detail?.deliveries !== undefined && (
        <DeliveryTables group={id} deliveries={detail.deliveries} />
      )}
      <h2>Partitions</h2>
      <SortedTable
        label={`Partitions consumed by ${plain(id)}`}
        columns={type === 'share' ? sharePartitionColumns : groupPartitionColumns}
        cells={cells}
        rows={detail?.partitions ?? []}
        by="LAG"
        keyOf={({ topic, partition }) => `${topic} ${partition}`}
        onOpen={({ topic, partition, committed }) =>
          go(
            addressOf(['topics', topic], {
              partition: String(partition),
              from: `offset:${committed ?? 0}`,
            }),
          )
        }
        rowsMax={12}
        empty={
          <p class="quiet">{explainNoPartitions(group) ?? 'The group has no committed offsets.'}</p>
        }
      />
      <h2>Members</h2>
      <Table
        label={`Members of ${plain(id)}`}
        columns={memberColumns}
        rows={detail?.members ?? []}
        keyOf={(member) => member.id}
        rowsMax={8}
        empty={
          <p class="quiet">
            {group.isUnmeasured || detail === null
              ? "Its members aren't known yet."
              : 'The group has no active members. Its offsets are retained.'}
          </p>
        }
      />
      <Rebalances key={id} group={id} state={state} members={members} />
      {isDeleting.value && (
        <DeleteGroup
          group={group}
          onClose={() => {
            isDeleting.value = false
          }}
        />
      )}
      {isResetting.value && (
        <ResetOffsets
          group={group}
          onClose={() => {
            isResetting.value = false
          }}
        />
      )}
    </div>
  )
}

/** The findings of `jackdaw why`, or a description of the lag if there are none. */
function Reasons({ group, detail }: { group: GroupView; detail: GroupDetail | null }) {
  const { isLocal } = cluster.value!
  const { value, at } = useRepeatedAnswer('why', { asked: group.id }, (answer) =>
    choosePauseMs(answer, isLocal),
  )
  const isCurrent = value !== undefined && Date.now() - at < chooseLifetimeMs(value, isLocal)
  const { faults = [], causes = [], notes = [] } = isCurrent ? selectForGroup(value, group) : {}
  if (faults.length + causes.length + notes.length > 0)
    return <Findings faults={faults} causes={causes} notes={notes} />
  if (detail === null) return null
  return (
    <section class="reasons" aria-label="Why the group is lagging">
      {whyLag(group, detail).map((reason) => (
        <p key={reason}>{plain(reason)}</p>
      ))}
    </section>
  )
}

/** A member may leave and rejoin between two measurements, so a change of state isn't enough. */
const timelineMs = 5000

function Rebalances({ group, state, members }: { group: string; state: string; members: number }) {
  const { value, error, askAgain } = useRepeatedAnswer('timeline', { group }, () => timelineMs)
  // The cleanup runs at each change, but not at the start, when the first call is under way.
  useEffect(() => askAgain, [state, members])
  // A reload that fails leaves the last events in place.
  const timeline = useRef<Timeline | null>(null)
  timeline.current = value ?? timeline.current
  const { events = [], missing = null } = timeline.current ?? {}
  return (
    <section class="timeline">
      <h2>Rebalances</h2>
      {error !== null && <p class="error">{error}</p>}
      {missing !== null && <p class="quiet">{plain(missing)}</p>}
      {timeline.current !== null && events.length === 0 && missing === null && (
        <p class="quiet">No recent events.</p>
      )}
      <ol aria-label="Rebalances" tabIndex={events.length === 0 ? -1 : 0}>
        {events.map(({ at, kind, text, moved }, index) => (
          <li key={events.length - index} class={kind}>
            <time title={day(at)}>{clockTime(at, { withMs: true })}</time> {plain(text)}
            {moved.map((line) => (
              <p key={line} class="quiet">
                {plain(line)}
              </p>
            ))}
          </li>
        ))}
      </ol>
    </section>
  )
}
