/** The page of `jackdaw ui`. */

import { useSignal } from '@preact/signals'
import { type ComponentChildren, render } from 'preact'
import { useEffect } from 'preact/hooks'
import { countText, timeText } from '../../base/format.ts'
import { useAction } from './actions.ts'
import { addressOf, clusterId, followLinks, go, path } from './address.ts'
import { useAnswer } from './answer.ts'
import { sentence } from './format.ts'
import { Boundary } from './parts/boundary.tsx'
import { later } from './parts/later.tsx'
import { Notices } from './parts/notices.tsx'
import { pathText } from './paths.ts'
import { plain } from './plain.ts'
import { call } from './server.ts'
import { saveSession } from './session.ts'
import { access, cluster, followCluster, groups, mayChange, topics, trouble } from './state.ts'
import './style.css'
import { formatGroupCount } from '../../inspect/hidden.ts'
import { formatOutage } from '../../inspect/judgment.ts'
import { startTheme, switchTheme, theme } from './theme.ts'
import { ClusterPage } from './views/cluster.tsx'
import { GroupPage } from './views/group.tsx'
import { GroupsPage } from './views/groups.tsx'
import { TopicPage } from './views/topic.tsx'
import { TopicsPage } from './views/topics.tsx'

const Schemas = later(async () => (await import('./views/schemas.tsx')).Schemas)
const AccessPage = later(async () => (await import('./views/access.tsx')).AccessPage)
const WhyPage = later(async () => (await import('./views/why.tsx')).WhyPage)

function App() {
  const [kind, name] = path.value
  useEffect(() => {
    document.title = [name ?? kind ?? 'cluster', clusterId || 'Jackdaw'].join(' · ')
  }, [kind, name])
  return (
    <>
      <a class="skip" href="#main" target="_self">
        Skip to content
      </a>
      <Navigation open={kind ?? ''} />
      <main id="main" tabIndex={-1}>
        <Trouble />
        {cluster.value === null ? (
          <Connecting />
        ) : (
          !trouble.value?.isOtherCluster && (
            <Boundary key={addressOf(path.value.slice(0, 2))}>
              <View kind={kind} name={name} />
            </Boundary>
          )
        )}
      </main>
      <Notices />
    </>
  )
}

function View({ kind, name }: { kind: string | undefined; name: string | undefined }) {
  if (kind === undefined) return <ClusterPage />
  if (kind === 'topics') return name === undefined ? <TopicsPage /> : <TopicPage key={name} />
  if (kind === 'groups') return name === undefined ? <GroupsPage /> : <GroupPage key={name} />
  if (kind === 'schemas') return <Schemas key={name} />
  if (kind === 'access') return <AccessPage />
  if (kind === 'why') return <WhyPage key={name} />
  return (
    <div class="empty">
      <p>
        <strong>Page not found.</strong>
      </p>
      <p>
        <a href={addressOf([])}>Go to the cluster overview</a>
      </p>
    </div>
  )
}

function Connecting() {
  return trouble.value === null ? <p class="connecting">Connecting to the cluster …</p> : null
}

/** Stands above every view while its data is old, or the metadata can't change. */
function Trouble() {
  const shown = cluster.value
  if (trouble.value?.isOtherCluster) {
    return (
      <div class="trouble">
        <p role="alert">{plain(trouble.value.message)}</p>
        <button type="button" class="primary" onClick={() => location.reload()}>
          Reload
        </button>
      </div>
    )
  }
  const isKnown = shown !== null && shown.clusterId !== ''
  if (trouble.value === null && shown?.outage) {
    return (
      <div class="trouble">
        <p role="alert">{plain(formatOutage(shown.outage))}</p>
      </div>
    )
  }
  if (trouble.value === null && shown?.isSilent !== true) return null
  const { message, isSignedOut } = trouble.value ?? {
    message: `${plain(sentence(shown!.problems[0]!))}.`,
    isSignedOut: false,
  }
  return (
    <div class="trouble">
      <p>
        <span role="alert">{message}</span>
        {isKnown && <Age at={shown.at} />}
        {trouble.value !== null && !isSignedOut && ' Retrying.'}
      </p>
      {trouble.value === null && shown!.isLocal && mayChange.value && <StartCluster />}
    </div>
  )
}

const secondMs = 1000

function Age({ at }: { at: number }) {
  const now = useSignal(Date.now())
  useEffect(() => {
    const timer = setInterval(() => {
      now.value = Date.now()
    }, secondMs)
    return () => clearInterval(timer)
  }, [])
  const age = Math.max(secondMs, now.value - at)
  return <span> The data below is {timeText(age)} old.</span>
}

