/** The command that Jackdaw suggests for every row of its table of guesses, with sample values. */
import { correct } from '../../src/cli/program/guesses/correct.ts'
import { flags } from '../../src/cli/program/guesses/flags.ts'
import { listPatterns } from '../../src/cli/program/guesses/match-phrase.ts'
import { type Phrase, phrases } from '../../src/cli/program/guesses/phrases.ts'
import {
  type Bindings,
  fill,
  listPlaceholders,
} from '../../src/cli/program/guesses/placeholders.ts'
import { findSyntax } from '../../src/cli/program/guesses/syntax.ts'
import { scriptedMachine } from '../cli/machine.ts'

export const samples = {
  N: '1',
  M: '1',
  SHIFT: '-1',
  PARTITION: '0',
  TOPIC: 'orders',
  LONE_TOPIC: 'orders',
  GROUP: 'billing',
  NAME: 'other',
  TEXT: '60000',
  FILE: 'order.proto',
  PATH: 'lines.txt',
  CONFIG: 'retention.ms=86400000',
  TOPIC_CONFIG: 'retention.ms=86400000',
  WORDS: '60000',
  HEADER: 'other',
  VALUE: '60000',
  HEADERS: 'a=b,c:d',
  TOPICS: 'orders,typed',
  SCHEMA: 'order.proto',
  DURATION: '2d',
  TIME: '1700000000000',
  START: '1700000000000',
  END: '2099-01-01T00:00:00Z',
  HOST: '127.0.0.1',
  ADDRESS: '127.0.0.1:9092',
  URL: 'http://registry',
  KIND: 'hex',
  SEPARATOR: ':',
  SIGN: ':',
} satisfies Bindings

/** What a user types before an option of each command. */
const starts: Record<string, string> = {
  'consume TOPIC --tail': 'tail orders',
  consume: 'consume orders',
  produce: 'produce inbox',
  'console-producer': 'console-producer --topic inbox',
  'console-consumer': 'console-consumer --topic orders',
  'dump-log': 'dump-log --topic orders',
  find: 'find orders',
  lag: 'lag billing',
  'groups reset': 'groups seek billing',
  'groups delete': 'groups delete billing',
  'consumer-groups --delete-offsets': 'group offset-delete billing -t orders',
  'topics alter TOPIC --partitions TOTAL': 'topics add-partitions orders',
  'topics describe': 'topics describe orders',
  topics: 'topics create fresh',
  'topics alter': 'topics alter-config orders',
  'configs --alter': 'alter broker 1',
  'configs --describe': 'topics config orders',
  'delete-records --offset-json-file /dev/stdin': 'topics trim orders -o 1 -p 0',
  'delete-records': 'purge orders',
  'clusters add': 'profile create staging',
  'schemas register': 'schemas register --subject other',
  'user add': 'user add ann',
  'producer-perf-test': 'bench inbox',
  '*': 'topic describe orders',
}

/** The rows for which the start and the samples make no sensible line, by command and option. */
const lines: Record<string, string> = {
  'consume -b LONE_TOPIC': 'consume -b orders',
  'consume -f LONE_TOPIC': 'consume -f orders',
  'consume -C': 'consume orders -u',
  'consume --proto-file FILE': 'consume typed --proto-file order.proto',
  'consume --proto-type NAME': 'consume typed --proto-file order.proto --proto-type Order',
  'consume --key-proto-type NAME': 'consume typed --key-format order.proto --key-proto-type Order',
  'consume --config CONFIG': 'consume orders --config client.id=a',
  'produce --key-column NAME': 'produce inbox {"id":1} --key-column id',
  'produce --key-encoding hex': 'produce inbox a -k ff --key-encoding hex',
  'produce --delimiter TEXT': 'produce inbox --parse-key --delimiter ,',
  'produce -l': 'produce inbox -l -k a lines.txt',
  'produce --null-value': 'produce inbox -k a --null-value',
  'produce --compression TEXT': 'produce inbox --compression gzip',
  'console-producer -X compression.type=TEXT':
    'console-producer --topic inbox -X compression.type=gzip',
  'console-producer --compression TEXT': 'console-producer --topic inbox --compression gzip',
  'produce --config CONFIG': 'produce inbox --config linger.ms=1',
  'produce --value-schema FILE': 'produce typed {} --value-schema order.proto',
  'produce --value-format avro': 'produce typed {} --value-format avro',
  'produce --schema-id topic': 'produce typed {} --schema-id topic',
  'produce --proto-type NAME': 'produce typed {} --schema order.proto --proto-type Order',
  'produce --key-proto-type NAME':
    'produce keyed {} -k {} --schema order.proto --key-schema order.proto --key-proto-type Order',
  'groups reset --topics TOPICS': 'groups rewind billing --topics orders,typed',
  'groups reset -e': 'groups reset billing --to-earliest -e',
  'groups reset --all-partitions': 'groups rewind billing --all-partitions',
  'groups reset -p PARTITION': 'groups rewind billing -t orders -p 0',
  'topics -p N': 'topics --create --topic fresh -p 2',
  'topics -r N': 'topics --create --topic fresh -r 1',
  'topics -c CONFIG': 'topics create fresh -k segment.ms=60000',
  'topics --name TOPIC': 'topics create --name fresh',
  'topics --partition-assignments TEXT': 'topics create fresh --partition-assignments 1',
  'topics --cleanup-policy TEXT': 'topics create fresh --cleanup-policy compact',
  'produce --max-message-bytes N': 'produce inbox --max-message-bytes 1000000',
  'configs --alter --set CONFIG': 'alter broker 1 --set log.retention.ms=7d',
  'topics alter --delete NAME': 'topics alter-config orders --delete retention.ms',
  'topics alter --no-confirm': 'topics alter-config orders -s retention.ms=7d --no-confirm',
  'get-offsets -t TOPIC:PARTITION:TEXT': '-Q -t orders:0:-1',
  'start --data-dir TEXT': 'start --data-dir home',
  'start -p N': 'start -p 2',
  'start --set CONFIG': 'start --set num.partitions=1',
  'producer-perf-test --size N': 'bench inbox -n 1 --size 5',
  'producer-perf-test --rate N': 'bench inbox -n 1 --rate 100',
  '* -X CONFIG': 'consume orders -X client.id=a',
  '* -F FILE': 'topics list -F client.properties',
  '* --schema-registry URL': 'consume orders --schema-registry http://registry',
  '* -t TOPIC': 'topics describe -t orders',
  '* -g GROUP': 'consumer-groups --describe -g billing',
  '* -y': 'delete-records --topic orders -y',
}

