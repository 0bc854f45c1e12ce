/** The fields above the records: where to begin, and what to find. */

import type { JSX } from 'preact'
import { formatNames } from '../../../base/format-names.ts'
import { changeQuery, query } from '../address.ts'
import { clockTime, day } from '../format.ts'
import { type Start, startOf, starts } from '../message-query.ts'
import { FilterField } from '../parts/parts.tsx'

const titles: { readonly [start in Start]: string } = {
  newest: 'Newest',
  oldest: 'Oldest',
  live: 'Live',
  time: 'Time',
  offset: 'Offset',
}

const hourMs = 3_600_000

/** What the address says after a click on a start. */
function fromText(start: Start): string | null {
  const hourAgo = Date.now() - hourMs
  if (start === 'time') return `time:${day(hourAgo)}T${clockTime(hourAgo)}`
  if (start === 'offset') return 'offset:0'
  return start === 'newest' ? null : start
}

type Changed = JSX.TargetedEvent<HTMLInputElement | HTMLSelectElement>

export function MessageTools({ partitions }: { partitions: number }) {
  const values = query.value
  const { start, value } = startOf(values)
  const change = (name: string) => (event: Changed) =>
    changeQuery({ [name]: event.currentTarget.value })
  return (
    <div class="tools">
      <fieldset class="segments">
        <legend>Start from</legend>
        {starts.map((each) => (
          <label key={each}>
            <input
              type="radio"
              name="start"
              checked={start === each}
              onChange={() => changeQuery({ from: fromText(each) })}
            />
            <span>{titles[each]}</span>
          </label>
        ))}
      </fieldset>
      {start === 'time' && (
        <>
          <input
            type="datetime-local"
            step="1"
            aria-label="Start time"
            value={value}
            onChange={(event) => changeQuery({ from: `time:${event.currentTarget.value}` })}
          />
          <label>
            until{' '}
            <input
              type="datetime-local"
              step="1"
              value={values.get('until') ?? ''}
              onChange={change('until')}
            />
          </label>
        </>
      )}
      {start === 'offset' && (
        <input
          type="number"
          min={0}
          class="short"
          aria-label="Start offset"
          value={value}
          onInput={(event) => changeQuery({ from: `offset:${event.currentTarget.value}` })}
        />
      )}
      <FilterField label="Search records" onInput={(filter) => changeQuery({ filter })} />
      <input
        type="search"
        class="short"
        placeholder="Exact key"
        aria-label="Exact key"
        spellcheck={false}
        value={values.get('key') ?? ''}
        onInput={change('key')}
      />
      <input
        type="search"
        class="condition"
        placeholder="Filter, e.g. $.amount>100"
        aria-label="Filter expression"
        title="$.user.name=Ann   $.amount>=100   $.error   header.trace=abc   value~^ERROR"
        spellcheck={false}
        value={values.get('where') ?? ''}
        onInput={change('where')}
      />
      <select
        aria-label="Partition"
        value={values.get('partition') ?? ''}
        onChange={change('partition')}
      >
        <option value="">All partitions</option>
        {Array.from({ length: partitions }, (_, partition) => (
          <option key={partition} value={String(partition)}>
            Partition {partition}
          </option>
        ))}
      </select>
      <span class="formats">
        {(['Key', 'Value'] as const).map((side) => {
          const parameter = `${side.toLowerCase()}Format`
          return (
            <select
              key={side}
              aria-label={`${side} format`}
              value={values.get(parameter) ?? ''}
              onChange={change(parameter)}
            >
              <option value="">{side}: auto</option>
              {formatNames.map((name) => (
                <option key={name} value={name}>
                  {side}: {name}
                </option>
              ))}
            </select>
          )
        })}
      </span>
    </div>
  )
}
