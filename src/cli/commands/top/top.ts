/** `jackdaw top`: shows a cluster on the whole screen of a terminal. */

import type { Cluster } from '../../../client/cluster.ts'
import { type FullScreen, openFullScreen } from '../../../host/full-screen.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { isLocalCluster } from '../../../inspect/connect-options.ts'
import type { ClusterView, LocalBrokers, TopicView } from '../../../inspect/types.ts'
import { Watch } from '../../../inspect/watch/watch.ts'
import { localBrokers } from '../../../operations/local-brokers.ts'
import type { RecordDecoder } from '../../../record-json/record-view.ts'
import { withNamedCluster } from '../../connect/cluster.ts'
import { openDecoder } from '../../connect/record-decoder.ts'
import type { TargetOptions } from '../../connect/target.ts'
import { type FormatOptions, loadFormats } from '../../formatters/formats.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Machine } from '../../run/machine.ts'
import { applies } from '../../run/terminal-rules.ts'
import { withoutStart } from '../../run/without-start.ts'
import { TopConsole } from '../../top/console.ts'
import { Painter } from '../../top/grid.ts'
import { KeyReader } from '../../top/keys.ts'
import { plainTables } from '../../top/plain-tables.ts'

export async function top(
  context: Context,
  options: ConnectOptions & TargetOptions & FormatOptions,
): Promise<number> {
  // The client's warnings would destroy the screen. `watch` reports the same problems.
  const stderr = { isOpen: true }
  const machine: Machine = {
    ...context.machine,
    stderr: {
      ...context.machine.stderr,
      write: (text) => {
        if (stderr.isOpen) context.machine.stderr.write(text)
      },
    },
  }
  const formats = await loadFormats(options)
  const isLocal = isLocalCluster(options)
  return withNamedCluster(machine, options, async (cluster) => {
    const local = isLocal ? localBrokers(context) : null
    const name = options.cluster ?? options.bootstrapServer ?? 'local cluster'
    const watch = new Watch(cluster, { name, local })
    try {
      const { env, stdout } = machine
      const isScreen = applies('openConsole', machine) && env.TERM !== 'dumb'
      if (isScreen) {
        stderr.isOpen = false
        const decoder = await openDecoder(options, withoutStart(machine), () => {}, formats, {
          marksBorrowed: true,
        })
        const shown = { machine, cluster, where: options, decoder, watch, local }
        const { code, unfinished } = await showConsole(shown)
        for (const title of unfinished)
          warnAboutData(context.machine, 'jackdaw top', describeUnfinished(title))
        return code === 0 && unfinished.length > 0 ? 1 : code
      }
      const view = await waitForPass(watch)
      stdout.write(plainTables(view, machine))
      cluster.outages.warnOfQuorum(view.outage ?? null)
      return !watch.hasFailed && !watch.hasUnmeasuredGroups && isComplete(view) ? 0 : 1
    } finally {
      stderr.isOpen = true
      watch.close()
    }
  })
}

const describeUnfinished = (title: string): string =>
  `"${title}" was confirmed, but has no result yet, so the change may or may not be made`

/** New groups may keep appearing, so the wait for all of them has a limit. */
const groupPassesMax = 5

/**
 * Waits until every group is measured and every topic has a rate, which takes two measurements. If
 * a round fails, returns a view with the problems.
 */
function waitForPass(watch: Watch): Promise<ClusterView> {
  watch.focus({ isEverything: true })
  return new Promise((resolve) => {
    const stop = watch.onChange(() => {
      const { view } = watch
      const hasRates = view.topics.every(({ recordsPerSecond }) => recordsPerSecond !== null)
      const passes =
        watch.hasUnmeasuredGroups || view.topics.some(hasFailedLookup) ? groupPassesMax : 1
      const isDone = watch.isReady && !view.isChecking && watch.groupPasses >= passes && hasRates
      if (!isDone && !watch.hasFailed) return
      stop()
      resolve(view)
    })
  })
}

/** An election or a new topic can fail one lookup. */
const hasFailedLookup = ({ records, offline, unreachable, unconfirmed }: TopicView): boolean =>
  records === null && !offline && !unreachable && !unconfirmed

