/** Other lists of the tools must agree with the table in tools.ts. */
import { accessSync, constants, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { jackdawVersion } from '../../src/base/version.ts'
import { toolOfClass } from '../../src/cli/commands/shims/kafka-home/run-class.ts'
import { toolGroups } from '../../src/cli/program/tool-summaries.ts'
import { confluentTools } from '../../src/cli/tools/confluent.ts'
import { toolNames, tools } from '../../src/cli/tools.ts'
import { projectRoot } from '../support/project.ts'

const read = (path: string) => readFileSync(join(projectRoot, path), 'utf8')

function findSource(command: string) {
  if (command === 'jackdaw') return 'src/cli/main.ts'
  if (command in confluentTools) return 'src/cli/tools/confluent.ts'
  return `src/cli/tools/${command}/${command}.ts`
}

test("package.json's bin lists jackdaw and all tools", () => {
  const { name, bin } = JSON.parse(read('package.json')) as { name: string; bin: object }
  expect(bin).toEqual({
    jackdaw: 'bin/jackdaw',
    // npx runs the command that is named like the package.
    [name.replace(/^@.*\//, '')]: 'bin/jackdaw',
    ...Object.fromEntries(toolNames.map((name) => [`jackdaw-${name}`, `bin/${name}`])),
  })
})

describe.each(['jackdaw', ...toolNames])('%s', (name) => {
  test('has an executable command in bin/, which names its source', () => {
    accessSync(join(projectRoot, 'bin', name), constants.X_OK)
    accessSync(join(projectRoot, findSource(name)))
    const like = read('bin/topics')
      .replace("'../dist/topics.cjs'", `'../dist/${name}.cjs'`)
      .replace('src/cli/tools/topics/topics.ts', findSource(name))
    expect(read(`bin/${name}`)).toBe(like)
  })

  test('is in the list of tools, or in the README', () => {
    const [page, entry] =
      name === 'jackdaw'
        ? ['README.md', '$ jackdaw ']
        : ['docs/reference/cli/README.md', `[${name}]`]
    expect(read(page)).toContain(entry)
  })
})

test('`jackdaw --help` lists every tool in one of its groups', () => {
  const grouped = Object.values(toolGroups).flatMap((tools) => Object.keys(tools))
  expect(grouped.sort()).toEqual([...toolNames].sort())
})

test('`kafka-run-class` knows the Java class of every tool', () => {
  // Confluent's console tools have the classes of Kafka's.
  const withClass = toolNames.filter((name) => !name.includes('-console-'))
  expect(Object.values(toolOfClass).sort()).toEqual([...withClass].sort())
})

test('`jackdaw --version` prints the version of the package', () => {
  expect(jackdawVersion).toBe(JSON.parse(read('package.json')).version)
})

test.each(Object.entries(tools))('the table loads %s under its own name', async (name, load) => {
  expect((await load()).declaration.name).toBe(name)
})
