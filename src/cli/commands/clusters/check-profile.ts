/** The checks that `clusters add` prints at a terminal. The first one that fails ends them. */

import { terminalText } from '../../../base/terminal-text.ts'
import { describeCluster } from '../../../client/admin/cluster.ts'
import { Cluster } from '../../../client/cluster.ts'
import { systemHost } from '../../../client/settings.ts'
import type { Address } from '../../../host/net.ts'
import type { Route } from '../../../host/routes/route.ts'
import { adminConfigs } from '../../../protocol/configs/admin.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { Connection } from '../../../wire/connection.ts'
import { reasonOf } from '../../../wire/reasons.ts'
import { parseAddresses } from '../../connect/addresses.ts'
import {
  examineBrokers,
  examineHop,
  type Finding,
  routeAdvice,
} from '../../connect/reachability.ts'
import { ClientConfigs } from '../../connect/settings/client-configs.ts'
import { withClientLogin } from '../../connect/settings/login-file.ts'
import type { NamedCluster } from '../../connect/settings/named-clusters.ts'
import { resolveVariables } from '../../connect/settings/providers.ts'
import { openRoute } from '../../connect/settings/route-flags.ts'
import { protectionOf } from '../../connect/settings/security/protection.ts'
import { formatFinding } from '../../output/findings.ts'
import { printWarning } from '../../output/messages.ts'
import type { Machine } from '../../run/machine.ts'

const timeoutMs = 10_000

export async function checkProfile(profile: NamedCluster, machine: Machine): Promise<void> {
  const print = (finding: Finding) => machine.stdout.write(formatFinding(finding, machine))
  try {
    for await (const finding of examineProfile(profile, machine)) print(finding)
  } catch (error) {
    const advice = isUnreachable(error) && profile.route === undefined && { advice: routeAdvice }
    print({ verdict: 'bad', text: reasonOf(error) ?? describeError(error), ...advice })
  }
}

async function* examineProfile(profile: NamedCluster, machine: Machine): AsyncGenerator<Finding> {
  const bootstrap = parseAddresses(profile.addresses)
  const route = await openRoute(profile.route, machine)
  const settings = withClientLogin(resolveVariables(profile.settings, machine), machine)
  const configs = new ClientConfigs(adminConfigs, settings)
  const protocol = configs.get('security.protocol').toUpperCase()
  const [isTls, isSasl] = [protocol.endsWith('SSL'), protocol.startsWith('SASL')]
  const options = { isTls, isSasl, route, flags: profile.login }
  const { login, warnings, isVerified, ...protection } = protectionOf(configs, options)
  for (const warning of warnings) printWarning(machine, terminalText(warning))
  const { net, clock } = protection.host ?? systemHost
  const limits = { connectTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs }
  const connecting = { net, clock, clientId: 'jackdaw', isReadOnly: true, ...limits }
  const address = yield* findWorkingAddress(bootstrap, route, async (address) =>
    (await Connection.open({ ...connecting, address })).close(),
  )
  if (address === null) return
  const host = 'host' in address ? address.host : address.path
  if (isTls) {
    yield good(
      isVerified ? `TLS: the certificate matches ${host}` : 'TLS: encrypted, but unverified',
    )
  }
  if (login !== null) {
    await login.prepare?.()
    ;(
      await Connection.open({ ...connecting, address, authenticate: protection.authenticate! })
    ).close()
    yield good(login.describe(host))
  }
  const cluster = new Cluster({ ...protection, bootstrap, isReadOnly: true, retries: 0 })
  try {
    const { nodes } = await describeCluster(cluster, { timeoutMs })
    const faults = (await examineBrokers(cluster, nodes, timeoutMs)).flatMap(
      ({ fault }) => fault ?? [],
    )
    const total = nodes.length
    const text = `${total - faults.length} of ${total} ${total === 1 ? 'broker responds' : 'brokers respond'}`
    yield { verdict: faults.length === 0 ? 'good' : 'bad', text }
    yield* faults
  } finally {
    cluster.close()
  }
}

/** Like a client, takes any address that works. If none does, the last one's failure counts. */
async function* findWorkingAddress(
  addresses: readonly Address[],
  route: Route | undefined,
  connect: (address: Address) => Promise<void>,
): AsyncGenerator<Finding, Address | null> {
  for (const address of addresses) {
    const isLast = address === addresses.at(-1)
    const hops = 'host' in address ? await examineHop(route, address) : []
    if (hops.some(({ verdict }) => verdict === 'bad')) {
      if (isLast) yield* hops
      continue
    }
    try {
      await connect(address)
    } catch (error) {
      if (!isLast && isUnreachable(error)) continue
      yield* hops
      throw error
    }
    yield* hops
    return address
  }
  return null
}

const isUnreachable = (error: unknown): boolean =>
  error instanceof KafkaError && error.error === 'NETWORK_EXCEPTION'

const good = (text: string): Finding => ({ verdict: 'good', text })
