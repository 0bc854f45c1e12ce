import { defineConfig, type Plugin } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { level } from './test/support/level.ts'
import { workerCount } from './test/support/workers.ts'

/** Short files with long runs. Vitest starts the largest files first, so these would end last. */
const longRunning = [
  /transcripts\/(kafka|reference)\.test\.ts$/,
  /e2e\/.*\/(clients|connected-writers|guesses|pages|slow|upgrades|verdicts)\.test\.ts$/,
  /inspect\/current\/requests\.test\.ts$/,
  /sim\/world\/(deletions|transactions)\.test\.ts$/,
  /cli\/simulated\/(\w+|large-dumps)\.test\.ts$/,
  // Five times slower in a worker that has compiled many patterns, as V8 then stops optimizing them.
  /cli\/output\/table\.test\.ts$/,
]

/** Files that mostly wait, longest first. Side by side, they would leave the processor idle. */
const waiting = [
  'tools/true-verdicts',
  'broken-clusters/table',
  'tools/wrong-values',
  'groups/groups',
  'broken-clusters/interrupted-writes',
  'tools/script-reads',
  'compose/settings',
  'compose/one-cluster',
  'tools/absent-broker',
  'compose/volumes',
  'groups/lag-agreement',
  'tools/produce/giving-up',
  'broken-clusters/midway',
].map((name) => `/test/e2e/${name}.test.ts`)
const filesPerWait = 10

/** Starts the long files first, and spreads the waiting ones among the others. */
class Sequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const isLong = ({ moduleId }: TestSpecification) =>
      longRunning.some((pattern) => pattern.test(moduleId))
    const waits = waiting.flatMap((path) => files.filter(({ moduleId }) => moduleId.endsWith(path)))
    const order = [
      ...sorted.filter(isLong),
      ...sorted.filter((file) => !isLong(file) && !waits.includes(file)),
    ]
    for (const [index, file] of waits.entries()) order.splice(index * filesPerWait, 0, file)
    return order
  }
}

/** Files that are both quick and thorough. The quick run has fewer seeds. */
const sampled = 'test/inspect/lag/{figures,pauses,stalls,trend}.test.ts'

/** Tests that run dist/, simulate failures or take several seconds: the quick level omits them. */
const thorough = [
  'test/broker/{tls,unauthorized-requests}.test.ts',
  'test/chaos/**/*.test.ts',
  'test/cli/{connect/tls,powershell,tools/console-producer/{live-feed,outages}}.test.ts',
  'test/cli/simulated/{large-dumps,scripts/*}.test.ts',
  'test/client/{enlarged-batches,group}.test.ts',
  'test/drill/{examples,judge-random,snapshot}.test.ts',
  'test/e2e/**/*.test.ts',
  'test/groups/streams/random.test.ts',
  'test/host/stdio.test.ts',
  'test/log/crash/**/*.test.ts',
  'test/log/{restart,reader-in-the-middle,first-segment,interrupted-compaction}.test.ts',
  'test/metadata/placement.test.ts',
  'test/migration/*.test.ts',
  'test/operations/copy/{access,groups,schemas,topics}.test.ts',
  'test/package/notices.test.ts',
  'test/protocol/batch/engine-source.test.ts',
  'test/protocol/fuzz.test.ts',
  'test/schemas/**/bad-input.test.ts',
  'test/schemas/round-trip.test.ts',
  'test/registry/client/round-trip.test.ts',
  'test/registry/core/random.test.ts',
  'test/sim/**/*.test.ts',
  'test/transcripts/*.test.ts',
  'test/inspect/current/*.test.ts',
  'test/inspect/messages/plan.test.ts',
]

/** The one quick file that runs dist/. Its own project spares the others a build. */
const mainJob = 'test/main-job.test.ts'

/** The other tests need a POSIX shell, unix sockets or signals. See `npm run test:windows`. */
const portable = [
  'test/{raft,metadata,partition,groups,transactions,shares}/**/*.test.ts',
  'test/host/windows-disk.test.ts',
  'test/log/{file-names,deletion,cleaner}.test.ts',
]

/** Lets a simulated clock stand still while the source loads a module. See test/cli/simulated. */
const trackImports: Plugin = {
  name: 'track-imports',
  enforce: 'post',
  transform(code, id) {
    if (!id.includes('/src/') || !code.includes('import(')) return null
    const tracked = code.replace(/\bimport\("[^"]+"\)/g, '(globalThis.trackImport?.($&) ?? $&)')
    return { code: tracked, map: null }
  },
}

export default defineConfig({
  plugins: [trackImports],
  test: {
    projects: [
      {
        extends: true as const,
        test: {
          name: 'quick',
          include: process.platform === 'win32' ? portable : ['test/**/*.test.ts'],
          exclude: [...thorough, mainJob],
          provide: { isQuick: true },
        },
      },
      {
        extends: true as const,
        test: {
          name: 'main-job',
          include: process.platform === 'win32' ? [] : [mainJob],
          globalSetup: ['test/support/current-build.ts'],
        },
      },
      {
        extends: true as const,
        test: {
          name: 'thorough',
          include: [...thorough, sampled],
          globalSetup: ['test/support/current-build.ts'],
        },
      },
    ].slice(0, level === 'quick' ? 2 : 3),
    tags: [
      { name: 'slow', description: 'A test that CI leaves out' },
      { name: 'slow-file', description: 'A file that .ci/run leaves out, and test:ci runs' },
    ],
    globalSetup: ['test/support/global-setup.ts'],
    // The same switch records the tables of test/cli/simulated.
    update: process.env.JACKDAW_RECORD === '1',
    // Only for a test that hangs: a busy laptop may need ten times as long as a quiet one.
    testTimeout: 300_000,
    // Longer than the timeouts of whatever a hook waits for, so that their messages are shown.
    hookTimeout: 300_000,
    maxWorkers: workerCount,
    // No test may leave anything behind for another; a process for each file costs a sixth of the whole.
    isolate: false,
    // Transforming the sources takes longer than most test files run.
    experimental: { fsModuleCache: true },
    sequence: { sequencer: Sequencer },
    reporters: ['default', ...(process.env.JACKDAW_LIST_SKIPS ? ['./.ci/skip-reporter.ts'] : [])],
  },
})
