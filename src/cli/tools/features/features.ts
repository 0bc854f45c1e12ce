import { repeated } from '../../../base/repeated.ts'
import {
  type ClusterFeatures,
  describeFeatures,
  type UpgradeType,
  updateFeatures,
} from '../../../client/admin/features.ts'
import { javaText, textOf, wrapErrors } from '../../../compat/exceptions.ts'
import { left } from '../../../compat/java/text.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { type Shown, show } from '../../output/show.ts'
import { type Command, commandTool } from '../../run/command-tool.ts'
import type { FeaturesOption } from './declaration.ts'
import { featuresDeclaration } from './declaration.ts'
import {
  defaultVersion,
  type Levels,
  levelsOf,
  levelText,
  needsOf,
  parseLevel,
  parseLevels,
  versionNamed,
} from './levels.ts'

const describe: Command<FeaturesOption> = async ({ options, withCluster, form }) => {
  const nodeId = options.integer('node-id')
  if (nodeId !== undefined && nodeId < 0) {
    throw new ToolError(`Invalid node id ${nodeId}: must be non-negative.`)
  }
  return withCluster(async (cluster, machine) => {
    await show(shown(await wrapErrors(describeFeatures(cluster, { nodeId }))), { form, machine })
  })
}

function shown({ features, epoch }: ClusterFeatures): Shown {
  const sorted = [...features].sort((a, b) => (a.name < b.name ? -1 : 1))
  const shownEpoch = epoch < 0n ? '-' : String(epoch)
  const rows = sorted.map(({ name, minVersion, maxVersion, level }) => [
    name,
    ...[minVersion, maxVersion, level].map((each) => levelText(name, each)),
  ])
  return {
    json: () => ({ epoch: epoch < 0n ? null : epoch, features: sorted }),
    plain: () =>
      rows
        .map(
          ([name, min, max, level]) =>
            `Feature: ${left(name, 40)}  SupportedMinVersion: ${left(min, 15)}  SupportedMaxVersion: ${left(max, 15)}  FinalizedVersionLevel: ${left(level, 15)}  Epoch: ${shownEpoch}\n`,
        )
        .join(''),
    table: () => ({
      head: ['FEATURE', 'MIN', 'MAX', 'LEVEL'],
      rows,
      shapes: ['left', 'right', 'right', 'right'],
    }),
  }
}

type Verb = 'upgrade' | 'downgrade' | 'disable'

const changeLevels =
  (verb: Verb): Command<FeaturesOption> =>
  async ({ options, withCluster, machine: { stdout } }) => {
    const levels =
      verb === 'disable'
        ? levelsToDisable(options.all('feature'))
        : parseLevels(options, verb, (text) => stdout.write(text))
    if (verb !== 'disable') ensureAskable(levels, verb)
    const type = options.has('unsafe') ? 'unsafeDowngrade' : 'safeDowngrade'
    return withCluster((cluster, machine) => {
      const how = {
        type: verb === 'upgrade' ? 'upgrade' : (type satisfies UpgradeType),
        validateOnly: options.has('dry-run'),
      } as const
      return change(verb, updateFeatures(cluster, levels, how), { levels, ...how, machine })
    })
  }

/** Refuses levels that Kafka's client does not send. */
function ensureAskable(levels: Levels, verb: Verb): void {
  if ([...levels.keys()].some((name) => name === '')) {
    throw new ToolError('Provided feature can not be empty.')
  }
  for (const level of levels.values()) {
    if (level === 0 && verb === 'upgrade') {
      throw new ToolError(
        `The upgradeType flag should be set to SAFE_DOWNGRADE or UNSAFE_DOWNGRADE when the provided maxVersionLevel:${level} is < 1.`,
      )
    }
    if (level < 0) throw new ToolError('Cannot specify a negative version level.')
  }
}

function levelsToDisable(names: readonly string[]): Levels {
  if (names.length === 0) throw new ToolError('You must specify at least one feature to disable')
  const [twice] = repeated(names)
  if (twice !== undefined) throw new ToolError(`Feature ${twice} was specified more than once.`)
  return new Map(names.map((name) => [name, 0] as const).sort(([a], [b]) => (a < b ? -1 : 1)))
}

