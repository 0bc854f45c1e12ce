/** AlterUserScramCredentials (KIP-554): passwords of users, as SCRAM needs them. */
import { type ScramMechanism, scramKeys, scramMechanisms } from '../base/scram-keys.ts'
import type { alterUserScramCredentials } from '../protocol/apis/alter-user-scram-credentials.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import { addRecord, type Step } from './controller-state.ts'
import { attempt, type Fault, refuse } from './faults.ts'
import { recordVersions } from './features.ts'
import { type MetadataImage, scramKey } from './image.ts'
import { type MetadataRecord, record, type ValueOfKind } from './records.ts'

type Request = RequestOf<typeof alterUserScramCredentials>
type Upsertion = Request['upsertions'][number]

export const iterationsMax = 16_384
/** metadata.version 3.5-IV2 */
const leastLevel = 11

/** What is stored for a user. Undefined: the user has no password for this mechanism. */
export function scramCredential(
  image: MetadataImage,
  mechanism: ScramMechanism,
  user: string,
): ValueOfKind<'userScramCredential'> | undefined {
  return credentialOf(image, scramMechanisms[mechanism].number, user)
}

function credentialOf({ kept }: MetadataImage, mechanism: number, user: string) {
  const found = kept.get(scramKey(mechanism, user))
  return found?.kind === 'userScramCredential' ? found.value : undefined
}

/** The credentials of all users. */
export const scramCredentials = ({ kept }: MetadataImage): ValueOfKind<'userScramCredential'>[] =>
  [...kept.values()].flatMap((each) => (each.kind === 'userScramCredential' ? [each.value] : []))

/** As in Apache Kafka, a request may change only one credential of each user. */
export function changeScramCredentials(
  step: Step,
  { deletions, upsertions }: Request,
): SentResponseOf<typeof alterUserScramCredentials> {
  const changes = [
    ...deletions.map((each) => ({ user: each.name, make: () => deletion(step, each) })),
    ...upsertions.map((each) => ({ user: each.name, make: () => upsertion(each) })),
  ]
  const results = new Map<string, Fault>()
  const records = new Map<string, MetadataRecord>()
  for (const { user, make } of changes) {
    // A user's first error stands, even if the request names the user again.
    if ((results.get(user)?.errorCode ?? 0) !== 0) continue
    const result = attempt(() => {
      if (records.delete(user)) {
        refuse(
          'DUPLICATE_RESOURCE',
          'A user credential cannot be altered twice in the same request',
        )
      }
      if (recordVersions(step.image).level < leastLevel) {
        refuse('UNSUPPORTED_VERSION', 'The current metadata.version does not support SCRAM')
      }
      records.set(user, make())
    })
    results.set(user, result)
  }
  for (const made of records.values()) addRecord(step, made)
  return { throttleTimeMs: 0, results: [...results].map(([user, result]) => ({ user, ...result })) }
}

function deletion(
  { image }: Step,
  { name, mechanism }: { name: string; mechanism: number },
): MetadataRecord {
  check(name, mechanism)
  if (credentialOf(image, mechanism, name) === undefined) {
    refuse('RESOURCE_NOT_FOUND', 'Attempt to delete a user credential that does not exist')
  }
  return record('removeUserScramCredential', 0, { name, mechanism })
}

/** The salted password is as good as the password itself, so it is not stored. */
function upsertion(wanted: Upsertion): MetadataRecord {
  const { name, mechanism, iterations, salt, saltedPassword } = wanted
  const { digest, iterationsMin } = check(name, mechanism)
  if (iterations < iterationsMin) refuse('UNACCEPTABLE_CREDENTIAL', 'Too few iterations')
  if (iterations > iterationsMax) refuse('UNACCEPTABLE_CREDENTIAL', 'Too many iterations')
  if (saltedPassword.length === 0) {
    refuse('UNACCEPTABLE_CREDENTIAL', 'Salted password must not be empty')
  }
  const { storedKey, serverKey } = scramKeys(digest, saltedPassword)
  const credential = { name, mechanism, salt, storedKey, serverKey, iterations }
  return record('userScramCredential', 0, credential)
}

function check(name: string, number: number) {
  if (name === '') refuse('UNACCEPTABLE_CREDENTIAL', 'Username must not be empty')
  const found = Object.values(scramMechanisms).find((each) => each.number === number)
  return found ?? refuse('UNSUPPORTED_SASL_MECHANISM', 'Unknown SCRAM mechanism')
}