/** The same for phrases, by their command. */
const phraseLines: Record<string, string> = {
  'topics describe TOPIC,...': 'topics describe orders typed',
  'topics alter TOPIC --partitions N': 'topics add-partitions orders 4',
  'topics alter TOPIC --partitions TOTAL': 'topics add-partitions orders --num 1',
  'topics delete .*': 'delete all topics',
  'delete-records --topic TOPIC': 'purge orders',
  'topics alter TOPIC --delete-config NAME': 'topic rm-config orders retention.ms',
  'groups delete GROUP...': 'groups rm billing audit',
  'produce TOPIC --file FILE': '-P -t inbox lines.txt',
  'topics alter TOPIC --config retention.ms=DURATION': 'set retention orders 2d',
  'consume TOPIC --from-beginning --output plain': '-C -t orders',
  'consume TOPIC --tail N=10 --follow': 'tail orders 1 -f',
  'produce TOPIC --input plain': '-P -t inbox',
  'redrive TOPIC': 'dlq unused',
  'apply FILE': 'import topics.yaml',
  'schemas show NAME': 'schema get typed-value',
  'cluster list-endpoints': 'status --cluster other',
  'produce TOPIC < FILE': 'restore inbox lines.txt',
  'schemas register SCHEMA --subject NAME': 'schema create order.proto --subject other',
  'why [NAME]': 'diagnose',
  reset: 'cluster purge',
}

export interface Sample {
  readonly typed: readonly string[]
  readonly command: string | null
}

async function sample(typed: readonly string[]): Promise<Sample> {
  return { typed, command: (await correct(typed, scriptedMachine()))?.command ?? null }
}

async function samplePhrase(phrase: Phrase): Promise<Sample> {
  const template = phrase[1]!
  if (template in phraseLines) return sample(phraseLines[template]!.split(' '))
  if (template.includes('<<')) return sample(starts[template.split(' <<')[0]!]!.split(' '))
  const operands = template
    .split(' ')
    .flatMap(listPlaceholders)
    .map((name) => fill(name, samples))
  const expected = fill(template.replace(/[[\]]|\.\.\.|(?<=N)=\d+/g, ''), samples)
  for (const pattern of listPatterns(phrase)) {
    const slots = pattern.map((slot) => slot.replace('+', '').split('|')[0]!)
    const [lead, options] = [
      slots.filter((word) => word[0] !== '-'),
      slots.filter((word) => word[0] === '-'),
    ]
    const found = await sample([...lead, ...operands.slice(0, 1), ...options, ...operands.slice(1)])
    if (found.command === `jackdaw ${expected}`) return found
  }
  return { typed: [template], command: null }
}

const hasCommand = ([, ours]: Phrase) => ours !== null

export function listSamples(): Promise<Sample[]> {
  const ofFlags = Object.entries(flags).flatMap(([command, rows]) =>
    rows.filter(hasCommand).map(([typed]) => {
      const [flag = '', form] = typed
        .replace('!', '')
        .split(' ')
        .map((part) => part.split('|')[0]!)
      const option = form === undefined ? [flag] : [flag, fill(form, samples)]
      const line = lines[[command, flag, form ?? []].flat().join(' ')]
      const words = line?.split(' ') ?? [...(starts[command] ?? command).split(' '), ...option]
      return sample(words)
    }),
  )
  return Promise.all([...phrases.filter(hasCommand).map(samplePhrase), ...ofFlags])
}

/** Every spelling of the rows that apply to an option which the command has. */
export async function listRejectedValues(): Promise<string[][]> {
  const all = Object.entries(flags).flatMap(([command, rows]) =>
    rows.filter(hasCommand).flatMap(([typed]) => {
      if (!typed.startsWith('!')) return []
      const [names = [], forms = []] = typed
        .slice(1)
        .split(' ')
        .map((part) => part.split('|'))
      const start = (typed.includes('LONE') ? command : starts[command]!).split(' ')
      if (names.includes('--delimiter')) start.push('--parse-key')
      return names.flatMap((name) => forms.map((form) => [...start, name, fill(form, samples)]))
    }),
  )
  const syntaxes = await Promise.all(all.map(findSyntax))
  return all.filter((words, index) => syntaxes[index]?.options.has(words.at(-2)!))
}
