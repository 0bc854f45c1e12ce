/** The cluster as a drawing: the brokers, and the partitions that each of them leads or follows. */
import { useSignal } from '@preact/signals'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { bytesText, capitalize, countText, plural, rateText } from '../../../base/format.ts'
import { groupBy } from '../../../base/group-by.ts'
import { type FindingView, judge } from '../../../inspect/findings/finding.ts'
import { listCopying, listOutOfSync } from '../../../inspect/findings/partitions.ts'
import { describeNone, explainGroupList } from '../../../inspect/hidden.ts'
import { formatCell } from '../../../inspect/lag/figure.ts'
import type { BrokerView } from '../../../inspect/types.ts'
import { formatGroupBehind, formatGroupLag, formatRate } from '../../../inspect/watch/columns.ts'
import type { Place } from '../../api.ts'
import { useAction } from '../actions.ts'
import { addressOf, changeQuery, query } from '../address.ts'
import { clockTime, sentence } from '../format.ts'
import { Dialog } from '../parts/dialog.tsx'
import { Facts, Header } from '../parts/parts.tsx'
import { Plot } from '../parts/plot.tsx'
import { plain } from '../plain.ts'
import { call } from '../server.ts'
import { cluster, focus, groups, mayChange, places, topics, written } from '../state.ts'
import { ShowSettings } from './settings.tsx'
import { InternalTopics, NoTopic } from './topics.tsx'

/** With more partitions, each of them is a small square without its name. */
const namedMax = 60
/** With more replicas, the brokers list them only on request. */
const listedReplicasMax = 40

export function ClusterPage() {
  const { brokers, findings, isSilent, events, at, stepMs, controllerId } = cluster.value!
  const noted = groups.value.filter(({ notes }) => notes?.length).length
  const noController = cluster.value!.isControllerUnknown ? 'unknown' : 'none'
  const running = brokers.filter(({ state }) => state === 'running').length
  const withInternal = query.value.has('internal')
  const own = topics.value.filter(({ isInternal }) => withInternal || !isInternal)
  const names = new Set(own.map(({ name }) => name))
  const shown = places.value?.filter(({ topic }) => names.has(topic)) ?? null
  const replicaCount = shown?.reduce((sum, { replicas }) => sum + replicas.length, 0) ?? 0
  const isCrowded = replicaCount > listedReplicasMax
  const isListed = !isCrowded || query.value.has('partitions')
  const partitions = own.reduce((sum, topic) => sum + topic.partitions, 0)
  const perSecond = own.reduce((sum, topic) => sum + (topic.recordsPerSecond ?? 0), 0)
  const isRateLowerBound = own.some((topic) => topic.isRateLowerBound)
  const rate = formatRate({ recordsPerSecond: perSecond, isRateLowerBound })
  const bootstrap = brokers
    .filter(({ port }) => port > 0)
    .map(({ host, port }) => plain(`${host}:${port}`))
    .join(',')
  return (
    <div class="scrolls">
      <Header title="Cluster">
        {isCrowded && (
          <label>
            <input
              type="checkbox"
              checked={isListed}
              onChange={() => changeQuery({ partitions: isListed ? null : '1' })}
            />
            Show partitions
          </label>
        )}
        <InternalTopics />
      </Header>
      <Facts
        facts={[
          [
            'Brokers',
            running === brokers.length ? countText(running) : `${running} of ${brokers.length}`,
          ],
          ['Controller', controllerId === null ? noController : `broker ${controllerId}`],
          ['Topics', countText(own.length)],
          ['Partitions', countText(partitions)],
          ['Produce rate', rate],
          ...(bootstrap === ''
            ? []
            : [['Bootstrap servers', <Copied text={bootstrap} />] as const]),
        ]}
      />
      {!isSilent && <ClusterFindings findings={findings} />}
      {own.length === 0 && <NoTopic />}
      <div class="columns">
        <section>
          <h2>Groups with the most lag</h2>
          <Lagging />
          {noted > 0 && (
            <p class="quiet">
              The lag of <a href={addressOf(['groups'])}>{plural(noted, 'group')}</a> is incomplete,
              or leaves out skipped records.
            </p>
          )}
        </section>
        <section class="happened">
          <h2>Events</h2>
          {events.length === 0 ? (
            <p class="quiet">
              No events yet.
              {mayChange.value &&
                brokers.length > 1 &&
                judge(findings).isAllClear &&
                ' Kill a broker to watch the failover.'}
            </p>
          ) : (
            // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
            <div role="log" aria-label="Events" tabIndex={0}>
              <ol>
                {events.map(({ at: time, text }, index) => (
                  <li key={events.length - index}>
                    <time>{clockTime(time)}</time> {plain(sentence(text))}
                  </li>
                ))}
              </ol>
            </div>
          )}
        </section>
      </div>
      <Drawing brokers={brokers} places={shown} isListed={isListed} />
      <Plot
        label="Records produced"
        at={at}
        stepMs={stepMs}
        values={written.value}
        current={{
          value: isRateLowerBound ? null : perSecond,
          text: rate,
          isBound: isRateLowerBound,
        }}
        format={rateText}
      />
    </div>
  )
}

