import { plural } from '../../../base/format.ts'
import { addressText, parseBootstrap } from '../../../client/bootstrap.ts'
import { Cluster } from '../../../client/cluster.ts'
import type { ClientOptions } from '../../../client/settings.ts'
import { answeringBrokers, ClusterError } from '../../../cluster/brokers.ts'
import { findHome } from '../../../cluster/home.ts'
import { findOrStartLocal } from '../../../cluster/local.ts'
import { listRestartAdvice } from '../../../cluster/other-builds.ts'
import { noteLostRegistry } from '../../../cluster/registry.ts'
import { clusterHost } from '../../../cluster/system-host.ts'
import type { Address } from '../../../host/net.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import type { Evidence } from '../../../inspect/findings/evidence.ts'
import type { ClusterFinding } from '../../../inspect/findings/finding.ts'
import { listFindings } from '../../../inspect/findings/list-findings.ts'
import { parseAddresses } from '../../connect/addresses.ts'
import { offerLocalEvidence } from '../../connect/local-evidence.ts'
import { rejectOtherCredentials } from '../../connect/other-cluster.ts'
import { type Finding, routeAdvice } from '../../connect/reachability.ts'
import { findBootstrapServers, readProperties } from '../../connect/settings/file.ts'
import { withClientLogin } from '../../connect/settings/login-file.ts'
import { clusterNamed } from '../../connect/settings/named-clusters.ts'
import { resolveVariables } from '../../connect/settings/providers.ts'
import { openRoute, type RouteFlags, selectRouteFlags } from '../../connect/settings/route-flags.ts'
import { Options } from '../../options/options.ts'
import { shows } from '../../output/display.ts'
import { formatFinding } from '../../output/findings.ts'
import { announce } from '../../output/messages.ts'
import { toned } from '../../output/sheet.ts'
import { formatNotes } from '../../output/table.ts'
import { context } from '../../run/context.ts'
import type { Machine } from '../../run/machine.ts'
import { describeCauses } from './causes.ts'
import { examine } from './examine.ts'
import { examineCluster, knowOnlyLocal } from './examine-cluster.ts'
import type { Access } from './examine-login.ts'
import { examineSettings } from './examine-settings.ts'
import { listTokenWarnings } from './examine-tokens.ts'
import { describeUsability, toChecks } from './show-findings.ts'

