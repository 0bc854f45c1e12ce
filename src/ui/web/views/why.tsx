/** The answer of `jackdaw why` for a topic, a group or the whole cluster. */
import { useEffect } from 'preact/hooks'
import type { Answer } from '../../../inspect/why/cause.ts'
import { path } from '../address.ts'
import { useAnswer } from '../answer.ts'
import { clockTime, sentence } from '../format.ts'
import { Findings } from '../parts/findings.tsx'
import { Header } from '../parts/parts.tsx'
import { plain } from '../plain.ts'
import { focus } from '../state.ts'

export function WhyPage() {
  const [, asked = null] = path.value
  useEffect(() => {
    focus.value = {}
  }, [])
  const { value: answer, error, at, isAsking, askAgain } = useAnswer('why', { asked })
  return (
    <div class="scrolls why">
      <Header title={`Why aren't records arriving${asked === null ? '' : ` in ${plain(asked)}`}?`}>
        <span class="quiet" role="status">
          {isAsking ? 'Checking …' : `As of ${clockTime(at)}`}
        </span>
        <button type="button" disabled={isAsking} onClick={askAgain}>
          Refresh
        </button>
      </Header>
      {error !== null && <p class="error">{error}</p>}
      {answer === undefined && isAsking && (
        <p class="quiet">Measuring a group's consume rate can take a few seconds.</p>
      )}
      {answer !== undefined && <Causes answer={answer} />}
      {answer !== undefined && asked === null && (
        <p class="quiet">For a more detailed diagnosis, click "Diagnose" on a topic or group.</p>
      )}
    </div>
  )
}

function Causes({
  answer: { faults, causes, notes, news, checked, limits, possible },
}: {
  answer: Answer
}) {
  return (
    <>
      {causes.length === 0 && <p class="reasons">{plain(news)}</p>}
      {checked != null && <p class="quiet">{checked}</p>}
      <Findings faults={faults} causes={causes} notes={notes} hasLinks />
      {limits.map((limit) => (
        <p key={limit} class="quiet">
          {limit}
        </p>
      ))}
      {possible.length > 0 && <h2>Causes that a broker can't detect</h2>}
      {possible.map(({ text, command }) => (
        <section key={text} class="possible">
          <p>{sentence(text)}.</p>
          <code class="command">{command}</code>
        </section>
      ))}
    </>
  )
}