function ClusterFindings({ findings }: { findings: readonly FindingView[] }) {
  const { problems, faults, notes } = judge(findings)
  const shown = [...problems, ...faults]
  const isUrgent = ({ severity }: FindingView) => severity === 'outage'
  // A broker's box has buttons to bring it back, and the banner has the commands for a majority.
  const listCommands = ({ kind, commands }: FindingView) =>
    kind === 'absent-broker' || kind === 'no-majority' ? [] : commands
  return (
    <>
      {shown.length > 0 && (
        <ul class={shown.some(isUrgent) ? 'problems urgent' : 'problems'} aria-label="Problems">
          {shown.map((finding) => (
            <li key={finding.text} class={isUrgent(finding) ? 'outage' : undefined}>
              {plain(sentence(finding.text))}
              {listCommands(finding).map((command) => (
                <span key={command}>
                  . Run <code>{command}</code>.
                </span>
              ))}
            </li>
          ))}
        </ul>
      )}
      {notes.map(({ text }) => (
        <p key={text} class="quiet">
          {plain(sentence(text))}.
        </p>
      ))}
    </>
  )
}

/** A click selects the whole text, also where the browser does not let the page copy it. */
const Copied = ({ text }: { text: string }) => (
  <span class="copied">
    <code>{text}</code>
    {isSecureContext && (
      <button type="button" onClick={() => void navigator.clipboard.writeText(text)}>
        Copy
      </button>
    )}
  </span>
)

const laggingMax = 6

