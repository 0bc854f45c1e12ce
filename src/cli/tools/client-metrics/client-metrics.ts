import { nearest } from '../../../base/nearest.ts'
import { uuidFrom } from '../../../base/uuid.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { exceptionOf, illegalArgument } from '../../../compat/exceptions.ts'
import { isJavaInteger } from '../../../compat/java/numbers.ts'
import { refused, ToolError, usageError } from '../../../compat/tool-error.ts'
import { systemRandom } from '../../../host/random.ts'
import { getTelemetrySubscriptions } from '../../../protocol/apis/get-telemetry-subscriptions.ts'
import { refuseTogether } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { type Shown, show } from '../../output/show.ts'
import { adminTool, type Run } from '../../run/admin-tool.ts'
import { isForPerson } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { executionFailure, traced, withHelp } from '../../run/reports.ts'
import { applies } from '../../run/terminal-rules.ts'
import { alterResource, listNames, readConfigs } from '../configs/resources.ts'
import type { ClientMetricsOption } from './declaration.ts'
import { clientMetricsDeclaration } from './declaration.ts'

export const tool = adminTool(clientMetricsDeclaration, {
  check(options, { needsServer, machine }) {
    const given = actionNames.filter((name) => options.has(name))
    if (given.length !== 1) {
      throw usageError(
        'Command must include exactly one action: --alter, --delete, --describe or --list.',
      )
    }
    if (needsServer) throw illegalArgument('--bootstrap-server must be specified.')
    const settings = ['generate-name', 'interval', 'match', 'metrics'] as const
    refuseTogether(options, 'delete', settings)
    refuseTogether(options, 'describe', settings)
    refuseTogether(options, 'list', ['name', ...settings])
    if (options.has('alter')) ensureAlterable(options, machine)
    if (options.has('delete') && !options.has('name')) {
      throw illegalArgument('A client metrics resource name must be specified with --delete.')
    }
    return actions[given[0]!]
  },
  act: ({ wanted: act, ...run }) => act(run),
  failure,
  parserFailure: withHelp,
})

type Action = (run: Run<ClientMetricsOption>) => Promise<unknown>

const actionNames = ['alter', 'delete', 'describe', 'list'] as const
const actions: { readonly [A in (typeof actionNames)[number]]: Action } = {
  alter,
  delete: remove,
  describe,
  list,
}

function ensureAlterable(options: Options<ClientMetricsOption>, machine: Machine): void {
  if (options.has('name') === options.has('generate-name')) {
    throw illegalArgument('One of --name or --generate-name must be specified with --alter.')
  }
  const interval = options.text('interval') ?? ''
  if (interval !== '' && !isJavaInteger(interval)) {
    throw illegalArgument(
      'Invalid interval value. Enter an integer, or leave empty to reset.',
      `--interval takes milliseconds, not "${interval}"`,
    )
  }
  if (applies('refuseEarly', machine) && settingNames.every((name) => !options.has(name))) {
    throw refused('specify what to set: --metrics, --interval or --match')
  }
}

// Errors in the command line are printed as exceptions. Errors of the cluster are printed as a line
// on stdout and a log event.
const beforehand = /^(joptsimple|java\.nio\.file|java\.io|java\.lang\.IllegalArgumentException)/

function failure(error: unknown, { clock }: Machine): ToolError {
  if (beforehand.test(exceptionOf(error))) return traced(error)
  const isWrapped = exceptionOf(error) === 'java.util.concurrent.ExecutionException'
  const cause = isWrapped ? (error as ToolError).cause : error
  const logger = 'org.apache.kafka.tools.ClientMetricsCommand'
  return executionFailure(cause, { what: 'client metrics', logger, clock })
}

const settingNames = ['interval', 'metrics', 'match'] as const
const configNames = { interval: 'interval.ms', metrics: 'metrics', match: 'match' } as const

async function alter({ options, cluster, machine }: Run<ClientMetricsOption>): Promise<void> {
  const name = options.text('name') ?? uuidFrom(systemRandom)
  const given = settingNames
    .filter((each) => options.has(each))
    .map((each) => [configNames[each], settingOf(options, each)] as const)
  const changes = {
    set: new Map(given.filter(([, value]) => value !== '')),
    removed: given.filter(([, value]) => value === '').map(([config]) => config),
  }
  await alterResource(cluster, { type: 'client-metrics', name, changes })
  machine.stdout.write(`Altered client metrics config for ${name}.\n`)
  if (isForPerson(machine) && !(await hasReceiver(cluster))) {
    machine.stderr.write(
      'The brokers have no metrics receiver, so clients will not send metrics.\n',
    )
  }
}

