import { expect, test } from 'vitest'
import { newSession } from '../session.ts'

test('a start names the topics that lose all records because the cluster was stopped for too long', async () => {
  const { sh, end } = newSession()
  try {
    const old = Date.now() - 9 * 86_400_000
    await sh('jackdaw start')
    for (const topic of ['old', 'fresh', 'empty']) await sh(`topics --create --topic ${topic}`)
    await sh(`echo '{"value":"a","timestamp":${old}}' | console-producer --topic old --input jsonl`)
    await sh('echo b | console-producer --topic fresh')
    expect((await sh('jackdaw stop && jackdaw start')).stderr).toMatch(
      /older than retention\.ms.*\n {2}\S.* --alter --topic old --add-config retention\.ms=-1\n$/,
    )
    expect((await sh('jackdaw start')).stderr).toBe('')
    expect((await sh('jackdaw stop && topics --list')).stderr).toMatch(
      /--topic old --add-config retention\.ms=-1\n$/,
    )
  } finally {
    await end()
  }
}, 120_000)