function Lagging() {
  const lagging = groups.value
    .filter(({ lag, hasDeleted }) => hasDeleted || (lag !== null && lag > 0n))
    .sort((a, b) => (a.lag! > b.lag! ? -1 : 1))
    .slice(0, laggingMax)
  const ids = lagging.map(({ id }) => id)
  useEffect(() => {
    focus.value = { groups: ids }
  }, [ids.join('\n')])
  if (lagging.length === 0) {
    const doubt = explainGroupList(cluster.value!)
    if (doubt !== null) return <p class="quiet">{doubt}</p>
    return (
      <p class="quiet">
        {groups.value.length === 0
          ? `${capitalize(describeNone('consumer groups', cluster.value!.mayHide))}.`
          : groups.value.some(({ lag }) => lag === null)
            ? 'No group is known to lag.'
            : 'All groups are caught up.'}
      </p>
    )
  }
  return (
    <table class="lagging" aria-label="Groups with the most lag">
      <thead>
        <tr>
          <th scope="col">Group</th>
          <th scope="col">Behind</th>
          <th scope="col">Lag</th>
        </tr>
      </thead>
      <tbody>
        {lagging.map((group) => (
          <tr key={group.id}>
            <td>
              <a href={addressOf(['groups', group.id])}>
                <bdi>{plain(group.id)}</bdi>
              </a>
            </td>
            <td class="quiet">
              {group.hasDeleted ? 'lost unread records' : formatGroupBehind(group)}
            </td>
            <td>{formatGroupLag(group)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function Drawing({
  brokers,
  places,
  isListed,
}: {
  brokers: readonly BrokerView[]
  isListed: boolean
  places: readonly Place[] | null
}) {
  const box = useRef<HTMLDivElement>(null)
  useMoves(box, places)
  const most = Math.max(1, ...brokers.map(({ leads }) => leads))
  const leaderless = (places ?? []).filter(({ leader }) => leader === null)
  return (
    <div ref={box}>
      <div class="brokers">
        {brokers.map((broker) => (
          <Broker key={broker.id} broker={broker} places={places} most={most} isListed={isListed} />
        ))}
      </div>
      {leaderless.length > 0 && (
        <section class="leaderless">
          <h3>Offline partitions (no leader)</h3>
          <OfflineTopics list={leaderless} />
        </section>
      )}
    </div>
  )
}

function OfflineTopics({ list }: { list: readonly Place[] }) {
  const byTopic = [...groupBy(list, ({ topic }) => topic)]
  return (
    <ul>
      {byTopic.map(([topic, places]) => (
        <li key={topic}>
          <a href={addressOf(['topics', topic, 'partitions'])}>
            <bdi>{plain(topic)}</bdi>
          </a>{' '}
          <span class="quiet">{plural(places.length, 'partition')}</span>
        </li>
      ))}
    </ul>
  )
}

const stateTitles = {
  running: 'running',
  paused: 'paused',
  stopped: 'stopped',
  unreachable: 'unreachable',
}

function Broker({
  broker,
  places,
  most,
  isListed,
}: {
  broker: BrokerView
  isListed: boolean
  places: readonly Place[] | null
  most: number
}) {
  const { id, host, port, rack, state, isController, leads, replicas } = broker
  const led = places?.filter(({ leader }) => leader === id) ?? []
  const copied = places?.filter((each) => each.leader !== id && each.replicas.includes(id)) ?? []
  const behind =
    places === null
      ? broker.behind
      : copied.filter((place) => listOutOfSync(place).includes(id)).length
  const isNamed = (places?.length ?? 0) <= namedMax
  return (
    <section class={`broker ${state}`} aria-label={`Broker ${id}, ${stateTitles[state]}`}>
      <header>
        <h2>Broker {id}</h2>
        <span class="state">{stateTitles[state]}</span>
        {isController && <span class="quiet">controller</span>}
        {state === 'running' && <ShowSettings of={{ broker: id }} title={`broker ${id}`} />}
      </header>
      <p class="quiet">
        {port > 0 && <bdi>{plain(`${host}:${port}`)} · </bdi>}
        {rack !== null && `rack ${plain(rack)} · `}
        {formatCell(broker.bytes, false, bytesText)}
      </p>
      {places === null ? (
        <div class="share">
          <span style={{ width: `${(leads / most) * 100}%` }} />
        </div>
      ) : null}
      <h3>
        Leads <b>{places === null ? countText(leads) : countText(led.length)}</b>
      </h3>
      {places !== null && isListed && <Partitions list={led} isNamed={isNamed} />}
      <h3>
        Follows <b>{places === null ? countText(replicas - leads) : countText(copied.length)}</b>
        {behind > 0 && <span class="warning"> ({countText(behind)} out of sync)</span>}
      </h3>
      {places !== null && isListed && <Partitions list={copied} isNamed={isNamed} broker={id} />}
      {broker.canSignal && mayChange.value && <Actions broker={broker} />}
    </section>
  )
}

function Partitions({
  list,
  isNamed,
  broker,
}: {
  list: readonly Place[]
  isNamed: boolean
  /** The broker that follows their leaders. Absent for leaders. */
  broker?: number
}) {
  return (
    <ul class={isNamed ? 'partitions named' : 'partitions'} aria-hidden={!isNamed}>
      {list.map((place) => {
        const { topic, partition, leader } = place
        const name = `${topic} ${partition}`
        const isBehind = broker !== undefined && listOutOfSync(place).includes(broker)
        const isCopying = broker !== undefined && listCopying(place).includes(broker)
        const state =
          leader === null ? 'offline' : isBehind ? 'out of sync' : isCopying && 'being added'
        const fault = leader === null ? 'offline' : isBehind ? 'behind' : ''
        return (
          <li
            key={name}
            class={broker === undefined ? 'leader' : `copy ${fault}`.trim()}
            data-leader={broker === undefined ? name : undefined}
            title={state ? `${name}, ${state}` : name}
          >
            {isNamed && (
              <>
                <bdi>{plain(topic)}</bdi> <b>{partition}</b>
              </>
            )}
          </li>
        )
      })}
    </ul>
  )
}

const moveMs = 2200
const noticed = { zIndex: 1, background: 'var(--accent)', color: 'var(--accent-text)' }

/** A partition that gets another leader moves there before the eyes of the reader. */
function useMoves(box: { current: HTMLElement | null }, places: readonly Place[] | null): void {
  const before = useRef(new Map<string, { leader: number | null; x: number; y: number }>())
  useLayoutEffect(() => {
    const leaders = new Map(
      (places ?? []).map((each) => [`${each.topic} ${each.partition}`, each.leader]),
    )
    const isCalm = matchMedia('(prefers-reduced-motion: reduce)').matches
    const next: typeof before.current = new Map()
    for (const element of box.current!.querySelectorAll<HTMLElement>('[data-leader]')) {
      const name = element.dataset.leader!
      const { offsetLeft: x, offsetTop: y } = element
      const leader = leaders.get(name) ?? null
      const old = before.current.get(name)
      next.set(name, { leader, x, y })
      if (old === undefined || old.leader === leader || isCalm) continue
      element.animate(
        [
          { ...noticed, transform: `translate(${old.x - x}px, ${old.y - y}px)` },
          { ...noticed, transform: 'none', offset: 0.4 },
          { transform: 'none' },
        ],
        { duration: moveMs, easing: 'ease-in-out' },
      )
    }
    before.current = next
  })
}

type Action = 'kill' | 'stop' | 'pause' | 'resume' | 'start'

const actionsOf: { readonly [state in BrokerView['state']]: readonly Action[] } = {
  running: ['kill', 'pause', 'stop'],
  paused: ['resume', 'kill'],
  stopped: ['start'],
  unreachable: ['kill', 'start'],
}

interface ActionText {
  readonly title: string
  readonly done: string
  readonly hint: string
  /** Asked before an action that takes the broker away from its clients. */
  readonly question?: string
}

const actions: { readonly [action in Action]: ActionText } = {
  kill: {
    title: 'Kill',
    done: 'Killed',
    hint: 'Kill the broker to simulate a crash',
    question: 'The broker exits immediately, as in a crash. Click "Start" to bring it back.',
  },
  stop: {
    title: 'Stop',
    done: 'Stopped',
    hint: 'Shut down the broker gracefully',
    question:
      'The broker transfers leadership of its partitions and shuts down. Click "Start" to bring it back.',
  },
  pause: {
    title: 'Pause',
    done: 'Paused',
    hint: 'Freeze the broker to simulate a long GC pause',
    question: "The broker freezes and won't respond until you resume it.",
  },
  resume: { title: 'Resume', done: 'Resumed', hint: 'Resume the paused broker' },
  start: { title: 'Start', done: 'Started', hint: 'Start the broker' },
}

function Actions({ broker: { id, state, leads } }: { broker: BrokerView }) {
  const asked = useSignal<Action | null>(null)
  const { isRunning, error, run, clearError } = useAction()
  const act = async (action: Action) => {
    await call('broker', { id, action })
    return { text: `${actions[action].done} broker ${id}.` }
  }
  // An error's advice is for the brokers that were running at the time.
  const running = cluster.value!.brokers.filter((broker) => broker.state === 'running')
  useEffect(clearError, [running.map((broker) => broker.id).join()])
  return (
    <footer>
      {actionsOf[state].map((action) => (
        <button
          key={action}
          type="button"
          disabled={isRunning}
          title={actions[action].hint}
          aria-label={`${actions[action].title} broker ${id}`}
          onClick={() => {
            if (actions[action].question === undefined)
              void run(`${actions[action].title} broker ${id}`, () => act(action))
            else asked.value = action
          }}
        >
          {actions[action].title}
          {actions[action].question !== undefined && ' …'}
        </button>
      ))}
      {asked.value !== null && (
        <Dialog
          title={`${actions[asked.value].title} broker ${id}?`}
          action={actions[asked.value].title}
          isDangerous
          onClose={() => {
            asked.value = null
          }}
          onAction={() => act(asked.value!)}
        >
          <p>
            {actions[asked.value].question}
            {leads > 0 && ` It currently leads ${plural(leads, 'partition')}.`}
          </p>
        </Dialog>
      )}
      {error !== null && <p class="error">{error}</p>}
    </footer>
  )
}
