/** A cluster-wide dynamic config. Data from before this time never expires by age. */
export const keepBeforeConfig = 'jackdaw.keep.before'

/** The arguments of `configs` that keep all existing records and offsets. */
export const formatKeepArguments = (now: number): string[] => [
  ...['--alter', '--entity-type', 'brokers', '--entity-default'],
  ...['--add-config', `${keepBeforeConfig}=${new Date(now).toISOString()}`],
]

/** The arguments of `configs` that let the kept data expire. */
export const releaseArguments = [
  '--alter',
  '--entity-type',
  'brokers',
  '--entity-default',
  '--delete-config',
  keepBeforeConfig,
]
