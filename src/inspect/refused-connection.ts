import { KafkaError } from '../protocol/errors.ts'

/**
 * Whether the system has said that nothing listens at an address, or that it can't get there. A
 * timeout or a lost connection doesn't prove that.
 */
export function isRefusedConnection(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  if (error instanceof KafkaError) return isRefusedConnection(error.cause)
  const { code = '' } = error as { code?: string }
  return /^E(CONNREFUSED|NOENT|NOTFOUND|HOSTUNREACH|NETUNREACH)$/.test(code)
}