/** A list may be in several options. Like Kafka's parser, this drops its empty elements. */
function settingOf(
  options: Options<ClientMetricsOption>,
  name: (typeof settingNames)[number],
): string {
  if (name === 'interval') return options.text(name)!
  const elements = options.all(name).flatMap((text) => {
    const found = text.split(',').filter((each) => each !== '')
    return found.length > 0 ? found : [text]
  })
  return elements.join(',')
}

/** Brokers offer telemetry only if they have a plugin that takes the metrics (KIP-714). */
async function hasReceiver(cluster: Cluster): Promise<boolean> {
  return (await cluster.any()).version(getTelemetrySubscriptions) !== null
}

async function remove({ options, cluster, machine }: Run<ClientMetricsOption>): Promise<void> {
  const name = options.text('name')!
  if (applies('refuseEarly', machine)) ensureKnown(name, await listNames(cluster, 'client-metrics'))
  const entries = await readConfigs(cluster, { type: 'client-metrics', name, all: true })
  const changes = { set: new Map(), removed: entries.map((each) => each.name) }
  await alterResource(cluster, { type: 'client-metrics', name, changes })
  machine.stdout.write(`Deleted client metrics config for ${name}.\n`)
}

function ensureKnown(name: string, names: readonly string[]): void {
  if (names.includes(name)) return
  const meant = nearest(name, names)
  const advice = meant === null ? '' : `; did you mean ${meant}?`
  throw new ToolError(`there is no subscription ${name}${advice}`)
}

async function describe({
  options,
  cluster,
  machine,
  form,
}: Run<ClientMetricsOption>): Promise<void> {
  const wanted = options.text('name')
  const names = await listNames(cluster, 'client-metrics')
  if (wanted !== undefined && applies('refuseEarly', machine)) ensureKnown(wanted, names)
  if (wanted !== undefined && !names.includes(wanted)) {
    const missing = `The client metric resource ${wanted} doesn't exist and doesn't have dynamic config.\n`
    ;(form === 'plain' ? machine.stdout : machine.stderr).write(missing)
    if (form !== 'json') return
  }
  const found: Subscription[] = []
  for (const name of wanted === undefined ? names : names.filter((each) => each === wanted)) {
    const entries = await readConfigs(cluster, { type: 'client-metrics', name, all: true })
    found.push({ name, settings: entries.map((each) => [each.name, each.value ?? '']) })
  }
  await show(shown(found), { form, machine })
}

type Subscription = {
  readonly name: string
  readonly settings: readonly (readonly [name: string, value: string])[]
}

const none = 'There are no client metrics subscriptions.\n'

function shown(subscriptions: readonly Subscription[]): Shown {
  return {
    json: () =>
      subscriptions.map(({ name, settings }) => ({ name, ...Object.fromEntries(settings) })),
    plain: () => subscriptions.map(plainText).join(''),
    none,
    table: () => ({
      head: ['NAME', 'INTERVAL', 'METRICS', 'CLIENTS'],
      rows: subscriptions.map(({ name, settings }) => {
        const values = new Map(settings)
        const interval = `${values.get('interval.ms')} ms`
        return [name, interval, values.get('metrics') || 'none', values.get('match') || 'all']
      }),
      shapes: ['left', 'right', 'left', 'left'],
    }),
  }
}

function plainText({ name, settings }: Subscription): string {
  const lines = settings.map(([key, value]) => `  ${key}=${value}\n`)
  return `Client metrics configs for ${name} are:\n${lines.join('')}`
}

async function list({ cluster, machine, form }: Run<ClientMetricsOption>): Promise<void> {
  const names = await listNames(cluster, 'client-metrics')
  const sheet = { head: ['NAME'], rows: names.map((name) => [name]), shapes: ['left'] as const }
  const plain = () => `${names.join('\n')}\n`
  await show({ json: () => names, plain, none, table: () => sheet }, { form, machine })
}
