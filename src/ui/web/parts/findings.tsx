/** The faults, causes and notes of `jackdaw why`. */
import type { Answer } from '../../../inspect/why/cause.ts'
import { addressOf } from '../address.ts'
import { plain } from '../plain.ts'
import { hasGroupPage } from '../state.ts'

type FindingsOptions = Pick<Answer, 'faults' | 'causes' | 'notes'> & { readonly hasLinks?: boolean }

export function Findings({ faults, causes, notes, hasLinks = false }: FindingsOptions) {
  return (
    <>
      {faults.map(({ text, evidence, command }, index) => (
        <section key={index} class="finding problems" aria-label={`Fault ${index + 1}`}>
          <strong>{plain(text)}</strong>
          {evidence.map((line) => (
            <p key={line}>{line}</p>
          ))}
          <code class="command">{command}</code>
        </section>
      ))}
      {[...causes, ...notes].map(({ text, evidence, candidates, command, topic, group }, index) => {
        const isNote = index >= causes.length
        const link =
          group !== null && hasGroupPage(group) ? (
            <a href={addressOf(['groups', group])}>Show the group</a>
          ) : (
            topic !== null && <a href={addressOf(['topics', topic])}>Show the topic</a>
          )
        return (
          <section
            key={index}
            class={`finding ${isNote ? 'reasons' : 'problems'}`}
            aria-label={isNote ? `Note ${index - causes.length + 1}` : `Cause ${index + 1}`}
          >
            <strong>{plain(text)}</strong>
            {evidence.map((line) => (
              <p key={line}>{plain(line)}</p>
            ))}
            {candidates.length > 0 && <p>Possible reasons:</p>}
            {candidates.length > 0 && (
              <ul>
                {candidates.map((candidate) => (
                  <li key={candidate.text}>
                    {plain(candidate.text)} <span class="quiet">{plain(candidate.check)}</span>
                  </li>
                ))}
              </ul>
            )}
            <code class="command">{command}</code>
            {hasLinks && link}
          </section>
        )
      })}
    </>
  )
}