/** Checks an address or the local cluster step by step. Exits with 0 if a client can use it. */
export async function doctor(
  machine: Machine,
  bootstrap: string | undefined,
  { home, commandConfig, cluster, ...flags }: ConnectOptions & RouteFlags,
): Promise<number> {
  const profile = cluster === undefined ? null : clusterNamed(cluster, machine)
  const routeFlags = overrideRoute(profile?.route, selectRouteFlags(flags))
  const route = await openRoute(routeFlags, machine)
  if (profile !== null && commandConfig !== undefined) {
    const options = new Options(new Map([['command-config', [commandConfig]]]), [])
    rejectOtherCredentials(['command-config'], profile, { options, machine })
  }
  const inFile = commandConfig === undefined ? [] : readProperties(commandConfig)
  const given = new Map([...(profile?.settings ?? []), ...inFile])
  const hasSettings = commandConfig !== undefined || profile !== null || route !== undefined
  const settings = hasSettings ? withClientLogin(resolveVariables(given, machine), machine) : null
  const named =
    bootstrap ??
    profile?.addresses ??
    (settings === null ? undefined : findBootstrapServers(settings))
  const localAddresses = settings === null ? findLocalAddresses : findLocalLogins
  const addresses =
    named === undefined ? await localAddresses(machine, home) : parseAddresses(named)
  const isBrief = shows('layout', machine) && settings === null
  const isLocal = named === undefined
  let client: Cluster | undefined
  let findings: readonly ClusterFinding[] = []
  let hasDrifted = false
  async function* examineAll(): AsyncGenerator<Finding> {
    const examining = isLocal ? examineSettings(context(machine, { home })) : null
    // A failure is thrown below, after the other checks.
    examining?.catch(() => {})
    const reached = yield* examineAddresses(addresses, settings, {
      route,
      flags: profile?.login,
      isBrief,
    })
    const offered = route
      ? {}
      : offerLocalEvidence(machine, home, { bootstrap: addresses, isLocal })
    let evidence: Evidence
    if (reached === null) evidence = knowOnlyLocal((await offered.readLocalEvidence?.()) ?? null)
    else {
      client = new Cluster({
        ...reached,
        caller: 'command',
        userTimeoutMs: 0,
        retries: 5,
        isReadOnly: true,
        ...offered,
      })
      const examined = new Set(addresses.map(addressText))
      evidence = yield* examineCluster(client, { examined, isPlain: settings === null, isLocal })
    }
    const unanswered = client?.details.listUnanswered() ?? []
    findings = listFindings(evidence, { isScreen: shows('layout', machine) })
    yield* toChecks(findings, evidence, client)
    if (examining !== null) {
      const { drifts, gaps } = await examining
      hasDrifted = drifts.length > 0
      yield* drifts
      // Held configs already have their warning.
      if (!unanswered.some(({ detail }) => detail === 'DescribeConfigs')) yield* gaps
      const local = findHome(home, machine.env)
      const notes = [
        await noteLostRegistry(clusterHost, local),
        ...listRestartAdvice(clusterHost, local),
      ]
      for (const text of notes) if (text !== null) yield { verdict: 'good', isWarning: true, text }
    }
    yield* listTokenWarnings(findHome(home, machine.env), named)
    if (!settings?.get('schema.registry.url')) return
    const { examineRegistry } = await import('./examine-registry.ts')
    const options = { ...(cluster && { cluster }), ...(commandConfig && { commandConfig }) }
    const tested = { name: '', addresses: '', settings, ...profile, route: routeFlags }
    yield* examineRegistry(options, tested, machine)
  }
  let failures = 0
  for await (const finding of examineAll()) {
    if (finding.verdict === 'bad') failures++
    const more = finding.mayNeedRoute && route === undefined && !isLocal ? [routeAdvice] : []
    machine.stdout.write(formatFinding(finding, machine, ...more))
  }
  if (failures > 0) {
    client?.close()
    if (!shows('layout', machine)) return 1
    const verdict = toned(`${plural(failures, 'check')} failed.`, 'bad')
    machine.stdout.write(
      formatNotes([...(await runningElsewhere(machine, addresses, home)), verdict], machine),
    )
    return 1
  }
  if (client === undefined) return 0
  const target = cluster === undefined ? named && { bootstrapServer: named } : { cluster }
  const options = { ...(home && { home }), ...target, ...(commandConfig && { commandConfig }) }
  machine.stdout.write(await describeCauses(machine, client, options))
  announce({ machine }, describeUsability(findings, hasDrifted))
  return 0
}

/** `--ssh` and `--proxy` replace each other, and `--connect-to` leaves them alone. */
function overrideRoute(saved?: RouteFlags, given?: RouteFlags): RouteFlags | undefined {
  if (saved === undefined || given === undefined) return given ?? saved
  const { ssh, proxy } = (given.ssh ?? given.proxy) === undefined ? saved : given
  return { ssh, proxy, connectTo: given.connectTo ?? saved.connectTo }
}

/** If an address of this machine belongs to no cluster that runs, names those that do. */
async function runningElsewhere(
  machine: Machine,
  tried: readonly Address[],
  named: string | undefined,
): Promise<string[]> {
  const ports = tried.flatMap((each) =>
    'host' in each && /^(localhost$|127\.|::1$)/i.test(each.host) ? [each.port] : [],
  )
  if (ports.length === 0) return []
  const { keeperOf, runningClusters } = await import('../../../cluster/ports.ts')
  const home = findHome(named, machine.env)
  const running = runningClusters(clusterHost, home)
  const keepers = ports.map((port) => keeperOf(clusterHost, home, port))
  if (running.some(({ root }) => keepers.includes(root))) return []
  return [
    ...ports.flatMap((port, i) =>
      keepers[i] === null ? [] : `Port ${port} belongs to the stopped cluster in ${keepers[i]}.`,
    ),
    ...running.map(
      ({ root, addresses }) =>
        `${root === home.root ? 'Your cluster' : `The cluster in ${root}`} listens on ${addresses.join(',')}.`,
    ),
  ]
}

