/**
 * Connects step by step, as a client with these configurations does: TLS, the certificate, the SASL
 * mechanism and the login. The first step that fails shows the reason.
 */
import { addressText } from '../../../client/bootstrap.ts'
import { systemHost } from '../../../client/settings.ts'
import type { Address } from '../../../host/net.ts'
import { readTlsPeer } from '../../../host/probe.ts'
import type { Route } from '../../../host/routes/route.ts'
import { saslHandshake } from '../../../protocol/apis/sasl-handshake.ts'
import { adminConfigs } from '../../../protocol/configs/admin.ts'
import { parseJaas } from '../../../security/jaas.ts'
import { TokenFailure } from '../../../security/token-failure.ts'
import { Connection, type ConnectionOptions } from '../../../wire/connection.ts'
import { isCutOff, reasonOf } from '../../../wire/reasons.ts'
import { examineHop, type Finding } from '../../connect/reachability.ts'
import { ClientConfigs } from '../../connect/settings/client-configs.ts'
import type { LoginFlags } from '../../connect/settings/login-flags.ts'
import { type Protection, protectionOf } from '../../connect/settings/security/protection.ts'
import {
  describeMisnamedProtocol,
  describeUnusedSecurity,
} from '../../connect/settings/unused-security.ts'

const timeoutMs = 5000

type TcpAddress = Extract<Address, { host: string }>

export type Access = {
  readonly now?: number
  readonly route?: Route | undefined
  readonly flags?: LoginFlags | undefined
}

/** Returns what a client needs to connect here, or null if it can't. */
export async function* examineLogin(
  address: TcpAddress,
  settings: ReadonlyMap<string, string>,
  { now = systemHost.clock.now(), route, flags }: Access = {},
): AsyncGenerator<Finding, Protection | null> {
  const where = addressText(address)
  const protocol = (settings.get('security.protocol') ?? 'PLAINTEXT').toUpperCase()
  const isTls = protocol.endsWith('SSL')
  const isSasl = protocol.startsWith('SASL_')
  const configs = new ClientConfigs(adminConfigs, settings)
  const { login, warnings, isVerified, ...protection } = protectionOf(configs, {
    isTls,
    isSasl,
    route,
    flags,
  })
  const unused = [describeUnusedSecurity(settings), describeMisnamedProtocol(settings)]
  for (const text of [...warnings, ...unused])
    if (text !== null) yield { ...good(`warning: ${text}`), isWarning: true }
  const hops = await examineHop(route, address)
  yield* hops
  if (hops.some(({ verdict }) => verdict === 'bad')) return null
  if (isTls) {
    const findings = await examineCertificate(address, now, route)
    yield* findings
    if (findings.some(({ verdict }) => verdict === 'bad')) return null
  }
  const { net } = protection.host ?? systemHost
  const open = (options: Partial<ConnectionOptions> = {}) =>
    Connection.open({
      net,
      clock: systemHost.clock,
      address,
      clientId: 'doctor',
      connectTimeoutMs: timeoutMs,
      requestTimeoutMs: timeoutMs,
      isReadOnly: true,
      ...options,
    })
  const opened = await attempt(() => open())
  if (!opened.ok) {
    const text = `${where} does not respond to this client`
    const mayNeedRoute = isCutOff(opened.error)
    yield { ...bad(text, opened.why, adviceFor(opened.why, protocol)), mayNeedRoute }
    return null
  }
  yield good(`${where} speaks Kafka's protocol`)
  const mechanism = settings.get('sasl.mechanism') ?? settings.get('sasl.mechanisms') ?? 'GSSAPI'
  const asked = await attempt(() => opened.value.call(saslHandshake, { mechanism }))
  opened.value.close()
  const mechanisms = asked.ok ? asked.value.mechanisms : []
  if (!isSasl && mechanisms.length > 0) {
    yield bad(
      `${where} requires authentication`,
      `the client needs security.protocol=SASL_${isTls ? 'SSL' : 'PLAINTEXT'}`,
    )
    return null
  }
  if (isSasl) {
    if (!mechanisms.includes(mechanism)) {
      const offered = mechanisms.join(', ')
      yield offered === ''
        ? bad(
            `${where} does not require authentication`,
            'the client needs a different security.protocol',
          )
        : bad(`${where} does not support ${mechanism}`, `set sasl.mechanism to ${offered}`)
      return null
    }
    yield good(`${where} knows ${mechanism}`)
    const user = userIn(settings)
    const loggedIn = await attempt(async () => {
      await login?.prepare?.()
      return open({ authenticate: protection.authenticate! })
    })
    if (!loggedIn.ok) {
      yield bad(
        `authentication${user} failed`,
        loggedIn.why,
        loggedIn.error instanceof TokenFailure
          ? undefined
          : hasPlaceholder(settings)
            ? 'the login contains a placeholder, which was sent as it is; see config.providers'
            : 'only the broker log has the reason: run "jackdaw logs"',
      )
      return null
    }
    loggedIn.value.close()
    yield good(`authentication${user} succeeded`)
  }
  return protection
}

