import { capitalize, joinSome, plural } from '../../../base/format.ts'
import { groupBy } from '../../../base/group-by.ts'
import {
  type Elected,
  type ElectionType,
  electLeaders,
} from '../../../client/admin/elect-leaders.ts'
import { comparePartitions, keyOf } from '../../../client/topic-partition.ts'
import { javaError, javaText } from '../../../compat/exceptions.ts'
import { javaHashMapOrder, topicPartitionHash } from '../../../protocol/java-hash-map.ts'
import { describeOfflineBrokers } from '../../connect/offline-brokers.ts'
import { refuseTogether } from '../../options/checks.ts'
import { isScreen } from '../../output/form.ts'
import { type Shown, show } from '../../output/show.ts'
import { formatTable } from '../../output/table.ts'
import { adminTool } from '../../run/admin-tool.ts'
import { traced } from '../../run/reports.ts'
import { leaderElectionDeclaration } from './declaration.ts'
import { electionRequest, ensureComplete } from './request.ts'

/** With more partitions, a terminal gets a line for each outcome. */
const listedPartitionsMax = 20
const namesMax = 3

export const tool = adminTool(leaderElectionDeclaration, {
  check(options, { needsServer }) {
    refuseTogether(options, 'admin.config', ['command-config'])
    ensureComplete(options, { needsServer })
    return electionRequest(options)
  },
  async act(run) {
    const { cluster, form, machine } = run
    const { type, partitions } = run.wanted
    const results = await electLeaders(cluster, type, partitions)
    const all = shown(type, results)
    if (!isScreen(form, machine) || results.length === 0) await show(all, { form, machine })
    else {
      const hasFailures = results.some((result) => outcome(result) === 'failed')
      const offline = hasFailures ? [...(await describeOfflineBrokers(run)).values()] : []
      const notes = offline.map((sentence) => `${capitalize(sentence)}.`)
      const table = all.table()
      const isFolded = results.length > listedPartitionsMax
      const sheet = isFolded
        ? { ...table, rows: [], notes: [...summarize(results), ...notes] }
        : { ...table, notes }
      machine.stdout.write(formatTable(sheet, machine))
    }
    ensureElected(results)
  },
  failure: (error) => traced(error),
  configFile(options, { stdout }) {
    const old = options.text('admin.config')
    if (old === undefined) return options.text('command-config')
    stdout.write(
      'Option --admin.config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    )
    return old
  },
})

/** The result for one partition: elected, already led by the right replica, or an error. */
function outcome({ result }: Elected): 'elected' | 'valid' | 'failed' {
  if (result.ok) return 'elected'
  return result.error.error === 'ELECTION_NOT_NEEDED' ? 'valid' : 'failed'
}

function summarize(results: readonly Elected[]): string[] {
  const describe = (elected: Elected) => {
    const { result } = elected
    if (result.ok) return 'elected'
    return outcome(elected) === 'valid' ? 'already the leader' : `failed with ${result.error.error}`
  }
  return [...groupBy(results, describe)].map(([text, alike]) => {
    const names = alike.toSorted(comparePartitions).map(keyOf)
    return `${joinSome(names, namesMax)}: ${text}`
  })
}

function ensureElected(results: readonly Elected[]): void {
  const failures = results.filter((each) => outcome(each) === 'failed').length
  if (failures === 0) return
  throw javaError(
    'org.apache.kafka.tools.AdminCommandFailedException',
    `${failures} replica(s) could not be elected`,
  )
}

function shown(type: ElectionType, results: readonly Elected[]): Shown {
  const whose = (wanted: ReturnType<typeof outcome>) =>
    results.filter((each) => outcome(each) === wanted)
  const inOrder = (all: readonly Elected[]) => javaHashMapOrder(all, { hash: topicPartitionHash })
  const line = (lead: string, all: readonly Elected[]) => {
    const names = inOrder(all).map(keyOf)
    return names.length === 0 ? '' : `${lead} for partitions ${names.join(', ')}\n`
  }
  const reason = ({ result }: Elected) => (result.ok ? '' : javaText(result.error))
  return {
    json: () =>
      results.map((each) => ({
        topic: each.topic,
        partition: each.partition,
        outcome: outcome(each),
        error: each.result.ok || outcome(each) === 'valid' ? null : each.result.error.error,
      })),
    plain: () =>
      line(`Successfully completed leader election (${type})`, whose('elected')) +
      line('Valid replica already elected', whose('valid')) +
      inOrder(whose('failed'))
        .map(
          (each) =>
            `Error completing leader election (${type}) for partition: ${keyOf(each)}: ${reason(each)}\n`,
        )
        .join(''),
    none: 'No partition needs a leader election.\n',
    table: () => ({
      head: ['TOPIC', 'PARTITION', 'OUTCOME', ''],
      rows: results.map((each) => [
        each.topic,
        String(each.partition),
        outcome(each) === 'valid' ? 'already the leader' : outcome(each),
        each.result.ok || outcome(each) === 'valid' ? '' : each.result.error.message,
      ]),
      shapes: ['heading', 'right', 'left', 'prose'],
      verdict: `Elected a new leader for ${whose('elected').length} of ${plural(results.length, 'partition')}.`,
    }),
  }
}
