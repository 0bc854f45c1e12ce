/** The versions of a schema, and what has changed between two of them. */
import { useEffect } from 'preact/hooks'
import type { Comparison, ReaderVerdict, SchemaView, SubjectView } from '../../api.ts'
import { addressOf, changeQuery, query } from '../address.ts'
import { usePreview } from '../answer.ts'
import { sentence } from '../format.ts'
import { plain, plainLines } from '../plain.ts'
import { Json } from './record.tsx'

/** `at` is the time of the page's last refresh, with which a failed read is repeated. */
export function Versions({ known, at }: { known: SubjectView; at: number }) {
  const { subject, versions } = known
  const newestFirst = versions.toReversed()
  const version = Number(query.value.get('version') ?? newestFirst[0])
  const chosen = Number(query.value.get('other'))
  const other = chosen === version ? null : chosen || null
  const input = { subject, version, ...(other !== null && { other }) }
  const { value: schema, error, askAgain } = usePreview('schema', input)
  useEffect(() => {
    if (error !== null) askAgain()
  }, [at])
  const choose = (name: string) => (event: preact.TargetedEvent<HTMLSelectElement>) =>
    changeQuery({ [name]: event.currentTarget.value })
  return (
    <div class="scrolls schema">
      <div class="tools">
        <select aria-label="Version" value={version} onChange={choose('version')}>
          {newestFirst.map((each) => (
            <option key={each} value={each}>
              Version {each}
              {each === newestFirst[0] && ' (latest)'}
            </option>
          ))}
        </select>
        {versions.length > 1 && (
          <select aria-label="Compare with" value={other ?? ''} onChange={choose('other')}>
            <option value="">Compare with …</option>
            {newestFirst
              .filter((each) => each !== version)
              .map((each) => (
                <option key={each} value={each}>
                  compared with version {each}
                </option>
              ))}
          </select>
        )}
        {schema !== null && <span class="quiet">id {schema.id}</span>}
      </div>
      {error !== null && <p class="error">{error}</p>}
      {schema !== null && <Content schema={schema} />}
    </div>
  )
}

function Content({ schema: { type, text, references, comparison } }: { schema: SchemaView }) {
  return (
    <>
      {references.length > 0 && (
        <p>
          References:{' '}
          {references.map(({ name, subject, version }) => (
            <a key={name} href={addressOf(['schemas', subject], { version: String(version) })}>
              <bdi>{plain(name)}</bdi>{' '}
            </a>
          ))}
        </p>
      )}
      {comparison === null ? (
        <pre>{type === 'PROTOBUF' ? plainLines(text) : <Json text={text} />}</pre>
      ) : (
        <Compared comparison={comparison} />
      )}
    </>
  )
}

function Compared({ comparison: { changes, verdicts } }: { comparison: Comparison }) {
  return (
    <>
      <Verdicts verdicts={verdicts} />
      <Changes lines={changes} />
    </>
  )
}

export const Verdicts = ({ verdicts }: { verdicts: readonly ReaderVerdict[] }) => (
  <ul class="verdicts">
    {verdicts.map(({ text, faults, isUnknown }) => (
      <li key={text} class={isUnknown ? 'unknown' : faults.length === 0 ? 'good' : 'bad'}>
        {plain(sentence(text))}.
        {faults.map((fault) => (
          <p key={fault}>{plain(fault)}</p>
        ))}
      </li>
    ))}
  </ul>
)

export function Changes({ lines }: { lines: readonly string[] }) {
  if (lines.length === 0) return <p class="quiet">The schemas are identical.</p>
  return (
    <pre>
      {lines.map((line, index) => {
        const Line = line.startsWith('+') ? 'ins' : line.startsWith('-') ? 'del' : 'span'
        return <Line key={index}>{`${plainLines(line)}\n`}</Line>
      })}
    </pre>
  )
}
