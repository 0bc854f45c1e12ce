/** How the registries of a cluster choose their leader, in the JSON of Confluent's registry. */
import { orNull } from '../../base/or-null.ts'

/** What a registry tells the others about itself. */
export interface Identity {
  readonly version: 1
  readonly host: string
  readonly port: number
  readonly master_eligibility: boolean
  readonly scheme: 'http'
}

interface Member {
  readonly memberId: string
  readonly metadata: Uint8Array
}

interface Candidate extends Identity {
  readonly leader?: boolean
}

/** The one that leads goes on. If none does, the smallest address wins. */
export function assignmentFor(members: readonly Member[]) {
  const candidates = members
    .map(({ memberId, metadata }) => ({ memberId, identity: jsonOf<Candidate>(metadata) }))
    .filter(({ identity }) => identity?.master_eligibility === true)
    .map(({ memberId, identity }) => ({ memberId, identity: identity!, url: urlOf(identity!) }))
    .sort((a, b) => (a.url < b.url ? -1 : 1))
  const leader = candidates.find(({ identity }) => identity.leader === true) ?? candidates[0]
  const assignment = Buffer.from(
    JSON.stringify({
      version: 1,
      error: 0,
      master: leader?.memberId ?? null,
      master_identity: leader?.identity ?? null,
    }),
  )
  return members.map(({ memberId }) => ({ memberId, assignment }))
}

interface Assignment {
  /** 1 if two members have the same address. */
  readonly error?: number
  readonly master?: string | null
  readonly master_identity?: Candidate | null
}

/** Null if the group has no leader. */
export function leaderIn(
  assignment: Uint8Array,
): { readonly memberId: string; readonly address: string } | null {
  const { error, master, master_identity: identity } = jsonOf<Assignment>(assignment) ?? {}
  if (error !== 0 || !master || !identity) return null
  return { memberId: master, address: urlOf(identity) }
}

const urlOf = ({ scheme, host, port }: Identity): string => `${scheme}://${host}:${port}`

/** Null for what is no JSON. */
function jsonOf<T extends object>(bytes: Uint8Array): T | null {
  return orNull(() => JSON.parse(Buffer.from(bytes).toString()))
}