/** Examines all addresses at the same time. Returns the options of a client for those that work. */
async function* examineAddresses(
  addresses: readonly Address[],
  settings: ReadonlyMap<string, string> | null,
  { isBrief, ...access }: Access & { readonly isBrief: boolean },
): AsyncGenerator<Finding, ClientOptions | null> {
  const login = settings === null ? null : await import('./examine-login.ts')
  const collect = async (address: Address) => {
    // Unix sockets need no login.
    const steps =
      login && 'host' in address ? login.examineLogin(address, settings!, access) : examine(address)
    const findings: Finding[] = []
    for (let step = await steps.next(); ; step = await steps.next()) {
      if (step.done) return { address, findings, protection: step.value }
      findings.push(step.value)
    }
  }
  const results = await Promise.all(addresses.map(collect))
  const isFine = ({ findings }: (typeof results)[number]) =>
    findings.every(({ verdict, isWarning }) => verdict === 'good' && !isWarning)
  const fine = isBrief ? results.filter(isFine) : []
  if (fine.length > 0)
    yield summarizeAddresses(
      fine.map(({ address }) => address),
      addresses,
    )
  for (const result of results) if (!fine.includes(result)) yield* result.findings
  const working = results.filter(({ protection }) => protection !== null)
  // The brokers advertise other addresses on a socket than over TCP.
  const alike = working.filter(({ address }) => 'host' in address === 'host' in working[0]!.address)
  return alike.length === 0
    ? null
    : { ...alike[0]!.protection, bootstrap: alike.map(({ address }) => address) }
}

/** One line for the addresses that have passed every check. */
function summarizeAddresses(fine: readonly Address[], all: readonly Address[]): Finding {
  if (all.length === 1) return { verdict: 'good', text: `${addressText(all[0]!)} responds` }
  const count = (some: readonly Address[], isPort: boolean) =>
    some.filter((at) => 'host' in at === isPort).length
  const parts = [true, false]
    .filter((isPort) => count(fine, isPort) > 0)
    .map(
      (isPort) =>
        `${count(fine, isPort)} of ${plural(count(all, isPort), isPort ? 'port' : 'socket')}`,
    )
  return {
    verdict: 'good',
    text: `${parts.join(' and ')} ${fine.length === 1 ? 'responds' : 'respond'}`,
  }
}

/** The listeners of the local cluster that require a login. */
async function findLocalLogins(machine: Machine, home: string | undefined): Promise<Address[]> {
  const { securedAddresses } = await import('../../../cluster/secure.ts')
  const addresses = securedAddresses(clusterHost, findHome(home, machine.env))
  if (addresses.length > 0) return parseBootstrap(addresses.join(','))
  throw new ClusterError(
    'no address specified\n' +
      'Run "jackdaw doctor HOST:PORT --command-config FILE", or set bootstrap.servers in the ' +
      'file.',
  )
}

/** The tools use the sockets, and programs the other addresses. */
async function findLocalAddresses(machine: Machine, home: string | undefined): Promise<Address[]> {
  const sockets = await findOrStartLocal({
    host: clusterHost,
    env: machine.env,
    home,
    autoStart: false,
    onStarting: () => {},
    advice: 'start one with "jackdaw start", or specify an address: "jackdaw doctor HOST:PORT"',
  })
  const brokers = answeringBrokers(clusterHost, findHome(home, machine.env))
  const hostless = brokers.find(({ address }) => address.startsWith(':'))
  if (hostless !== undefined) {
    throw new ClusterError(
      `broker ${hostless.id} advertises ${hostless.address}, which has no host\n` +
        'Restart it with this release, which advertises the host name instead.',
    )
  }
  const others = brokers.map(({ address }) => address).filter((address) => address !== '')
  return [...sockets, ...others.flatMap(parseBootstrap)]
}