/** A broker that can't be asked may coordinate groups that the view lacks. */
const isComplete = ({ groups, topics, hasUnlistedGroups }: ClusterView): boolean =>
  !hasUnlistedGroups &&
  !groups.some(({ isLagLowerBound }) => isLagLowerBound) &&
  !topics.some(
    ({ isInternal, records, offline, unreachable }) =>
      !isInternal && (offline || unreachable || records === null),
  )

type Shown = {
  readonly machine: Machine
  readonly cluster: Cluster
  readonly where: ConnectOptions
  readonly decoder: RecordDecoder
  readonly watch: Watch
  readonly local: LocalBrokers | null
}

/** Other keys begin with the same byte as Esc. If no more bytes arrive in this time, it was Esc. */
const escapeMs = 50
/** Changes within this time are drawn together. */
const frameMs = 30

interface Ending {
  readonly code: number
  /** As in `TopConsole`. */
  readonly unfinished: readonly string[]
}

function showConsole({ machine, cluster, where, decoder, watch, local }: Shown): Promise<Ending> {
  const { clock, env } = machine
  return new Promise((resolve, reject) => {
    const painter = new Painter({
      hasColours: (env.NO_COLOR ?? '') === '',
      isUnicode: isUnicode(env),
    })
    const keys = new KeyReader()
    let screen: FullScreen | null = null
    let isDrawing = false
    let isDue = false
    let cancelEscape = () => {}
    const draw = async () => {
      if (screen === null || isDrawing) return
      isDrawing = true
      // If the terminal is slow, skip frames, so that it never shows an outdated one.
      while (isDue && screen !== null) {
        isDue = false
        const text = painter.paint(console.draw(screen.columns(), screen.rows()))
        if (text !== '') await screen.write(text)
      }
      isDrawing = false
    }
    const redraw = () => {
      if (isDue) return
      isDue = true
      clock.schedule(frameMs, () => guard(draw), { keepAlive: true })
    }
    const redrawWhole = () => {
      painter.forget()
      isDue = true
      guard(draw)
    }
    const end = (finish: () => void) => {
      const open = screen
      screen = null
      console.close()
      stopWatching()
      cancelEscape()
      open?.close()
      finish()
    }
    const quit = (code: number) => end(() => resolve({ code, unfinished: console.unfinished }))
    /** If `work` fails, restores the terminal before the error is reported. */
    const guard = (work: () => void | Promise<void>) => {
      const fail = (error: unknown) => end(() => reject(error))
      try {
        work()?.catch(fail)
      } catch (error) {
        fail(error)
      }
    }
    const take = (bytes: Uint8Array) => {
      cancelEscape()
      const events = keys.read(bytes)
      for (const event of events) {
        if (event.kind === 'key' && event.key === 'ctrl-z') screen?.suspend()
        else if (event.kind === 'key' && event.key === 'ctrl-l') redrawWhole()
        else console.take(event)
      }
      if (!keys.isWaiting) return
      const rest = () => {
        for (const event of keys.rest()) console.take(event)
      }
      cancelEscape = clock.schedule(escapeMs, () => guard(rest), { keepAlive: true })
    }
    const console = new TopConsole({
      ...{ watch, cluster, where, decoder, local, clock, redraw },
      async findSubjects(topic) {
        const { SubjectLookup } = await import('../../connect/subjects.ts')
        return new SubjectLookup(topic, ['key', 'value'], where, machine).sides
      },
      isUnicode: isUnicode(env),
      quit: () => quit(0),
    })
    const stopWatching = watch.onChange(redraw)
    machine.onSignal((signal) => quit(exitCodeOf[signal]))
    screen = openFullScreen({ input: (bytes) => guard(() => take(bytes)), redraw: redrawWhole })
    redrawWhole()
  })
}

/** Whether the terminal uses UTF-8. As in POSIX, the first variable that is set decides. */
function isUnicode({ LC_ALL, LC_CTYPE, LANG }: Machine['env']): boolean {
  const locale = [LC_ALL, LC_CTYPE, LANG].find((each) => each !== undefined && each !== '')
  return locale === undefined || /utf-?8/i.test(locale)
}
