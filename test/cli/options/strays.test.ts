/**
 * Words that belong to no option. Kafka's tools ignore them, and ours explain them at a terminal.
 */
import { expect, test } from 'vitest'
import { loadDeclaration } from '../../../src/cli/declarations.ts'
import { parseCommand } from '../../../src/cli/options/argparse.ts'
import { refuseStrays } from '../../../src/cli/options/strays.ts'
import { toolNames } from '../../../src/cli/tools.ts'
import { ToolError } from '../../../src/compat/tool-error.ts'
import { scriptedMachine } from '../machine.ts'

const commas = 'Separate list items with commas and no spaces'

test.each([
  {
    line: 'configs --alter --topic t --add-config retention.ms=1000, cleanup.policy=compact',
    word: 'cleanup.policy=compact',
    hint: `${commas}: --add-config retention.ms=1000,cleanup.policy=compact`,
  },
  {
    line: 'configs --alter --topic t --add-config a=1 b=2 --debug',
    word: 'b=2',
    hint: `${commas}: --add-config a=1,b=2`,
  },
  {
    line: 'topics --create --topic t --config a=1 b=2',
    word: 'b=2',
    hint: 'Repeat the option for each value: --config a=1 --config b=2',
  },
  {
    line: 'topics --create --topic my new orders',
    word: 'new',
    hint: '--topic takes one name',
  },
  {
    line: 'console-consumer --topic=t --where $.a > 5',
    word: "'>'",
    hint: "Quote a value that contains spaces: --where '$.a > 5'",
  },
  {
    line: 'acls --add --topic README.md package.json --operation Read',
    word: 'package.json',
    hint: "The shell expanded * to file names. Quote it: --topic '*'",
  },
  {
    line: 'dump-log --files README.md package.json',
    word: 'package.json',
    hint: `${commas}: --files README.md,package.json`,
  },
  {
    line: 'delegation-tokens --expire --hmac h --expiry-time-period 1d',
    word: '1d',
    hint: '--expiry-time-period takes a number',
  },
  {
    line: 'console-consumer --topic t –from-beginning',
    word: "'–from-beginning'",
    hint: '"–" is not an ASCII hyphen; type --from-beginning',
  },
  {
    line: 'console-consumer —topic t',
    word: "'—topic'",
    hint: '"—" is not an ASCII hyphen; type --topic',
  },
  {
    line: 'consumer-groups --list --state –verbose',
    word: "'–verbose'",
    hint: '"–" is not an ASCII hyphen; type --verbose',
  },
  {
    line: 'console-consumer --topic t --where “$.a > 5”',
    word: "'>'",
    hint: `A shell knows only the straight quotes " and '`,
  },
  {
    line: 'topics --list # all',
    word: "'#'",
    hint: 'To use comments in zsh, run: setopt interactive_comments',
  },
  { line: 'topics list', word: 'list', hint: 'Did you mean --list?' },
  { line: 'topics --describe orders', word: 'orders', hint: 'Did you mean --topic orders?' },
  { line: 'consumer-groups --describe g', word: 'g', hint: 'Did you mean --group g?' },
  {
    line: 'console-consumer --topic t --partition 0 1',
    word: '1',
    hint: '--partition takes one value',
  },
  {
    line: 'console-consumer --topic t --from-beginning true',
    word: 'true',
    hint: '--from-beginning takes no value',
  },
])('`$line` gets a hint at a terminal: $hint', async ({ line, word, hint }) => {
  await expect(refusalOf(line)).resolves.toMatchObject({
    message: `unexpected argument ${word}`,
    hint,
  })
})

test.each(['console-consumer --topic t --from-beginning=false', 'groups --list=x'])(
  '`%s` is refused at a terminal, because the flag takes no value',
  async (line) => {
    const { message } = (await refusalOf(line)) ?? {}
    expect(message).toMatch(/^--(from-beginning|list) takes no value$/)
  },
)

const address = 'Use --bootstrap-server instead, with the address of a broker'
const formatter = 'org.apache.kafka.tools.consumer.OffsetsMessageFormatter'

test.each([
  { line: 'topics --list --zookeeper localhost:2181', name: '--zookeeper', hint: address },
  { line: 'transactions --zookeeper=localhost list', name: '--zookeeper', hint: address },
  { line: 'console-producer --broker-list a:9092 --topic t', name: '--broker-list', hint: address },
  { line: 'verifiable-producer --broker-list a:9092', name: '--broker-list', hint: address },
  {
    line: 'console-consumer --whitelist a.*',
    name: '--whitelist',
    hint: 'Use --include instead',
  },
  { line: 'consumer-groups --new-consumer --list', name: '--new-consumer', hint: 'Remove it' },
  {
    line: 'console-consumer --formatter kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter',
    name: 'kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter',
    hint: `Kafka 4 calls it ${formatter}`,
  },
  {
    line: 'console-consumer --formatter=kafka.coordinator.group.GroupMetadataManager',
    name: 'kafka.coordinator.group.GroupMetadataManager',
    hint: `Kafka 4 calls it ${formatter}`,
  },
  {
    line: 'dump-log --value-decoder-class kafka.serializer.StringDecoder',
    name: 'kafka.serializer.StringDecoder',
    hint: 'Kafka 4 calls it org.apache.kafka.tools.api.StringDecoder',
  },
])('`$line` gets the current name at a terminal', async ({ line, name, hint }) => {
  const message = `Kafka 4 has no ${name}`
  await expect(refusalOf(line)).resolves.toMatchObject({ message, hint })
})

// The words of metadata-shell are its command.
const withoutWords = toolNames.filter((name) => name !== 'metadata-shell')

test.each(withoutWords)('%s refuses a word without an option', async (name) => {
  const declaration = await loadDeclaration(name)
  const command = declaration.commands?.[0]?.name
  const option = declaration.options.find(({ argument }) => argument?.type === 'String')
  const argv = [...(command === undefined ? [`--${option!.name}`, 'x'] : [command]), 'stray']
  expect(() => {
    refuseStrays(scriptedMachine({ argv }), declaration)
    parseCommand(argv, declaration)
  }).toThrow(/unexpected argument stray|unrecognized .*'stray'/)
})

test.each([
  { line: 'e2e-latency localhost:9092 t 100 -1 100', reason: 'the old form has no options' },
  { line: 'producer-perf-test --producer-props a=1 b=2', reason: 'the option takes several words' },
  { line: 'topics --help me', reason: '--help ignores other words' },
  {
    line: 'topics --create --topic orders --partitions -1',
    reason: 'each word belongs to an option',
  },
])('`$line` is not refused: $reason', async ({ line }) => {
  expect(await refusalOf(line)).toBeNull()
})

test.each([['hello'], ['--', '-5']])(
  '`jackdaw produce` takes the words after the topic as the value: %s %s',
  async (...words) => {
    const argv = ['--topic', 't', ...words]
    const declaration = await loadDeclaration('console-producer')
    refuseStrays({ ...scriptedMachine({ argv }), verb: 'produce' }, declaration)
  },
)

async function refusalOf(line: string): Promise<ToolError | null> {
  const [tool = '', ...argv] = line.split(' ')
  try {
    refuseStrays(scriptedMachine({ argv }), await loadDeclaration(tool))
    return null
  } catch (error) {
    if (error instanceof ToolError) return error
    throw error
  }
}
