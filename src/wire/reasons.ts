import { foreignOwnerText } from '../host/ownership.ts'
import { RouteFailed } from '../host/routes/dial.ts'
import { TokenFailure } from '../security/token-failure.ts'

type SystemError = Error & {
  code?: string
  address?: string
  /** Only on TLS errors, which have no address. */
  host?: string
  port?: number
  path?: string
  hostname?: string
  /** A named pipe exists, but can't be written to. */
  isDenied?: boolean
}

type Reason = {
  readonly text: string
  /** What to check. */
  readonly question?: string
  readonly isCutOff?: boolean
}

/** Explains why a connection failed, and what to check. Null for other errors. */
export function reasonOf(error: unknown, { withQuestion = true } = {}): string | null {
  const texts = listReasons(error).map(({ text, question }) =>
    withQuestion && question !== undefined ? `${text}: ${question}` : text,
  )
  return texts.length === 0 ? null : texts.join('; ')
}

/** Whether the host itself is out of reach, as one in a private network is. */
export const isCutOff = (error: unknown): boolean =>
  listReasons(error).some((found) => found.isCutOff)

function listReasons(error: unknown): Reason[] {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    // The causes are those of the identity provider, and the texts below are about brokers.
    if (cause instanceof TokenFailure)
      return cause.fate === 'final' ? [] : [{ text: cause.message }]
    if (cause instanceof RouteFailed) return [{ text: cause.message }]
    // Node tries all addresses of a host name and collects their errors.
    if (cause instanceof AggregateError) return reasonOfAll(cause.errors)
    const found = reason(cause as SystemError)
    if (found !== null) return [found]
  }
  return []
}

/** Addresses with the same error are named together. */
function reasonOfAll(errors: readonly SystemError[]): Reason[] {
  const codes = [...new Set(errors.map(({ code }) => code))]
  return codes.flatMap((code) => {
    const alike = errors.filter((each) => each.code === code)
    return reason(alike[0]!, alike.map(placeOf).join(' and ')) ?? []
  })
}

function reason(error: SystemError, where = placeOf(error)): Reason | null {
  switch (error.code) {
    case 'ECONNREFUSED':
      if (error.isDenied) {
        return {
          text: `can't write to ${where}: if the broker runs elevated, use an elevated terminal, or stop it there and start it from this one`,
        }
      }
      return {
        text: `nothing is listening on ${where}`,
        question: `is the broker running${error.port === undefined ? '' : ', and is the port correct'}?`,
      }
    case 'ENOENT':
      return { text: `there is no socket ${where}`, question: 'is the broker running?' }
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return { text: `the name ${error.hostname ?? where} cannot be resolved`, isCutOff: true }
    case 'ETIMEDOUT':
      return {
        text: `${where} does not respond`,
        question: 'is a firewall blocking it?',
        isCutOff: true,
      }
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
      return { text: `there is no route to ${where}`, isCutOff: true }
    case 'EACCES':
      return { text: `the socket ${where} ${foreignOwnerText}` }
    case 'ECONNRESET':
      if (/before secure TLS/.test(error.message)) {
        return {
          text: `${where === '' ? 'the peer' : where} closed the connection before the TLS handshake`,
          question: 'does it use TLS?',
        }
      }
      return {
        text: `${where === '' ? 'the peer' : where} closed the connection`,
        question: 'is it a Kafka listener without TLS?',
      }
    default:
      return null
  }
}

function placeOf({ path, address, host = '', port }: SystemError): string {
  if (path !== undefined) return path
  const plain = address ?? host
  const name = plain.includes(':') ? `[${plain}]` : plain
  return port === undefined || name === '' ? name : `${name}:${port}`
}
