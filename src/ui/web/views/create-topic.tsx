import { useState } from 'preact/hooks'
import { addressOf } from '../address.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Field } from '../parts/parts.tsx'
import { call } from '../server.ts'
import { cluster } from '../state.ts'

export function CreateTopic({ onClose }: { onClose: () => void }) {
  const brokers = cluster.value!.brokers.length
  const [name, setName] = useState('')
  const [partitions, setPartitions] = useState(3)
  const [replicationFactor, setReplicationFactor] = useState(Math.min(3, brokers))
  return (
    <Dialog
      title="Create a topic"
      action="Create"
      canAct={name !== ''}
      onClose={onClose}
      onAction={async () => {
        await call('createTopic', { name, partitions, replicationFactor })
        return { text: `Created topic ${name}.`, next: addressOf(['topics', name]) }
      }}
    >
      <Field label="Name">
        <input
          value={name}
          onInput={(event) => setName(event.currentTarget.value)}
          spellcheck={false}
          autocomplete="off"
        />
      </Field>
      <div class="fields">
        <Field
          label="Partitions"
          hint="Limits how many members of a group can consume in parallel."
        >
          <input
            type="number"
            required
            min={1}
            max={10000}
            value={partitions}
            onInput={(event) => setPartitions(event.currentTarget.valueAsNumber)}
          />
        </Field>
        <Field label="Replicas" hint="How many brokers store each partition.">
          <input
            type="number"
            required
            min={1}
            max={brokers}
            value={replicationFactor}
            onInput={(event) => setReplicationFactor(event.currentTarget.valueAsNumber)}
          />
        </Field>
      </div>
    </Dialog>
  )
}
