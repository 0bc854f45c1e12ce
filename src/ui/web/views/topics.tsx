import { useSignal } from '@preact/signals'
import { capitalize, countText, plural } from '../../../base/format.ts'
import { describeNone } from '../../../inspect/hidden.ts'
import type { TopicView } from '../../../inspect/types.ts'
import { topicColumns } from '../../../inspect/watch/columns.ts'
import { addressOf, changeQuery, go, query } from '../address.ts'
import { Empty, Example, FilterField, Header, NameLink } from '../parts/parts.tsx'
import { SortedTable } from '../parts/table.tsx'
import { cluster, focus, mayChange, topics } from '../state.ts'
import { CreateTopic } from './create-topic.tsx'

const cells = { TOPIC: ({ name }: TopicView) => <NameLink path="topics" name={name} /> }

export function TopicsPage() {
  const isCreating = useSignal(false)
  const text = (query.value.get('filter') ?? '').toLowerCase()
  const withInternal = query.value.has('internal')
  const known = topics.value.filter(({ isInternal }) => withInternal || !isInternal)
  const found = known.filter(({ name }) => name.toLowerCase().includes(text))
  return (
    <>
      <Header title="Topics">
        {mayChange.value && (
          <button
            type="button"
            class="primary"
            onClick={() => {
              isCreating.value = true
            }}
          >
            Create a topic
          </button>
        )}
      </Header>
      <div class="tools">
        <FilterField label="Filter topics" onInput={(filter) => changeQuery({ filter })} />
        <InternalTopics />
        <span class="quiet" role="status">
          {text !== '' && `${countText(found.length)} of `}
          {plural(known.length, 'topic')}
        </span>
      </div>
      <SortedTable
        label="Topics"
        columns={topicColumns}
        cells={cells}
        rows={found}
        by="TOPIC"
        keyOf={({ name }) => name}
        onShow={(shown) => {
          focus.value = { topics: shown.map(({ name }) => name) }
        }}
        onOpen={({ name }) => go(addressOf(['topics', name]))}
        empty={
          known.length === 0 ? (
            <NoTopic onCreate={() => (isCreating.value = true)} />
          ) : (
            <NoneFits what="topic" text={text} />
          )
        }
      />
      {isCreating.value && (
        <CreateTopic
          onClose={() => {
            isCreating.value = false
          }}
        />
      )}
    </>
  )
}

export function InternalTopics() {
  const isShown = query.value.has('internal')
  return (
    <label>
      <input
        type="checkbox"
        checked={isShown}
        onChange={() => changeQuery({ internal: isShown ? null : '1' })}
      />
      Internal topics
    </label>
  )
}

/** Without `onCreate`, it links to the page of the topics. */
export function NoTopic({ onCreate }: { onCreate?: () => void }) {
  return (
    <Empty title={`${capitalize(describeNone('topics', cluster.value?.mayHide))}.`}>
      {mayChange.value && (
        <p>
          {onCreate ? (
            <button type="button" onClick={onCreate}>
              Create one here.
            </button>
          ) : (
            <a href={addressOf(['topics'])}>Create one here.</a>
          )}
        </p>
      )}
      <Example lead={`${mayChange.value ? 'Or produce' : 'Produce'} a record from a terminal:`}>
        echo hello | jackdaw produce orders --input plain
      </Example>
    </Empty>
  )
}

export function NoneFits({ what, text }: { what: string; text: string }) {
  return (
    <Empty title={`No ${what} matches "${text}".`}>
      <button type="button" onClick={() => changeQuery({ filter: null })}>
        Show all {what}s
      </button>
    </Empty>
  )
}
