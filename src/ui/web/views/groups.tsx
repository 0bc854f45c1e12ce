import { capitalize, plural } from '../../../base/format.ts'
import { describeNone, explainGroupList } from '../../../inspect/hidden.ts'
import type { GroupView } from '../../../inspect/types.ts'
import { groupColumns } from '../../../inspect/watch/columns.ts'
import { listGroupNotes } from '../../../inspect/watch/problems.ts'
import { addressOf, changeQuery, go, query } from '../address.ts'
import { Empty, Example, FilterField, Header, NameLink, Notes } from '../parts/parts.tsx'
import { SortedTable } from '../parts/table.tsx'
import { cluster, focus, groups } from '../state.ts'
import { NoneFits } from './topics.tsx'

const cells = { GROUP: ({ id }: GroupView) => <NameLink path="groups" name={id} /> }

export function GroupsPage() {
  const text = (query.value.get('filter') ?? '').toLowerCase()
  const found = groups.value.filter(({ id }) => id.toLowerCase().includes(text))
  const doubt = explainGroupList(cluster.value!)
  return (
    <>
      <Header title="Groups" />
      <div class="tools">
        <FilterField label="Filter groups" onInput={(filter) => changeQuery({ filter })} />
        <span class="quiet" role="status">
          {doubt === null
            ? plural(found.length, 'group')
            : found.length > 0 && `At least ${plural(found.length, 'group')}. ${doubt}`}
        </span>
      </div>
      <GroupTable
        groups={found}
        empty={
          text === '' ? (
            <NoGroup title="No consumer groups yet." topic="orders" />
          ) : (
            <NoneFits what="group" text={text} />
          )
        }
      />
    </>
  )
}

export function NoGroup({ title, topic }: { title: string; topic: string }) {
  const doubt = explainGroupList(cluster.value!)
  if (doubt !== null || groups.value.some(({ isUnmeasured }) => isUnmeasured))
    return <p class="quiet">{doubt ?? "Some groups haven't been measured yet."}</p>
  return (
    <Empty
      title={
        cluster.value!.mayHide ? `${capitalize(describeNone('consumer groups', true))}.` : title
      }
    >
      <p>A group appears when a consumer with a group.id connects.</p>
      <Example lead="For example:">{`jackdaw consume ${topic} --group billing`}</Example>
    </Empty>
  )
}

export function GroupTable({
  groups: rows,
  topic,
  empty,
}: {
  groups: readonly GroupView[]
  /** The topic whose view this is. */
  topic?: string
  empty: preact.ComponentChildren
}) {
  return (
    <>
      <Notes notes={listGroupNotes(rows)} />
      <SortedTable
        label="Groups"
        columns={groupColumns}
        cells={cells}
        rows={rows}
        by="LAG"
        keyOf={({ id }) => id}
        onShow={(shown) => {
          focus.value = { topic: topic ?? null, groups: shown.map(({ id }) => id) }
        }}
        onOpen={({ id }) => go(addressOf(['groups', id]))}
        empty={empty}
      />
    </>
  )
}