async function change(
  verb: Verb,
  answer: ReturnType<typeof updateFeatures>,
  {
    levels,
    validateOnly,
    machine: { stdout, stderr },
  }: {
    levels: Levels
    validateOnly: boolean
    machine: Parameters<Command<FeaturesOption>>[0]['machine']
  },
): Promise<number> {
  const results = await answer
  const [could, was] = validateOnly ? ['Can not', 'can be'] : ['Could not', 'was']
  let failures = 0
  for (const [name, level] of levels) {
    const to = verb === 'disable' ? '' : ` to ${level}`
    const result = results.get(name)!
    if (result.ok) {
      stdout.write(`${name} ${was} ${verb}d${to}.\n`)
      continue
    }
    failures++
    stdout.write(`${could} ${verb} ${name}${to}. ${result.error.message}\n`)
  }
  if (failures === 0) return 0
  stderr.write(`${failures} out of ${levels.size} operation(s) failed.\n`)
  return 1
}

const versionMapping: Command<FeaturesOption> = async ({ options, form, machine }) => {
  const asked = options.text('release-version')
  const version = asked === undefined ? defaultVersion() : versionNamed(asked)
  const levels = [...levelsOf(version)]
  const note = (name: string) => (name === 'metadata.version' ? ` (${asked ?? version.name})` : '')
  await show(
    {
      json: () => Object.fromEntries(levels),
      plain: () => levels.map(([name, level]) => `${name}=${level}${note(name)}\n`).join(''),
      table: () => ({
        head: ['FEATURE', 'LEVEL'],
        rows: levels.map(([name, level]) => [name, levelText(name, level)]),
        shapes: ['left', 'right'],
      }),
    },
    { form, machine },
  )
}

const dependencies: Command<FeaturesOption> = async ({ options, form, machine }) => {
  const found = options.all('feature').map((text) => {
    const wanted = parseLevel(text)
    return { ...wanted, needs: needsOf(wanted) }
  })
  const full = (name: string, level: number) =>
    name === 'metadata.version'
      ? `${name}=${level} (${levelText(name, level)})`
      : `${name}=${level}`
  await show(
    {
      json: () => found.map((each) => ({ ...each, needs: Object.fromEntries(each.needs) })),
      plain: () =>
        found
          .map(({ name, level, needs }) =>
            needs.length === 0
              ? `${full(name, level)} has no dependencies.\n`
              : `${full(name, level)} requires:\n${needs.map(([other, least]) => `    ${full(other, least)}\n`).join('')}`,
          )
          .join(''),
      table: () => ({
        head: ['FEATURE', 'LEVEL', 'NEEDS'],
        rows: found.map(({ name, level, needs }) => [
          name,
          String(level),
          needs.map(([other, least]) => full(other, least)).join(', ') || '-',
        ]),
        shapes: ['left', 'right', 'prose'],
      }),
    },
    { form, machine },
  )
}

const helpHint = 'Type --help for help.'

/** Kafka's tool prints errors in the command line without a line end. */
function parserFailure(error: ToolError): ToolError {
  const isServer = /^one of the arguments --bootstrap-server/.test(error.message)
  const missing = 'You must specify either --bootstrap-controller or --bootstrap-server.'
  // If a person gets another sentence than a script, the parser's own error is the cause.
  const fault = isServer ? missing : describeError(error.cause ?? error)
  const stderr = `Command line error: ${fault}. ${helpHint}`
  return new ToolError(isServer ? missing : error.message, { output: { stderr }, cause: error })
}

function failure(error: unknown): ToolError {
  const isOfController = error instanceof KafkaError && error.error === 'MISMATCHED_ENDPOINT_TYPE'
  const stderr = `${isOfController ? javaText(error) : textOf(error)}\n`
  return new ToolError(describeError(error), { output: { stderr }, cause: error })
}

export const tool = commandTool(featuresDeclaration, {
  commands: {
    describe,
    upgrade: changeLevels('upgrade'),
    downgrade: changeLevels('downgrade'),
    disable: changeLevels('disable'),
    'version-mapping': versionMapping,
    'feature-dependencies': dependencies,
  },
  offlineCommands: ['version-mapping', 'feature-dependencies'],
  failure,
  parserFailure,
})
