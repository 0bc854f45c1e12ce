/** What the GitHub workflows promise, as far as their files show it. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { projectRoot } from '../support/project.ts'

const folder = join(projectRoot, '.github', 'workflows')
const read = (name: string) => readFileSync(join(folder, name), 'utf8')

test.each(readdirSync(folder))('%s names a major version of Node.js, never an alias', (name) => {
  const versions = [...read(name).matchAll(/node-version: ([^$\n]+)\n/g)].flatMap(([, value]) =>
    parse(value!),
  )
  expect(versions).not.toEqual([])
  expect(versions.filter((version) => !Number.isInteger(version))).toEqual([])
})

test('every world but --disasters gets new seeds each night, which no release waits for', () => {
  const usage = readFileSync(join(projectRoot, 'test', 'sim', 'main.ts'), 'utf8')
  const worlds = /whole brokers:\n(.*?)\n\n/s.exec(usage)![1]!.match(/(?<=^ {2})--\w+/gm)!
  const { on, jobs } = parse(read('seeds.yml'))
  const checks = jobs.explore.strategy.matrix.check.join('\n')
  expect(worlds.filter((world) => !checks.includes(` ${world} `))).toEqual(['--disasters'])
  expect(Object.keys(on)).toEqual(['schedule', 'workflow_dispatch'])
})

test.each([
  ['linux.yml', 'quick'],
  ['linux.yml', 'thorough'],
  ['nightly.yml', 'compare'],
])('%s allows user namespaces before the tests of %s, and lists their skips', (name, job) => {
  const { env, jobs } = parse(read(name))
  const commands = jobs[job].steps.map(({ run }: { run?: string }) => run).join('\n')
  expect(commands).toMatch(/apparmor_restrict_unprivileged_userns=0.*npm ci/s)
  expect(env).toMatchObject({ JACKDAW_LIST_SKIPS: '1' })
})
