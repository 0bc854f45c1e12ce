import { expect, test } from 'vitest'
import { startAttached } from '../../../src/cli/commands/start/start-attached.ts'
import { context } from '../../../src/cli/run/context.ts'
import { scriptedMachine } from '../machine.ts'

test.each<[string, boolean, string[]]>([
  ['--restart', true, []],
  ['broker IDs', false, ['1']],
])('start --attached refuses %s, which it does not support', async (_, restart, ids) => {
  const at = context(scriptedMachine(), {})
  await expect(startAttached(at, { attached: true, restart }, ids)).rejects.toThrow(
    '--attached cannot be used with broker IDs or --restart',
  )
})
