/** The buttons that save the listed records with all their bytes. */
import { useSignal } from '@preact/signals'
import { exactText, plural } from '../../../base/format.ts'
import type { MessageRow, RowsInput, Saved, SaveInput } from '../../api.ts'
import { plain } from '../plain.ts'
import type { Search } from '../search.ts'
import { messageOf, stream } from '../server.ts'

const formats = {
  json: {
    type: 'application/x-ndjson',
    ending: 'jsonl',
    help: 'The committed records in offset order, in the format that jackdaw produce reads',
  },
  csv: { type: 'text/csv', ending: 'csv', help: 'For spreadsheets, with the selected columns' },
} as const

export const placeOf = ({ partition, offset, timestamp, rawTimestamp }: MessageRow) => ({
  partition,
  offset: BigInt(offset),
  timestamp: BigInt(rawTimestamp ?? timestamp),
})

/** Null if the file has every listed record. */
function describeLeftOut({ saved, aborted, unstable }: Saved, listed: number): string | null {
  if (saved === listed) return null
  const gone = listed - saved - aborted - unstable
  const reasons = [
    aborted > 0 && `${exactText(aborted)} from an aborted transaction`,
    unstable > 0 && `${exactText(unstable)} from a transaction that may still be open`,
    gone > 0 && `${exactText(gone)} that ${gone === 1 ? 'has' : 'have'} been deleted`,
  ]
  const count = `${saved === 0 ? 'none' : exactText(saved)} of ${plural(listed, 'record')}`
  return `Saved ${count}, and left out ${reasons.filter(Boolean).join(', ')}.`
}

const describeUndecoded = ({ undecoded }: Saved): string | null =>
  undecoded === undefined
    ? null
    : `The file has ${plural(undecoded.count, 'record')} as bytes, without fields, because decoding failed: ${plain(undecoded.reason)}`

function download(name: string, file: Blob): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(file)
  link.download = name
  link.click()
  URL.revokeObjectURL(link.href)
}

export function SaveRecords({ search, asked }: { search: Search; asked: RowsInput }) {
  const isBusy = useSignal(false)
  const problem = useSignal<string | null>(null)
  async function save(format: SaveInput['format']): Promise<void> {
    isBusy.value = true
    problem.value = null
    const { topic, fields, keyFormat, valueFormat } = asked
    const rows = search.rows.peek()
    const records = Array.from({ length: rows.length }, (_, index) => placeOf(rows.at(index)!))
    const { type, ending } = formats[format]
    const lines: string[] = []
    // The counts come last, so an answer that breaks off saves nothing.
    const onValue = (value: string | Saved) => {
      if (typeof value === 'string') return void lines.push(value)
      if (value.saved > 0) download(`${topic}.${ending}`, new Blob(lines, { type }))
      const problems = [describeLeftOut(value, records.length), describeUndecoded(value)]
      problem.value = problems.filter(Boolean).join(' ') || null
    }
    const { topicId } = search
    const input = { topic, topicId, records, format, fields, keyFormat, valueFormat }
    await stream('recordLines', input, { onValue }).catch((cause) => {
      problem.value = messageOf(cause)
    })
    isBusy.value = false
  }
  return (
    <>
      {(['json', 'csv'] as const).map((format) => (
        <button
          key={format}
          type="button"
          disabled={isBusy.value}
          title={formats[format].help}
          onClick={() => void save(format)}
        >
          Save as {format.toUpperCase()}
        </button>
      ))}
      {problem.value !== null && (
        <span class="error" role="alert">
          {problem.value}
        </span>
      )}
    </>
  )
}
