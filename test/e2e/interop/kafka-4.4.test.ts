// @module-tag slow-file
/** Jackdaw and Apache Kafka 4.4 take turns on one directory, and on one running cluster. */

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { apacheJava, startApacheKafka } from '../../support/apache-cluster.ts'
import { apacheRelease } from '../../support/apache-releases.ts'
import { flawless, Load, Scene } from '../../support/graduation.ts'
import { runsAll } from '../../support/level.ts'
import { dataOf, settings, startOn } from '../../support/one-broker.ts'
import { runChecked } from '../../support/processes.ts'

const release = apacheRelease('4.4')
const missing = release.ok ? '' : ` (skipped: ${release.reason})`

function createScene(): Scene {
  const scene = new Scene('apache', release.ok ? release.value : undefined)
  onTestFinished(() => scene.end())
  return scene
}

const config = {
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
}

describe.skipIf(!release.ok)(`Kafka 4.4${missing}`, { timeout: 900_000 }, () => {
  test('a directory that it formatted runs on Jackdaw, on Kafka and on Jackdaw again', async () => {
    if (!release.ok) throw new Error(release.reason)
    const scene = createScene()
    const root = join(scene.session.folder, 'node')
    mkdirSync(root)
    const file = join(root, 'format.properties')
    writeFileSync(
      file,
      `process.roles=broker,controller\nnode.id=1\nlog.dirs=${dataOf(root)}\n` +
        'controller.quorum.voters=1@127.0.0.1:9093\ncontroller.listener.names=CONTROLLER\n' +
        'listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n',
    )
    const format = ['format', '--cluster-id', 'JackdawTestClusterAAAA', '--config', file]
    const user = ['--add-scram', 'SCRAM-SHA-256=[name=ann,password=secret]']
    await runChecked(apacheJava(release.value, ['kafka.tools.StorageTool', ...format, ...user]), {
      timeoutMs: 120_000,
    })

    let server = ''
    const run = (line: string) => scene.sh(line.replaceAll('@', `--bootstrap-server ${server}`))
    const consume = (topic: string, count: number) =>
      run(
        `console-consumer @ --topic ${topic} --partition 0 --offset 0 --max-messages ${count} ` +
          '--formatter-property print.headers=true --formatter-property print.key=true',
      )
    /** Each broker writes one record, which the share group rejects. */
    const rejectNext = (key: string) =>
      run(`echo ${key}:job | console-producer @ --topic jobs --reader-property parse.key=true --reader-property key.separator=: &&
        verifiable-share-consumer @ --topic jobs --group-id workers --max-messages 1 --acknowledgement-mode sync --ack-pattern reject`)
    const letters = (...keys: string[]) =>
      keys
        .map(
          (key, offset) =>
            `__dlq.errors.topic:jobs,__dlq.errors.partition:0,__dlq.errors.offset:${offset},__dlq.errors.group:workers,` +
            `__dlq.errors.delivery.count:1,__dlq.errors.message:Offset rejected by client.\t${key}\tjob\n`,
        )
        .join('')
    const describeAll = async () => {
      await scene.session.until(
        `share-groups --bootstrap-server ${server} --describe --group workers`,
        (text) => / 0 *\n/.test(text),
      )
      const text =
        await run(`features @ describe && configs @ --describe --entity-type users && acls @ --list &&
        configs @ --describe --group workers && configs @ --describe --topic dlq.jobs`)
      const denied = await scene.session.sh(
        `get-offsets --bootstrap-server ${server} --topic secret`,
      )
      return { text: text.replaceAll(/Epoch: \d+/g, ''), secretOffsets: denied.stdout }
    }

    let jackdaw = await startOn(root, 'jackdaw', config)
    onTestFinished(() => jackdaw.kill().catch(() => {}))
    server = jackdaw.address
    await run(`topics @ --create --topic jobs && topics @ --create --topic secret &&
      topics @ --create --topic dlq.jobs --config errors.deadletterqueue.group.enable=true &&
      configs @ --alter --group workers --add-config share.auto.offset.reset=earliest,errors.deadletterqueue.topic.name=dlq.jobs,errors.deadletterqueue.copy.record.enable=true &&
      acls @ --add --allow-principal 'User:*' --deny-principal 'User:*' --deny-host 127.0.0.0/8 --operation All --topic secret`)
    await rejectNext('first')
    expect(await consume('dlq.jobs', 1)).toBe(letters('first'))
    const before = await describeAll()
    expect(before.text).toMatch(/metadata\.version.*FinalizedVersionLevel: 4\.4-IV2/)
    expect(before.text).toContain("'ann' are SCRAM-SHA-256")
    expect(before.secretOffsets).toBe('')
    await jackdaw.stop()

    const kafka = await startApacheKafka({
      release: release.value,
      dataDirectory: root,
      config: { ...settings, ...config },
    })
    onTestFinished(() => kafka.kill())
    server = kafka.bootstrap
    expect(await describeAll()).toEqual(before)
    await rejectNext('second')
    expect(await consume('dlq.jobs', 2)).toBe(letters('first', 'second'))
    await describeAll()
    await kafka.stop()

    jackdaw = await startOn(root, 'jackdaw', config)
    server = jackdaw.address
    expect(await describeAll()).toEqual(before)
    await rejectNext('third')
    expect(await consume('dlq.jobs', 3)).toBe(letters('first', 'second', 'third'))
    expect(await consume('jobs', 3)).toBe(
      ['first', 'second', 'third'].map((key) => `NO_HEADERS\t${key}\tjob\n`).join(''),
    )
  })

  test.runIf(runsAll)('an upgraded cluster graduates to it and comes back', async () => {
    const scene = createScene()
    const home = await scene.startCluster('')
    await scene.sh(
      'jackdaw features upgrade --release-version 4.4 && topics --create --topic orders --partitions 6',
    )
    const load = new Load(scene, home, 'orders')
    await load.flows()
    expect(await scene.graduate(`${scene.describeNodes([4])} --yes`)).toContain(
      'This cluster now runs on',
    )
    await load.flows()
    expect(await scene.graduate('--from --yes')).toContain('This cluster now runs on')
    expect(await load.judge(home)).toEqual(flawless)
  })
})
