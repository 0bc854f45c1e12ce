/**
 * The topic and group configs that Jackdaw's broker doesn't obey. The tools need them for their
 * hints. `broker/configs/supported-configs.ts` adds the broker's own configs.
 */

/**
 * A name that ends in `*` stands for all configurations of a feature that is missing. If a part of
 * the feature exists, each name is listed, so that a new configuration is noticed.
 */
export interface Reason {
  readonly why: string
  readonly names: readonly string[]
}

type Reasons = { readonly [Kind in 'topic' | 'group']: readonly Reason[] }

export const noTieredStorage = 'tiered storage is not supported'

export const refusedConfigs: Reasons = {
  topic: [{ why: noTieredStorage, names: ['remote.storage.enable'] }],
  group: [],
}

export const unusedConfigs: Reasons = {
  topic: [
    { why: 'only one LZ4 compression level is supported', names: ['compression.lz4.level'] },
    { why: 'files are not preallocated', names: ['preallocate'] },
    {
      why: noTieredStorage,
      names: [
        'local.retention.bytes',
        'local.retention.ms',
        'remote.copy.lag.bytes',
        'remote.copy.lag.ms',
        'remote.log.copy.disable',
        'remote.log.delete.on.disable',
      ],
    },
  ],
  group: [
    {
      why: 'the broker has no thread pools',
      names: [
        'consumer.assignor.offload.enable',
        'share.assignor.offload.enable',
        'streams.assignor.offload.enable',
      ],
    },
    { why: 'no warm-up tasks are assigned', names: ['streams.num.warmup.replicas'] },
    { why: 'sticky is the only task assignor', names: ['streams.assignor.name'] },
  ],
}

export const isIgnored = (kind: keyof Reasons, name: string): boolean =>
  reasonFor([...refusedConfigs[kind], ...unusedConfigs[kind]], name) !== null

export function reasonFor(reasons: readonly Reason[], name: string): string | null {
  const matches = (pattern: string) =>
    pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : pattern === name
  return reasons.find(({ names }) => names.some(matches))?.why ?? null
}
