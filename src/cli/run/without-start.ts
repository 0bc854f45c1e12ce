import type { Machine } from './machine.ts'

/**
 * Disables auto-start, so that a long-running UI doesn't restart a cluster that the user stopped.
 */
export const withoutStart = (machine: Machine): Machine => ({
  ...machine,
  env: { ...machine.env, JACKDAW_NO_START: '1' },
})

export const forbidsStart = ({ env }: Machine): boolean =>
  ![undefined, '', '0', 'false'].includes(env.JACKDAW_NO_START)
