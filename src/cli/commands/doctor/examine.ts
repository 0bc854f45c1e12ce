import { addressText } from '../../../client/bootstrap.ts'
import { lookUpAddresses as lookUpSystemAddresses } from '../../../host/names.ts'
import type { Address } from '../../../host/net.ts'
import { exchange, readTlsName } from '../../../host/probe.ts'
import { isCutOff, reasonOf } from '../../../wire/reasons.ts'
import { type Finding, versionsRequest } from '../../connect/reachability.ts'
import type { Protection } from '../../connect/settings/security/protection.ts'

const timeoutMs = 3000

/** That of `versionsRequest`. */
const correlationId = 1

/** Returns what a client needs to connect here, or null if it can't. */
export async function* examine(
  address: Address,
  {
    lookUpAddresses = lookUpSystemAddresses,
  }: { lookUpAddresses?: typeof lookUpSystemAddresses } = {},
): AsyncGenerator<Finding, Protection | null> {
  const findings = await knock(address)
  yield* findings
  if ('host' in address && findings[0]?.verdict === 'good') {
    yield* findDeadEnds(address, await lookUpAddresses(address.host))
  }
  return findings.every(({ verdict }) => verdict === 'good') ? {} : null
}

/** A host name can have several addresses, and some clients try only one of them. */
async function* findDeadEnds(
  { host, port }: { host: string; port: number },
  all: readonly string[],
): AsyncGenerator<Finding> {
  if (all.length < 2) return
  for (const each of all) {
    const its = addressText({ host: each, port })
    const [connected] = await knock({ host: each, port })
    if (connected?.verdict === 'good') continue
    yield {
      verdict: 'bad',
      text: `${host} resolves to ${all.join(' and ')}, but ${its} is unreachable`,
      advice:
        'a client that tries only that address will fail; use ' +
        `${all.find((other) => other !== each)} instead of ${host}`,
    }
  }
}

/** Checks whether a Kafka broker answers. If not, reports what does. */
export async function knock(address: Address): Promise<Finding[]> {
  const where = addressText(address)
  try {
    const answer = await exchange(address, versionsRequest, timeoutMs)
    const connected: Finding = { verdict: 'good', text: `${where} accepts connections` }
    if (answer.kind === 'bytes' && isKafka(answer.bytes)) {
      return [connected, { verdict: 'good', text: `${where} speaks Kafka's protocol` }]
    }
    return [
      connected,
      await identifyStranger(address, answer.kind === 'bytes' ? answer.bytes : null),
    ]
  } catch (error) {
    return [
      {
        verdict: 'bad',
        text: `${where} is unreachable`,
        advice: reasonOf(error) ?? (error as Error).message,
        mayNeedRoute: isCutOff(error),
      },
    ]
  }
}

//  | length: int32 | correlationId: int32 | …
function isKafka(bytes: Uint8Array): boolean {
  if (bytes.length < 8) return false
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  return view.getInt32(0) >= 4 && view.getInt32(4) === correlationId
}

async function identifyStranger(address: Address, bytes: Uint8Array | null): Promise<Finding> {
  const where = addressText(address)
  const text = `${where} does not respond like a Kafka broker`
  if (isHttp(bytes ?? (await askOverHttp(address)))) {
    return {
      verdict: 'bad',
      text,
      advice: 'it speaks HTTP: is this the port of a web UI or a REST proxy?',
    }
  }
  const name = await readTlsName(address, timeoutMs)
  if (name !== null) {
    const of = name === '' ? '' : ` (its certificate is for ${name})`
    return {
      verdict: 'bad',
      text,
      advice:
        `it speaks TLS${of}: clients need security.protocol=SSL or SASL_SSL, or a listener ` +
        'without TLS. Use --command-config to test your client settings',
    }
  }
  return {
    verdict: 'bad',
    text,
    advice:
      bytes === null
        ? 'it does not respond, or closes the connection: is this the port of a controller or ' +
          'another service?'
        : 'it speaks another protocol: is this the right port?',
  }
}

const isHttp = (bytes: Uint8Array | null): boolean =>
  bytes !== null && Buffer.from(bytes).toString('latin1').startsWith('HTTP/')

/** Some servers wait for a complete line before they answer. */
async function askOverHttp(address: Address): Promise<Uint8Array | null> {
  try {
    const answer = await exchange(address, Buffer.from('HEAD / HTTP/1.0\r\n\r\n'), timeoutMs)
    return answer.kind === 'bytes' ? answer.bytes : null
  } catch {
    return null
  }
}
