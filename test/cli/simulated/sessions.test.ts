/** Plays the tables in the text files beside this one. README.md describes their format. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { supportOf } from '../../../src/broker/configs/supported-configs.ts'
import { SimulatedCluster } from './cluster.ts'
import { Shell } from './shell.ts'
import { describeBadRow, parseTable, playRows, recordRows } from './table.ts'

const isRecording = process.env.JACKDAW_RECORD === '1'
const recordHint = 'If the new output is right, accept it with "JACKDAW_RECORD=1 npm test".'

const locate = (file: string) => new URL(file, import.meta.url)
const read = (file: string) => readFileSync(locate(file), 'latin1')

const sessions = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith('.txt'))
  .flatMap((file) =>
    parseTable(read(file), file).map(
      ({ title }, index) => [`${file}: ${title}`, file, index] as const,
    ),
  )

test.for(sessions)('%s', async ([, file, index]) => {
  // Recording an earlier session moves the lines of this one.
  const text = read(file)
  const { settings, rows } = parseTable(text)[index]!
  const pairs = settings.match(/\S+/g)?.map((setting) => setting.split('=')) ?? []
  const { brokers = '1', ...config } = Object.fromEntries(pairs)
  expect(Object.keys(config).filter((name) => !supportOf('broker', name))).toEqual([])
  const shell = new Shell(await SimulatedCluster.start(Number(brokers), config))
  const badRows = await playRows(rows, (command) => shell.run(command))
  const hasError = badRows.some(({ output }) => output === null)
  if (badRows.length > 0 && isRecording && !hasError) {
    if (read(file) !== text) expect.fail(`${file} was edited meanwhile, so it wasn't recorded`)
    writeFileSync(locate(file), recordRows(text, badRows), 'latin1')
  } else if (badRows.length > 0) {
    const report = badRows.map((badRow) => describeBadRow(file, badRow))
    expect.fail([...report, ...(hasError ? [] : [recordHint])].join('\n'))
  }
  expect(shell.listFailedJobs()).toEqual([])
})
