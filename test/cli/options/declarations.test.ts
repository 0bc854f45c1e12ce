import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { loadDeclarations } from '../../../src/cli/declarations.ts'
import type { OptionDeclaration, ToolDeclaration } from '../../../src/cli/options/declare.ts'
import { helpText } from '../../../src/cli/options/help.ts'
import { kafkaFolder } from '../../support/vectors.ts'

type Reference = {
  name: string
  argument: 'none' | 'optional' | 'required'
  type?: string
  argumentName?: string | null
  default?: string
  deprecated: boolean
  aliases?: string[]
}

type ToolReference = {
  parser: string
  options: Reference[]
  subcommands?: Record<string, { options: Reference[] }>
}

const read = (name: string) =>
  JSON.parse(readFileSync(join(kafkaFolder, 'reference', name), 'utf8')) as object

const reference = {
  ...read('cli-options.json'),
  ...read('more-tools-options.json'),
} as Record<string, ToolReference>

// What Kafka 4.4 adds.
const added: Record<string, string[]> = {
  'kafka-cluster': ['unregister-controller', 'api-versions'],
  'kafka-metadata-quorum': ['unregister'],
  'kafka-share-groups': ['to-offset', 'to-current', 'from-file', 'export'],
  'kafka-streams-groups': ['topology'],
  'kafka-producer-perf-test': ['key-distribution', 'record-key-range', 'random-seed'],
  'kafka-verifiable-consumer': ['close-timeout'],
  'kafka-verifiable-share-consumer': ['ack-pattern'],
}
const withoutAdded = <T extends { name: string }>(
  { kafkaName }: ToolDeclaration,
  all: readonly T[],
) => all.filter(({ name }) => !added[kafkaName]?.includes(name))

const tools = await loadDeclarations()

// The tool supports this option, but the help of Kafka 4.3.1 and so the reference lack it.
const unlisted = ['partition-size-limit-per-response']

// The reference lacks the tools that take arguments by position.
const isListed = ({ kafkaName }: ToolDeclaration) => reference[kafkaName] !== undefined

// For some tools, the reference has only the names of the commands and not their options.
const hasCommands = ({ commands, kafkaName }: ToolDeclaration) =>
  commands !== undefined && reference[kafkaName]?.subcommands !== undefined

describe.each(tools.filter(hasCommands))('$kafkaName', (tool) => {
  const subcommands = reference[tool.kafkaName]!.subcommands!

  test('has the commands of Kafka 4.3.1', () => {
    expect(withoutAdded(tool, tool.commands!).map(({ name }) => name)).toEqual(
      Object.keys(subcommands),
    )
  })

  test.each(withoutAdded(tool, tool.commands!))(
    '$name has the options of Kafka 4.3.1',
    ({ name, options }) => {
      const wanted = subcommands[name]!.options.filter((each) => each.name !== '--help')
      const shapes = withoutAdded(tool, options).map(shape).map(untyped)
      expect(shapes.sort(byName)).toEqual(wanted.map(referenceShape).sort(byName))
    },
  )
})

describe.each(tools.filter(isListed))('$kafkaName', (tool) => {
  const theirs = reference[tool.kafkaName]!.options

  test('has every option of Kafka 4.3.1 with the same declaration', () => {
    const ours = withoutAdded(tool, tool.options).filter(
      (each) => !each.ours && !unlisted.includes(each.name),
    )
    const shapes = ours.map(shape).sort(byName)
    const isArgparse = reference[tool.kafkaName]!.parser === 'argparse4j'
    const typed = isArgparse ? shapes.map(untyped) : shapes
    const left = [...unlisted, ...(isArgparse ? ['help'] : [])]
    const wanted = theirs.filter(({ name }) => !left.includes(name.slice(2)))
    expect(typed).toEqual(wanted.map(referenceShape).sort(byName))
  })

  test('has no additional option with the name of a Kafka option', () => {
    const names = theirs.map(({ name }) => name.slice(2))
    expect(tool.options.filter((each) => each.ours && names.includes(each.name))).toEqual([])
  })

  test('has a help text that fits 80 columns and names every option', () => {
    const help = helpText(tool, { own: tool.name, of: (name) => name })
    const tooWide = help.split('\n').filter((line) => line.length > 80 && !line.startsWith('  '))
    expect(tooWide).toEqual([])
    for (const { name } of tool.options) expect(help).toContain(`--${name}`)
  })
})

type Shape = {
  short: string | null
  name: string
  argument: string
  type: string | null
  argumentName: string | null
  default: string | null
  isDeprecated: boolean
}

function shape({ name, argument, deprecated, ...rest }: OptionDeclaration): Shape {
  return {
    short: rest.short ?? null,
    name,
    argument: argument === undefined ? 'none' : argument.optional ? 'optional' : 'required',
    type: argument?.type ?? null,
    argumentName: argument?.name ?? null,
    default: rest.default ?? null,
    isDeprecated: deprecated !== undefined,
  }
}

// The help of argparse4j does not show the type of a value.
const untyped = (shape: Shape): Shape => ({ ...shape, type: null })

/**
 * A perf test's group has a random number, so it differs in every help text. The console producer's
 * buffer is smaller than Kafka's, and its description has the sizes.
 */
const hasOtherDefault = ({ name, default: preset }: Reference): boolean =>
  name === '--max-memory-bytes' || preset?.startsWith('perf-consumer-') === true

function referenceShape(option: Reference): Shape {
  return {
    short: option.aliases?.[0]?.slice(1) ?? null,
    name: option.name.slice(2),
    argument: option.argument,
    type: option.type === 'choice' ? 'String' : (option.type ?? null),
    argumentName: option.argumentName ?? null,
    default: hasOtherDefault(option) ? null : (option.default ?? null),
    isDeprecated: option.deprecated,
  }
}

function byName(a: Shape, b: Shape): number {
  return a.name < b.name ? -1 : 1
}
