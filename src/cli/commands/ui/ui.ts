/** `jackdaw ui`: shows a cluster in a page of the browser, and runs the web server for it. */
import { join } from 'node:path'
import { stateFolder } from '../../../cluster/home.ts'
import { refused } from '../../../compat/tool-error.ts'
import { openBrowser } from '../../../host/browser.ts'
import { listenOn } from '../../../host/listen-on.ts'
import { systemRandom } from '../../../host/random.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { isLocalCluster } from '../../../inspect/connect-options.ts'
import { Clusters } from '../../../ui/server/clusters.ts'
import { browsersFile, KnownBrowsers } from '../../../ui/server/known-browsers.ts'
import { readPageFiles } from '../../../ui/server/page-files.ts'
import { startWebServer } from '../../../ui/server/web-server.ts'
import type { TargetOptions } from '../../connect/target.ts'
import { parseListenPort } from '../../options/port.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Signal, silent } from '../../run/machine.ts'
import { withoutStart } from '../../run/without-start.ts'
import { allClusters, openCluster, openOther } from './open-cluster.ts'

export interface UiOptions extends ConnectOptions, TargetOptions {
  readonly port?: string
  readonly host?: string
  readonly readOnly?: boolean
  /** False with `--no-open`. */
  readonly open?: boolean
}

/** The first free one of these, so that bookmarks work with the next start, too. */
const usualPorts = Array.from({ length: 10 }, (_, index) => 9900 + index)

/** Runs until Ctrl-C. */
export async function ui(context: Context, options: UiOptions): Promise<number> {
  const { machine } = context
  const port = options.port === undefined ? null : parseListenPort(options.port)
  const ended = new Promise<Signal>((resolve) => machine.onSignal(resolve))
  const isReadOnly = options.readOnly ?? false
  const first = await openCluster(context, options)
  // Whoever shares the page of one cluster does not give away the logins of the others.
  const showsAll = isLocalCluster(options) && options.host === undefined
  const calls = new Clusters({
    first,
    clock: machine.clock,
    choices: () => (showsAll ? allClusters(context) : []),
    async open(id) {
      if (id === '')
        return openCluster({ ...context, machine: silent(withoutStart(machine)) }, options)
      if (showsAll) return openOther(context, id, options)
      throw refused(
        'the web UI shows only one cluster when started with --cluster, --bootstrap-server or --host',
      )
    },
  })
  try {
    const address = options.host ?? '127.0.0.1'
    const token = machine.env.JACKDAW_UI_TOKEN || undefined
    const randomText = () => Buffer.from(systemRandom.bytes(24)).toString('base64url')
    const file = browsersFile(join(stateFolder(machine.env), 'browsers.json'))
    const serving = {
      address,
      token,
      randomText,
      now: () => machine.clock.monotonic(),
      // Whoever chooses a token decides with it who stays in.
      browsers:
        token === undefined
          ? new KnownBrowsers({ file, isReadOnly, now: () => machine.clock.now(), randomText })
          : null,
      files: readPageFiles(),
      calls,
    }
    const ports = port === null ? [...usualPorts, 0] : [port]
    const server = await listenOn({ address, ports }, (port) =>
      startWebServer({ ...serving, port }),
    )
    machine.stdout.write(`${server.url}\n`)
    if (options.open !== false && (await openBrowser(server.urlForBrowser, machine.env))) {
      machine.stderr.write('Opening the web UI in your browser. Press Ctrl-C to stop.\n')
    } else {
      machine.stderr.write('Open this URL in a browser on this machine. Press Ctrl-C to stop.\n')
    }
    const signal = await ended
    server.close()
    return exitCodeOf[signal]
  } finally {
    calls.close()
  }
}
