import { listTopics } from '../../../client/admin/topics.ts'
import {
  exceptionText,
  executionError,
  illegalArgument,
  javaError,
  javaText,
  wrapErrors,
} from '../../../compat/exceptions.ts'
import { ToolError, usageError } from '../../../compat/tool-error.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { ensureOneScenario } from '../../groups/checks.ts'
import { adminOf, type Run } from '../../groups/requests.ts'
import { deleteInternalTopics, isNamedAsInternal } from '../../groups/streams-topics.ts'
import type { Options } from '../../options/options.ts'
import { adminTool } from '../../run/admin-tool.ts'
import { explainsFailures, isForPerson, revealTerminal } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { withHelp } from '../../run/reports.ts'
import { applies } from '../../run/terminal-rules.ts'
import type { StreamsApplicationResetOption } from './declaration.ts'
import { streamsApplicationResetDeclaration } from './declaration.ts'
import { ensureStopped } from './members.ts'
import { listText, moveOffsets, scenarios, topicsIn } from './offsets.ts'

export const tool = adminTool(streamsApplicationResetDeclaration, {
  check,
  configFile,
  async act({ options, cluster, machine }) {
    const run = { options, admin: adminOf(cluster, cluster.settings.defaultApiTimeoutMs), machine }
    const { stdout, stderr } = machine
    const listed = await wrapErrors(listTopics(cluster))
    const topics = javaHashMapOrder(listed.map(({ name }) => name))
    // A person's mistake is refused before anything changes. Kafka's tool fails on it later.
    if (applies('refuseEarly', revealTerminal(machine))) chooseInternalTopics(options, topics)
    await ensureStopped(run)
    if (options.has('dry-run')) {
      stdout.write(
        '----Dry run displays the actions which will be performed when running Streams Reset Tool----\n',
      )
    }
    const areAllFound = await moveOffsets(run, topics)
    await deleteTopics(run, chooseInternalTopics(options, topics))
    if (isForPerson(machine) && !options.has('dry-run')) {
      stderr.write('Delete the application’s state.dir, too, before it starts again.\n')
    }
    return areAllFound ? 0 : 1
  },
  failure(error) {
    const output = { stderr: `ERROR: ${javaText(error)}\n${exceptionText(error)}` }
    return new ToolError(describeError(error), { output, cause: error })
  },
  parserFailure: withHelp,
})

function check(options: Options<StreamsApplicationResetOption>): void {
  if (!options.has('application-id')) {
    throw usageError('Missing required option(s) [application-id]', '--application-id is missing')
  }
  ensureOneScenario(options, scenarios)
}

function configFile(
  options: Options<StreamsApplicationResetOption>,
  { stdout }: Machine,
): string | undefined {
  if (options.has('config-file')) {
    stdout.write(
      'Option --config-file has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    )
  }
  return options.text('command-config') ?? options.text('config-file')
}

function chooseInternalTopics(
  options: Options<StreamsApplicationResetOption>,
  topics: readonly string[],
): readonly string[] {
  const own = [...topicsIn(options, 'input-topics'), ...topicsIn(options, 'intermediate-topics')]
  const applicationId = options.text('application-id')!
  const inferred = topics.filter(
    (name) => !own.includes(name) && isNamedAsInternal(name, applicationId),
  )
  const named = topicsIn(options, 'internal-topics')
  const other = named.find((name) => !inferred.includes(name))
  if (other === undefined) return named.length > 0 ? named : inferred
  throw illegalArgument(
    'Invalid topic specified in the --internal-topics option. Ensure that the topics specified are all internal topics. Do a dry run without the --internal-topics option to see the list of all internal topics that can be deleted.',
    `${other} is not an internal topic of ${applicationId}, which has ${inferred.join(', ') || 'none'}`,
  )
}

async function deleteTopics({ options, admin, machine }: Run, topics: readonly string[]) {
  const { stdout, stderr } = machine
  const how = topicsIn(options, 'internal-topics').length > 0 ? 'specified' : 'inferred'
  stdout.write(`Deleting ${how} internal topics ${listText(topics)}\n`)
  const failures = options.has('dry-run') ? [] : await deleteInternalTopics(admin, topics)
  for (const { topic, error } of failures) {
    stderr.write(
      explainsFailures(machine)
        ? `${topic}: ${describeError(error)}\n`
        : `ERROR: deleting topic ${topic}\n${exceptionText(executionError(error))}`,
    )
  }
  if (failures.length > 0) {
    throw javaError(
      'java.lang.RuntimeException',
      'Encountered an error deleting one or more topics',
    )
  }
  stdout.write('Done.\n')
}