async function examineCertificate(
  address: TcpAddress,
  now: number,
  route?: Route,
): Promise<Finding[]> {
  const where = addressText(address)
  const reached = await attempt(() => readTlsPeer(address, timeoutMs, route?.dial))
  if (!reached.ok) {
    const mayNeedRoute = isCutOff(reached.error)
    return [{ ...bad(`${where} is unreachable`, reached.why), mayNeedRoute }]
  }
  const peer = reached.value
  if (peer === null) {
    const advice = 'the client needs security.protocol=PLAINTEXT or SASL_PLAINTEXT, or another port'
    return [bad(`${where} does not speak TLS`, advice)]
  }
  // The next step sends the client's own certificate.
  if (peer === 'refused') return [good(`${where} speaks TLS`)]
  const { protocol, name, issuer, validFrom, validTo, nameFault } = peer
  const speaks = good(`${where} speaks ${protocol}`)
  const its = `its certificate for ${name}`
  if (Date.parse(validTo) < now) {
    return [speaks, bad(`${its} expired on ${validTo}`, 'the broker needs a new certificate')]
  }
  if (Date.parse(validFrom) > now) {
    const advice = 'check the clocks of this machine and of the issuer'
    return [speaks, bad(`${its} is not valid before ${validFrom}`, advice)]
  }
  if (nameFault !== null) return [speaks, bad(`${its} is not valid for ${address.host}`, nameFault)]
  return [speaks, good(`${its}, from ${issuer}, is valid until ${validTo}`)]
}

/** Explains what a failed connection means for clients with this security protocol. */
function adviceFor(why: string, protocol: string): string | undefined {
  if (/certificate required|did not return a certificate/.test(why)) {
    return 'the broker requires a client certificate: set ssl.keystore.location'
  }
  // The reason names the setting.
  if (/certificate/.test(why)) return undefined
  if (protocol.endsWith('SSL')) {
    return 'the broker may have rejected the client certificate; check its log for the reason'
  }
  return 'the broker may require TLS: if so, set security.protocol=SSL or SASL_SSL'
}

const hasPlaceholder = (settings: ReadonlyMap<string, string>): boolean =>
  [...settings].some(([name, value]) => name.startsWith('sasl.') && /\$\{.+\}/.test(value))

function userIn(settings: ReadonlyMap<string, string>): string {
  const jaas = settings.get('sasl.jaas.config')
  const name = (jaas && parseJaas(jaas).options.get('username')) || settings.get('sasl.username')
  return name === undefined ? '' : ` of ${name}`
}

type Attempt<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly why: string; readonly error: unknown }

async function attempt<T>(run: () => Promise<T>): Promise<Attempt<T>> {
  try {
    return { ok: true, value: await run() }
  } catch (error) {
    return { ok: false, why: reasonOf(error) ?? (error as Error).message, error }
  }
}

const good = (text: string): Finding => ({ verdict: 'good', text })
const bad = (text: string, ...advice: (string | undefined)[]): Finding => ({
  verdict: 'bad',
  text,
  advice: advice.filter((each) => each !== undefined).join('; '),
})
