/** results.tsv, in which workers write a line for each test: name, verdict, seconds and reason. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Result {
  readonly name: string
  readonly verdict: 'pass' | 'fail' | 'n/a'
  readonly reason: string
}

export const getResultsPath = (out: string): string => join(out, 'results.tsv')

const readLines = (out: string): string[] =>
  readFileSync(getResultsPath(out), 'utf8')
    .split('\n')
    .filter((line) => line !== '')

export const readResults = (out: string): Result[] =>
  readLines(out).map((line) => {
    const [name = '', verdict, , reason = ''] = line.split('\t')
    return { name, verdict: verdict as Result['verdict'], reason }
  })

/** A test belongs to the first group that matches its class. */
const groups: readonly (readonly [title: string, pattern: RegExp])[] = [
  ['Share consumers', /^clients\.consumer\.Share/],
  ['Consumers', /^clients\.consumer\./],
  [
    'Producers and transactions',
    /^(clients\.producer\.|tiered\.storage\.integration\.Transactions)/,
  ],
  ['Admin and other clients', /^clients\./],
  ['APIs and security', /^((integration\.)?kafka\.)?(api|admin)\./],
  ['Tools', /^tools\./],
  ['Kafka Streams', /^streams\./],
  ['Brokers and controllers', /./],
]

/** The table of the compatibility page. */
export function formatScore(results: readonly Result[]): string {
  const formatRow = (title: string, members: readonly Result[]) => {
    const classes = new Set(members.map(({ name }) => name.split('#')[0]))
    const counts = ['pass', 'fail', 'n/a'].map(
      (wanted) => members.filter(({ verdict }) => verdict === wanted).length,
    )
    const numbers = [classes.size, ...counts].map((count) => count.toLocaleString('en'))
    return `| ${[title, ...numbers].join(' | ')} |`
  }
  const rows = groups.flatMap((group) => {
    const members = results.filter(
      ({ name }) => groups.find(([, pattern]) => pattern.test(name)) === group,
    )
    return members.length === 0 ? [] : formatRow(group[0], members)
  })
  const header = ['| Group | Classes | Passed | Failed | Not applicable |', '|---|--:|--:|--:|--:|']
  return [...header, ...rows, formatRow('**Total**', results)].join('\n')
}
