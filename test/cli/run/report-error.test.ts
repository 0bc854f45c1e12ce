import { expect, test } from 'vitest'
import { notConstructed } from '../../../src/cli/connect/consumer-options.ts'
import { reportError } from '../../../src/cli/run/report-error.ts'
import { traced } from '../../../src/cli/run/reports.ts'
import { parseChanges } from '../../../src/cli/tools/configs/changes.ts'
import { tool as consoleConsumer } from '../../../src/cli/tools/console-consumer/console-consumer.ts'
import { offsetInName } from '../../../src/cli/tools/dump-log/named-file.ts'
import { parseRule } from '../../../src/cli/tools/get-offsets/filter.ts'
import { parseBrokers } from '../../../src/cli/tools/reassign-partitions/plan-file.ts'
import { parseTopicConfigs } from '../../../src/cli/tools/topics/topic-options.ts'
import { findTool, toolNames } from '../../../src/cli/tools.ts'
import {
  executionError,
  illegalArgument,
  javaError,
  noSuchFile,
} from '../../../src/compat/exceptions.ts'
import { parseUuid } from '../../../src/compat/java/uuid.ts'
import { ToolError } from '../../../src/compat/tool-error.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { scriptedMachine } from '../machine.ts'

const invalidGroup = javaError(
  'org.apache.kafka.common.errors.InvalidGroupIdException',
  'The group id is invalid.',
)

test.each<{ error: Error; line: string; why: string }>([
  {
    error: notConstructed(illegalArgument('the reason')),
    line: 'Failed to construct kafka consumer: the reason',
    why: 'an error without a reason of its own gets that of its cause',
  },
  {
    error: traced(notConstructed(illegalArgument('the reason'))),
    line: 'Failed to construct kafka consumer: the reason',
    why: 'the same if the tool has another text for scripts',
  },
  {
    error: executionError(invalidGroup),
    line: 'The group id is invalid.',
    why: 'the names of Java classes are left out',
  },
  {
    error: new ToolError('What was tried. The group id is invalid.', { cause: invalidGroup }),
    line: 'What was tried. The group id is invalid.',
    why: 'a cause is not repeated',
  },
  {
    error: traced(noSuchFile('client.properties')),
    line: 'there is no file client.properties',
    why: 'a missing file is reported as missing',
  },
  {
    error: traced(executionError(new KafkaError('CLUSTER_AUTHORIZATION_FAILED', ''))),
    line: 'Cluster authorization failed.',
    why: 'an error that the broker sent without a text has that of its code',
  },
  {
    error: new KafkaError('NETWORK_EXCEPTION', 'nobody answers', {
      cause: new Error('ECONNREFUSED'),
    }),
    line: 'nobody answers',
    why: 'our own messages need no cause',
  },
])('a terminal gets one line: $why', ({ error, line }) => {
  const machine = scriptedMachine({ terminal: true })
  expect(reportError(error, { tool: consoleConsumer, machine })).toBe(1)
  expect(machine.out()).toBe('')
  expect(machine.err().split('\n')[0]).toBe(`jackdaw console-consumer: ${line}`)
})

test.each([
  [() => parseBrokers('x'), '"x" is not a valid number'],
  [() => parseRule('orders:99999999999'), '"99999999999" is not a valid number'],
  [() => offsetInName('old.log'), 'the name old.log does not begin with an offset'],
  [() => parseChanges('a'), '"a" is not name=value'],
  [() => parseTopicConfigs(['a']), '"a" is not name=value'],
  [() => parseUuid('x'), '"x" is not an id'],
])('%s throws a sentence without words of Java: %s', (parse, sentence) => {
  expect(parse).toThrow(sentence)
})

test.each(toolNames)('%s tells a person what to do about an unknown option', async (name) => {
  const tool = await findTool(name)!()
  const machine = scriptedMachine({ argv: ['--nonsense'], terminal: true })
  const error = await tool.run(machine).catch((error: unknown) => error)
  expect(reportError(error, { tool, machine })).toBe(1)
  expect(machine.err()).toMatch(/nonsense.*\n(Try: |Did you mean )/)
})

test('features tells a script about a wrong number with the words of Kafka’s tool', async () => {
  const tool = await findTool('features')!()
  const argv = ['describe', '--node-id', 'x']
  const machine = scriptedMachine({ argv })
  const error = await tool.run(machine).catch((error: unknown) => error)
  expect(reportError(error, { tool, machine })).toBe(1)
  expect(machine.err()).toMatch(/^Command line error: argument --node-id: could not convert 'x'/)
})