function StartCluster() {
  // The banner goes as soon as one broker answers, even if another has failed to start.
  const { isRunning, run } = useAction({ failsInNotice: true })
  const { brokers } = cluster.value!
  const isPaused = brokers.length > 0 && brokers.every(({ state }) => state === 'paused')
  const title = isPaused ? 'Resume the cluster' : 'Start the cluster'
  const start = () => call('startCluster', null).then(() => ({ text: 'Started the cluster.' }))
  return (
    <button type="button" class="primary" disabled={isRunning} onClick={() => run(title, start)}>
      {isRunning ? 'Starting …' : title}
    </button>
  )
}

function Navigation({ open }: { open: string }) {
  const isSignedIn = trouble.value === null ? cluster.value !== null : !trouble.value.isSignedOut
  const partitions = topics.value.filter(({ isInternal }) => !isInternal)
  return (
    <nav class="main" aria-label="Views">
      <a class="brand" href={addressOf([])}>
        Jackdaw
      </a>
      {isSignedIn && !trouble.value?.isOtherCluster && <ChooseCluster open={open} />}
      <Link path="" open={open}>
        Cluster
      </Link>
      <Link path="topics" open={open} amount={countText(partitions.length)}>
        Topics
      </Link>
      <Link
        path="groups"
        open={open}
        amount={formatGroupCount(
          groups.value.length,
          cluster.value ?? { isLoadingGroups: true },
          countText,
        )}
      >
        Groups
      </Link>
      <Link path="schemas" open={open}>
        Schemas
      </Link>
      <Link path="access" open={open}>
        Users and ACLs
      </Link>
      <Link path="why" open={open}>
        Diagnose
      </Link>
      <div class="foot">
        <Lock />
        <button type="button" onClick={switchTheme}>
          Theme: {theme.value}
        </button>
      </div>
    </nav>
  )
}

/** The name of the cluster. If there are others, it is a list that opens the same view of them. */
function ChooseCluster({ open }: { open: string }) {
  const { value: choices = [], askAgain } = useAnswer('clusters', null)
  const isListed = choices.some(({ id }) => id === clusterId)
  const all = isListed
    ? choices
    : [...choices, { id: clusterId, name: cluster.value?.name ?? clusterId }]
  if (all.length === 1) return <bdi class="cluster">{plain(all[0]!.name)}</bdi>
  return (
    <select
      class="cluster"
      aria-label="Current cluster"
      value={clusterId}
      onFocus={askAgain}
      onChange={({ currentTarget }) => {
        const chosen = currentTarget.value
        // The Back button may bring this page back.
        currentTarget.value = clusterId
        go(pathText({ clusterId: chosen, parts: open === '' ? [] : [open] }))
      }}
    >
      {all.map(({ id, name }) => (
        <option key={id} value={id}>
          {plain(name)}
        </option>
      ))}
    </select>
  )
}

function Link({
  path: target,
  open,
  amount,
  children,
}: {
  path: string
  open: string
  amount?: string
  children: ComponentChildren
}) {
  return (
    <a
      href={addressOf(target === '' ? [] : [target])}
      aria-current={open === target ? 'page' : undefined}
    >
      {children}
      {amount !== undefined && <span class="amount">{amount}</span>}
    </a>
  )
}

/** Changes of a cluster that is not the local one need a deliberate step. */
function Lock() {
  const { error, run } = useAction()
  const unlock = () => call('unlock', null).then(() => ({ text: 'Changes are unlocked.' }))
  if (cluster.value === null || access.value === 'full' || trouble.value?.isOtherCluster)
    return null
  if (access.value === 'read-only') return <p>Read-only</p>
  return (
    <p>
      Changes are locked because this isn't the local cluster.{' '}
      <button type="button" onClick={() => run('Unlock', unlock)}>
        Unlock
      </button>
      {error !== null && <span class="error"> {error}</span>}
    </p>
  )
}

/** `/` moves the focus to the filter of the view. */
function followKeys(): void {
  addEventListener('keydown', (event) => {
    const isTyping =
      event.target instanceof Element && event.target.matches('input, textarea, select')
    if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey) return
    const field = document.querySelector<HTMLInputElement>('[data-key="/"]')
    if (field === null) return
    event.preventDefault()
    field.focus()
    field.select()
  })
}

/**
 * The server redirects the URL with the token to one with a session, and with a ticket for later.
 */
function takeSession(): void {
  const [, session, ticket] = /^#session=(\w+)(?:&ticket=(.+))?$/.exec(location.hash) ?? []
  if (session === undefined) return
  saveSession(session)
  go(location.pathname + location.search, { replace: true })
  if (ticket === undefined) return
  void import('./known-browser.ts').then(({ remember }) => remember(ticket)).catch(() => {})
}

takeSession()
startTheme()
followLinks()
followKeys()
void followCluster()
render(<App />, document.body)
