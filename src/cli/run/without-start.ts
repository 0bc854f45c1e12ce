import type { Machine } from './machine.ts'

/** For a console that runs: it must not start a cluster that somebody has stopped. */
export const withoutStart = (machine: Machine): Machine => ({
  ...machine,
  env: { ...machine.env, JACKDAW_NO_START: '1' },
})
