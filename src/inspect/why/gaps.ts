/** What `jackdaw why` couldn't check, why, and which broker has it. */
import { listSome, nameBrokers } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import type { Detail, MissingDetail } from '../../client/details.ts'
import { toGap } from '../../client/unavailable.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Facts, Gap } from './facts.ts'

const namesMax = 3

/** Such as `a, b, c and 107 more`. */
export const listNames = (names: readonly string[]): string => listSome(names, namesMax)

type Wanted = Pick<Gap, 'subject'> & Partial<Pick<Gap, 'name' | 'isDetail'>>

const subjectsOfDetails: Partial<Record<Detail, Gap['subject']>> = {
  DescribeConfigs: 'configs',
  DescribeLogDirs: 'disks',
  DescribeProducers: 'transactions',
  DescribeTimeline: 'clients',
  ListTransactions: 'transactional-ids',
}

/** Collects the gaps while the cluster is read. */
export class Gaps {
  readonly #gaps = new Map<string, Gap>()

  list(): Gap[] {
    return [...this.#gaps.values()]
  }

  add(wanted: Wanted, error: KafkaError): void {
    const gap = { name: '', ...wanted, ...toGap(error) }
    this.#gaps.set(`${gap.subject} ${gap.brokers} ${gap.name}`, gap)
  }

  /** For brokers that respond otherwise. `listGaps` adds those that don't. */
  addLateTimelines(ids: readonly number[]): void {
    if (ids.length === 0) return
    const brokers = ids.toSorted((a, b) => a - b)
    const message = `${nameBrokers(brokers)} didn't answer DescribeTimeline in time`
    this.#gaps.set('clients', { subject: 'clients', name: '', reason: 'failed', brokers, message })
  }

  /** Adds the held requests that their readers have done without in silence. */
  addDetails(missing: readonly MissingDetail[]): void {
    for (const { detail, subject: name, error } of missing) {
      const known = this.list().find(({ subject }) => subject === subjectsOfDetails[detail])
      if (known === undefined) this.add({ subject: 'detail', name, isDetail: true }, error)
      // This error counts all the brokers that have held the request.
      else if (known.name === '' && known.brokers.length === 0) this.add(known, error)
    }
  }

  /** Null if the request fails. The other facts are still worth showing. */
  async attempt<T>(wanted: Wanted, request: Promise<T>): Promise<T | null> {
    try {
      return await request
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      if (!isGone(error)) this.add(wanted, error)
      return null
    }
  }
}

const subjects: Record<Gap['subject'], (names: string, isOne: boolean) => string> = {
  cluster: () => 'the cluster',
  clients: (ids) => `what clients did${ids && ` on broker ${ids}`}`,
  groups: () => 'which groups exist',
  name: (name) => `whether a topic or group is named ${name}`,
  group: (names, isOne) => `${isOne ? 'group' : 'groups'} ${names}`,
  topic: (names, isOne) => `${isOne ? 'topic' : 'topics'} ${names}`,
  offsets: (names) => `the offsets of ${names}`,
  records: (names) => `whether records are waiting in ${names}`,
  configs: (names) => `the configs of ${names}`,
  transactions: (names) => `the open transactions in ${names}`,
  'transactional-ids': () => 'the IDs of open transactions',
  disks: () => 'the disks',
  detail: (name) => name,
}

/** Avoids the messages that name an item, which would give each a sentence of its own. */
function describeReason({ reason, brokers, message }: Gap): string {
  if (reason === 'denied') return "you aren't authorized"
  if (reason === 'unsupported') return "the cluster doesn't support the request"
  if (reason === 'leaderless' && brokers.length > 0)
    return `no leader is available on broker ${brokers.join(', ')}`
  return message.replace(/\.$/, '')
}

/** One sentence for each subject and reason, however many names it has. */
export function describeGaps(gaps: readonly Gap[]): string[] {
  const alike = groupBy(gaps, (gap) => `${gap.subject} ${describeReason(gap)}`)
  return [...alike.values()].map((same) => {
    const names = [...new Set(same.map(({ name }) => name))]
    const what = subjects[same[0]!.subject](listNames(names), names.length === 1)
    return `Couldn't check ${what}: ${describeReason(same[0]!)}.`
  })
}

/** Includes the running brokers whose timeline is missing. */
export function listGaps({ gaps = [], timelines, brokers }: Facts): Gap[] {
  const silent = brokers.filter(
    ({ id }) =>
      timelines !== null &&
      !timelines.some(({ brokerId }) => brokerId === id) &&
      !gaps.some((gap) => gap.subject === 'clients' && gap.brokers.includes(id)),
  )
  return [
    ...gaps,
    ...silent.map(
      ({ id, isRunning }): Gap => ({
        ...{
          subject: 'clients',
          name: isRunning ? '' : `${id}`,
          reason: 'unreachable',
          brokers: [id],
        },
        message: `broker ${id} ${isRunning ? "doesn't respond" : 'is down'}`,
        // A broker that is down has no clients.
        isDetail: !isRunning,
      }),
    ),
  ]
}

/** It was deleted in the meantime, or has never existed. */
export const isGone = ({ error }: KafkaError): boolean =>
  ['UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_TOPIC_EXCEPTION', 'GROUP_ID_NOT_FOUND'].includes(error)

/** For details that a broker may refuse or not know. The other facts are still worth showing. */
export async function orEmpty<T>(request: () => Promise<T[]>): Promise<T[]> {
  try {
    return await request()
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}
