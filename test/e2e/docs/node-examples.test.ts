/** The testing guide's Node.js examples, against the package's own type declarations. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { run } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

test("the testing guide's Node.js examples compile under strict", async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'examples-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const manifest = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8'))
  const installed = join(cwd, 'node_modules', manifest.name)
  mkdirSync(dirname(installed), { recursive: true })
  symlinkSync(projectRoot, installed)
  for (const name of ['kafkajs', '@types']) {
    symlinkSync(join(projectRoot, 'node_modules', name), join(cwd, 'node_modules', name))
  }
  const guide = readFileSync(join(projectRoot, 'docs', 'guides', 'testing.md'), 'utf8')
  const examples = [...guide.matchAll(/^```[jt]s\n(.*?)^```/gms)].map(([, code]) => code!)
  expect(examples.join()).toContain('new Kafka({ brokers: kafka.brokers })')
  for (const [index, code] of examples.entries()) writeFileSync(join(cwd, `${index}.mts`), code)
  const compilerOptions = { strict: true, noEmit: true, module: 'nodenext', types: ['node'] }
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions }))

  const command = join(projectRoot, 'node_modules', '.bin', 'tsc')
  const { code, stdout } = await run({ command, args: [], cwd }, { timeoutMs: 240_000 })
  expect({ code, stdout: String(stdout) }).toEqual({ code: 0, stdout: '' })
})
