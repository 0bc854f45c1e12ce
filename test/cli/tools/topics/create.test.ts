import { expect, onTestFinished, test } from 'vitest'
import { parse } from '../../../../src/cli/options/parse.ts'
import { create } from '../../../../src/cli/tools/topics/create.ts'
import { topicsDeclaration } from '../../../../src/cli/tools/topics/declaration.ts'
import { Cluster } from '../../../../src/client/cluster.ts'
import { createTopics } from '../../../../src/protocol/apis/create-topics.ts'
import { code } from '../../../../src/protocol/errors.ts'
import { ScriptedCluster } from '../../../client/support/scripted-cluster.ts'
import { play } from '../../../client/support/time.ts'
import { scriptedMachine } from '../../machine.ts'
// The command imports these lazily, and simulated time would run on while they load.
import '../../../../src/cli/run/context.ts'
import '../../../../src/cluster/brokers.ts'

test.each([
  ['TOPIC_ALREADY_EXISTS', 'succeeds'],
  ['INVALID_REPLICATION_FACTOR', 'fails'],
  ['INVALID_CONFIG', 'fails'],
  ['TOPIC_AUTHORIZATION_FAILED', 'fails'],
] as const)('after %s, --create --if-not-exists %s', async (error, outcome) => {
  const scripted = await ScriptedCluster.start(1)
  const topics = [{ name: 'orders', errorCode: code(error), errorMessage: 'refused' }]
  scripted.brokers.get(1)!.on(createTopics, () => ({ topics }) as never)
  const cluster = new Cluster(scripted.options())
  onTestFinished(() => cluster.close())
  const argv = '--bootstrap-server b1:9092 --create --topic orders --if-not-exists'.split(' ')
  const options = parse(argv, topicsDeclaration.options)
  const machine = { ...scriptedMachine({ argv }), hasKafkaSyntax: true }

  const creating = play(
    scripted.clock,
    create({ options, machine, cluster, form: 'plain' } as never),
  )

  if (outcome === 'fails') await expect(creating).rejects.toMatchObject({ error })
  else await expect(creating).resolves.toBeUndefined()
})
