/** The names for `--only`. They have their own file so that the help can list them cheaply. */
export const drillIds = [
  'kill',
  'sigterm',
  'second-instance',
  'leader',
  'lost-response',
  'retriable',
  'rejected',
  'malformed',
  'tombstone',
  'new-partition',
] as const

export type DrillId = (typeof drillIds)[number]
