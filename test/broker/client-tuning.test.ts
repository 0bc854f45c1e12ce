/** The architecture page lists the broker's client-specific behaviour, which may only shrink. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { projectRoot } from '../support/project.ts'

/** Remove a file when its client no longer needs it. Never add one. */
const tuned = [
  'broker/checkpoints/old-commits.ts',
  'broker/checkpoints/old-positions.ts',
  'broker/fetching/backlog-pace.ts',
  'broker/metadata/failover.ts',
  'broker/replication/hand-over.ts',
  'broker/replication/leader-catch-up.ts',
]

const read = (path: string) => readFileSync(join(projectRoot, path), 'utf8')
const [, section = ''] =
  /^## Client-specific behaviour\n(.*?)^## /ms.exec(read('docs/internals/architecture.md')) ?? []
const rows = [...section.matchAll(/^\| `(\S+)` \|.*\| `(test\/\S+)`: "(.+)" \|$/gm)].map(
  ([, file = '', testFile = '', title = '']) => ({ file, testFile, title }),
)

const brokerFiles = [
  'broker',
  'log',
  'raft',
  'metadata',
  'partition',
  'groups',
  'transactions',
  'shares',
]
  .flatMap((layer) =>
    readdirSync(join(projectRoot, 'src', layer), { recursive: true }).map(
      (name) => `${layer}/${name}`,
    ),
  )
  .filter((path) => path.endsWith('.ts') && !tuned.includes(path))
const findFiles = (pattern: RegExp) =>
  brokerFiles.filter((path) => pattern.test(read(`src/${path}`))).sort()

test('the architecture page lists exactly the tuned files', () => {
  expect(rows.map(({ file }) => file).sort()).toEqual(tuned)
})

test.each(rows)('$file has the test that the page names', ({ testFile, title }) => {
  expect(read(testFile)).toContain(title)
})

test('no other part of the broker names a client library', () => {
  const libraries =
    /rdkafka|confluent-kafka|kcat|kafkajs|franz|\bkgo\b|sarama|kafka-(go|python)|aiokafka|platformatic/i
  // These two switch the pacing on and off.
  expect(findFiles(libraries)).toEqual([
    'broker/configs/jackdaw-configs.ts',
    'broker/handlers/api-versions.ts',
  ])
})

test("no other part of the broker reads a client's software name, except to report it", () => {
  expect(findFiles(/clientSoftware(Name|Version)\b(?!:)/)).toEqual([
    'broker/handlers/api-versions.ts',
    'broker/timeline/observe.ts',
  ])
})
