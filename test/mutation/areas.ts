/** The main job, and the code that protects data and access. Paths are prefixes. */
export interface Area {
  /** What `--in` accepts instead of the paths. */
  readonly name?: string
  readonly sources: readonly string[]
  /** The thorough tests that judge a mutant if it survives the quick ones. */
  readonly tests: readonly string[]
}

export const areas: readonly Area[] = [
  {
    name: 'main-job',
    sources: [
      'src/cli/tools/topics/',
      'src/cli/tools/console-producer/',
      'src/cli/tools/console-consumer/',
      'src/cli/tools/consumer-groups/',
      'src/cli/groups/',
      'src/inspect/lag/',
      'src/record-input/',
    ],
    tests: [
      'test/cli/',
      'test/inspect/',
      'test/sim/world/reverted-lag',
      'test/transcripts/',
      'test/e2e/tools/',
      'test/e2e/groups/',
      'test/e2e/screens/',
      'test/e2e/registry/',
      'test/e2e/broken-clusters/',
    ],
  },
  {
    sources: ['src/log/'],
    tests: ['test/log/', 'test/sim/logs/', 'test/sim/world/', 'test/e2e/cluster/damage'],
  },
  { sources: ['src/raft/'], tests: ['test/sim/raft', 'test/sim/world/'] },
  {
    sources: ['src/partition/', 'src/broker/replication/', 'src/broker/recovery/'],
    tests: ['test/sim/world/'],
  },
  {
    sources: ['src/broker/authorization/', 'src/metadata/authorizer.ts'],
    tests: ['test/e2e/security/acls'],
  },
  {
    sources: ['src/client/producer', 'src/client/consumer'],
    tests: ['test/client/', 'test/sim/world/', 'test/e2e/tools/reading'],
  },
  {
    sources: [
      'src/host/directory-lock.ts',
      'src/host/lock-',
      'src/host/file-lock.ts',
      'src/host/guarded-disk.ts',
    ],
    tests: ['test/e2e/cluster/replaced-directories'],
  },
  {
    sources: ['src/wire/read-requests.ts', 'src/cli/connect/settings/named-clusters.ts'],
    tests: ['test/e2e/security/read-only', 'test/e2e/tools/cluster-profiles'],
  },
  {
    sources: ['src/operations/copy/', 'src/client/offset-ranges', 'src/client/read-committed'],
    tests: ['test/operations/copy/', 'test/migration/', 'test/e2e/operations/copy'],
  },
  {
    sources: ['src/operations/redrive/'],
    tests: ['test/cli/simulated/scripts/redrive', 'test/e2e/operations/redrive'],
  },
]

export const findArea = (file: string): Area | undefined =>
  areas.find(({ sources }) => sources.some((prefix) => file.startsWith(prefix)))

/** Whether a file belongs to one of the named areas, or begins with one of the paths. */
export function isSelected(file: string, selection: readonly string[]): boolean {
  const area = findArea(file)
  return area !== undefined && selection.some((word) => word === area.name || file.startsWith(word))
}
