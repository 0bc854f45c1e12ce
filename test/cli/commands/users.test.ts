import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { addUser, listUsers, removeUser } from '../../../src/cli/commands/user/users.ts'
import { context } from '../../../src/cli/run/context.ts'
import { scriptedMachine } from '../machine.ts'

const home = mkdtempSync(join(tmpdir(), 'jackdaw-users-'))
afterAll(() => rmSync(home, { recursive: true }))

test('the commands for users explain how to start a cluster with logins if none runs', async () => {
  const at = context(scriptedMachine(), { home })
  for (const run of [addUser(at, 'alice', {}), listUsers(at), removeUser(at, 'alice')]) {
    await expect(run).rejects.toThrow(
      `no broker is running in ${home}; start one with "jackdaw start --secure"`,
    )
  }
})
