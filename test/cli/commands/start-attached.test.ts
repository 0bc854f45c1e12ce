import { expect, test } from 'vitest'
import { startAttached } from '../../../src/cli/commands/start/start-attached.ts'
import { context } from '../../../src/cli/run/context.ts'
import { scriptedMachine } from '../machine.ts'

test.each([{ port: '9092' }, { restart: true }])(
  'start --attached refuses %j, which it does not support',
  async (options) => {
    const at = context(scriptedMachine(), {})
    await expect(startAttached(at, options, [])).rejects.toThrow(
      /^--attached cannot be used with broker IDs, /,
    )
  },
)
