/** `-h` of the four main tools, under each name that they are started with. */
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { projectRoot } from '../../support/project.ts'
import { newSession } from '../session.ts'

test.each(['topics', 'console-producer', 'console-consumer', 'consumer-groups'])(
  "%s -h is one screen under Jackdaw's names, and an error under Kafka's",
  async (tool) => {
    const { sh, folder, end } = newSession()
    onTestFinished(end)
    for (const name of [`jackdaw-${tool}`, `kafka-${tool}.sh`]) {
      symlinkSync(join(projectRoot, 'bin', tool), join(folder, name))
    }
    for (const called of [`jackdaw ${tool}`, tool, `./jackdaw-${tool}`]) {
      const name = called.replace('./', '')
      const { stdout, ...ended } = await sh(`${called} -h`)
      expect(ended).toEqual({ code: 0, stderr: '' })
      expect(stdout).toContain(`\n  ${name} --`)
      expect(stdout).toMatch(/^(.{0,80}\n){10,23}$/)
      expect(stdout).toContain(`Run "${name} --help" for more.`)
    }
    const launcher = await sh(`./kafka-${tool}.sh -h 2>&1`)
    expect(launcher.stdout).toContain('h is not a recognized option')
    expect(launcher.code).toBe(1)
  },
)
