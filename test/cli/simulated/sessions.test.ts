/** Plays the tables in the text files beside this one. README.md describes their format. */
import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { supportOf } from '../../../src/broker/configs/supported-configs.ts'
import { compareOutput } from '../../support/compare-output.ts'
import { SimulatedCluster } from './cluster.ts'
import { Shell } from './shell.ts'

const decode = (bytes: string) => Buffer.from(bytes, 'latin1').toString()

const sessions = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith('.txt'))
  .flatMap((file) =>
    readFileSync(new URL(file, import.meta.url), 'latin1')
      .split(/^== /m)
      .slice(1)
      .map((text) => {
        const [head, ...rows] = text.split(/^\$ /m)
        if (head!.trim().includes('\n')) throw new Error(`a row must begin with "$ ": ${head}`)
        const [title, settings = ''] = decode(head!).trim().split(' | ')
        return [`${file}: ${title}`, settings, rows] as const
      }),
  )

test.for(sessions)('%s', async ([, settings, rows]) => {
  const pairs = settings.match(/\S+/g)?.map((setting) => setting.split('=')) ?? []
  const { brokers = '1', ...config } = Object.fromEntries(pairs)
  expect(Object.keys(config).filter((name) => !supportOf('broker', name))).toEqual([])
  const shell = new Shell(await SimulatedCluster.start(Number(brokers), config))
  for (const row of rows) {
    const [line, ...expected] = row.trimEnd().split('\n')
    const output = await shell.run(decode(line!).split('  # ')[0]!)
    const difference = compareOutput(
      expected,
      output.map((text) => `${text}\n`).join(''),
      new Map(),
    )
    if (difference !== null) expect.fail(decode(`$ ${line}\n${difference}\n`))
  }
  expect(shell.listFailedJobs()).toEqual([])
})
