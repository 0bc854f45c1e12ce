import { expect, test } from 'vitest'
import { loadDeclaration } from '../../../src/cli/declarations.ts'
import { findRoute } from '../../../src/cli/program/route.ts'
import { prepareWords } from '../../../src/cli/run/run-tool.ts'
import { toolNames } from '../../../src/cli/tools.ts'
import { scriptedMachine } from '../machine.ts'

const declarations = await Promise.all(toolNames.map(loadDeclaration))
const verbs = /^(list|describe|create|alter|delete|add|remove|generate|execute|renew|verify)$/

test.each(declarations)('each option of $name names its actions, if it has several', (tool) => {
  const { options, actions = [], commands = [] } = tool
  const all = [...actions, ...commands.map(({ name }) => name)]
  if (all.length === 0) {
    expect(options.filter(({ name }) => verbs.test(name)).length).toBeLessThan(2)
    return
  }
  const others = options.filter(({ name }) => !actions.includes(name))
  expect(others.length).toBe(options.length - actions.length)
  expect(others.filter((option) => option.actions === undefined)).toEqual([])
  for (const {
    name,
    actions: named,
    unsafeWith = [],
    mistakenWith = [],
    overriddenBy = [],
  } of others) {
    expect(all, name).toEqual(
      expect.arrayContaining([...(named === 'all' ? [] : named!), ...unsafeWith, ...mistakenWith]),
    )
    expect(
      others.map((other) => other.name),
      name,
    ).toEqual(expect.arrayContaining([...overriddenBy]))
  }
})

/** What `jackdaw` says about a command line before it contacts a cluster. */
async function check(line: string): Promise<string> {
  const machine = scriptedMachine({ argv: line.split(' ') })
  const route = await findRoute(machine)
  if (route.kind !== 'tool') throw new Error(`${line} runs no tool`)
  try {
    const words = await prepareWords(route.tool, { ...route.machine, ...route.translate?.() })
    await route.tool.check(words)
    return machine.err()
  } catch (error) {
    return `refused: ${(error as Error).message}`
  }
}

const kafka = '--bootstrap-server h:1'

test.each([
  ['groups delete g --dry-run', /^refused: delete doesn't support --dry-run/],
  [`consumer-groups --delete --group g --dry-run ${kafka}`, /^refused: --delete doesn't support/],
  [`consumer-groups --delete-offsets --group g --topic t --dry-run ${kafka}`, /^refused/],
  [`share-groups --delete --all-groups --dry-run ${kafka}`, /^refused/],
  ['topics delete t --delete-config retention.ms', /^refused: delete doesn't support --delete-c/],
  ['groups delete g --export', /^refused: delete doesn't support --export/],
  ['groups delete --all-groups --from-file f', /^refused: delete doesn't support --from-file/],
  ['topics delete t --topic-id x', /^refused: delete doesn't support --topic-id/],
  ['topics alter t -p 2 --topic-id x', /^refused: alter doesn't support --topic-id/],
  ['groups reset g --topic t --all-topics --to-latest -y', /^refused: --topic can't be used with/],
  ['consumer-groups --delete --group g --export', /^[^:]*: --export has no effect on --delete\n$/],
  [
    `consumer-groups --reset-offsets --group g --topic t --all-topics --to-latest --execute ${kafka}`,
    /^$/,
  ],
  ['acls --remove --topic t --operation Read --force', /^refused: --operation only selects/],
  ['acls --remove --topic t --operation All --force', /^$/],
  ['topics list --partitions 3', /^refused: --partitions and --list cannot be used together/],
  ['groups delete g --execute', /^jackdaw groups: --execute has no effect on delete\n$/],
  ['topics create t --json', /^jackdaw topics: --json has no effect on create\n$/],
  ['topics list --topic-id x -y', /--topic-id has no effect on list\n.*-y has no effect on list/],
  ['groups reset g --topic t --all-topics --to-latest --dry-run', /--topic has no effect together/],
  ['configs --describe --topic t --add-config-file f', /--add-config-file has no effect on --desc/],
  ['features --output json upgrade --metadata 4.3', /--output has no effect on upgrade/],
  [`consumer-groups --delete --group g --execute ${kafka}`, /^$/],
  [`acls --remove --topic t --operation Read --force ${kafka}`, /^$/],
  [`topics --alter --topic t --config a=b ${kafka}`, /^refused: Option combination/],
  ['groups reset g --to-latest', /^$/],
  ['groups reset g --to-latest --yes', /^$/],
  ['groups reset g --from-file f --execute', /^$/],
  ['consumer-groups --history --describe --group g', /^$/],
  ['lag', /^$/],
  ['lag g --members --json', /^$/],
  ['topics alter t -c a=b --delete-config c', /^$/],
  ['consume t --count', /^refused: unknown option --count$/],
  ['consume sho.* -e', /^refused: the topic name "sho.\*" can't contain "\*"/],
])('jackdaw %s says %s', async (line, expected) => {
  expect(await check(line)).toMatch(expected)
})

test.each(
  declarations.filter(({ options, commands = [] }) =>
    [...options, ...commands.flatMap((command) => command.options)].some(({ name }) =>
      /^(bootstrap-server|broker-list)$/.test(name),
    ),
  ),
)('jackdaw $name takes -b', async ({ name, commands, options }) => {
  const isShared = options.some((option) => /^(bootstrap-server|broker-list)$/.test(option.name))
  const command = commands?.[0]?.name ?? []
  const words = isShared ? ['-b h:1', command] : [command, '-b h:1']
  expect(await check([name, ...words.flat()].join(' '))).not.toMatch(/unknown option|unrecognized/)
})
