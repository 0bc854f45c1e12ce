import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { bytesText, formatRecordsMax, rateText } from '../../../base/format.ts'
import { formatCell } from '../../../inspect/lag/figure.ts'
import type { TopicView } from '../../../inspect/types.ts'
import { formatRate, partitionColumns } from '../../../inspect/watch/columns.ts'
import { addressOf, go, path, query } from '../address.ts'
import { later } from '../parts/later.tsx'
import { Empty, Header, Tabs } from '../parts/parts.tsx'
import { Plot } from '../parts/plot.tsx'
import { SortedTable } from '../parts/table.tsx'
import { plain } from '../plain.ts'
import { cluster, focus, mayChange, topicDetail, topicGroups, topics } from '../state.ts'
import { GroupTable, NoGroup } from './groups.tsx'
import { Messages } from './messages.tsx'
import { Produce } from './produce.tsx'
import { AddPartitions, DeleteFromTopic } from './removal.tsx'
import { Settings } from './settings.tsx'

const TopicSchemas = later(async () => (await import('./schemas.tsx')).TopicSchemas)

const tabs = [
  ['messages', 'Records'],
  ['partitions', 'Partitions'],
  ['settings', 'Configuration'],
  ['groups', 'Groups'],
  ['schemas', 'Schemas'],
] as const

export function TopicPage() {
  const [, name = '', tab = 'messages'] = path.value
  const isProducing = useSignal(false)
  /** The ID of the topic whose Delete dialog is open. A namesake doesn't inherit the dialog. */
  const deletingId = useSignal<string | null>(null)
  /** Another number reads the records again. */
  const round = useSignal(0)
  useEffect(() => {
    focus.value = { topic: name, ...(tab === 'groups' && { groups: [] }) }
  }, [name, tab])
  const listed = topics.value.find((each) => each.name === name)
  // A live search outlasts its topic, so that it misses no record of the next one.
  const lastListed = useRef(listed)
  const isLive = tab === 'messages' && query.value.get('from') === 'live'
  const topic =
    listed ?? (isLive && lastListed.current?.name === name ? lastListed.current : undefined)
  lastListed.current = topic
  const parent = { name: 'Topics', path: 'topics' }
  if (topic === undefined) {
    return (
      <>
        <Header title={plain(name)} parent={parent} />
        <Empty title="Topic not found.">
          <a href={addressOf(['topics'])}>Show all topics</a>
        </Empty>
      </>
    )
  }
  const { records, bytes } = topic
  return (
    <>
      <Header title={name} parent={parent}>
        <span class="quiet" hidden={listed === undefined}>
          {records === null ? '? records' : formatRecordsMax(records)} ·{' '}
          <span title="Size on disk, including all replicas">
            {formatCell(bytes, false, bytesText)} on disk
          </span>{' '}
          · {formatRate(topic)}
        </span>
        <a href={addressOf(['why', name])}>Diagnose</a>
        {mayChange.value && listed?.isInternal === false && (
          <button
            type="button"
            onClick={() => {
              deletingId.value = topic.topicId
            }}
          >
            Delete …
          </button>
        )}
        {mayChange.value && (
          <button
            type="button"
            class="primary"
            onClick={() => {
              isProducing.value = true
            }}
          >
            Produce
          </button>
        )}
      </Header>
      <Tabs tabs={tabs} />
      {tab === 'messages' && (
        <Messages key={round.value} topic={name} partitions={topic.partitions} />
      )}
      {tab === 'partitions' && <Partitions key={topic.topicId} topic={topic} />}
      {tab === 'settings' && (
        <Settings key={topic.topicId} of={{ topic: name }} topicId={topic.topicId} />
      )}
      {tab === 'groups' && topicGroups.value?.topic === name && (
        <GroupTable
          topic={name}
          groups={topicGroups.value.groups}
          empty={<NoGroup title="No groups consume this topic." topic={name} />}
        />
      )}
      {tab === 'schemas' && <TopicSchemas topic={name} />}
      {deletingId.value === listed?.topicId && (
        <DeleteFromTopic
          topic={topic}
          onClose={() => {
            deletingId.value = null
          }}
          onDeleted={() => {
            round.value++
          }}
        />
      )}
      {isProducing.value && (
        <Produce
          topic={name}
          onClose={() => {
            isProducing.value = false
          }}
          onProduced={() => {
            // A live list gets the record by itself.
            if (query.value.get('from') !== 'live') round.value++
          }}
        />
      )}
    </>
  )
}

function Partitions({ topic }: { topic: TopicView }) {
  const { name, rates, isInternal } = topic
  const isAdding = useSignal(false)
  const { at, stepMs } = cluster.value!
  const detail = topicDetail.value
  return (
    <>
      <Plot
        label="Records produced"
        at={at}
        stepMs={stepMs}
        values={rates}
        format={rateText}
        height={120}
      />
      {mayChange.value && !isInternal && (
        <div class="tools">
          <button
            type="button"
            onClick={() => {
              isAdding.value = true
            }}
          >
            Add partitions …
          </button>
        </div>
      )}
      {isAdding.value && (
        <AddPartitions
          topic={topic}
          onClose={() => {
            isAdding.value = false
          }}
        />
      )}
      <SortedTable
        label={`Partitions of ${name}`}
        columns={partitionColumns}
        rows={detail?.name === name ? detail.partitions : []}
        by="PARTITION"
        keyOf={({ partition }) => String(partition)}
        onOpen={({ partition }) =>
          go(addressOf(['topics', name], { partition: String(partition) }))
        }
      />
    </>
  )
}
