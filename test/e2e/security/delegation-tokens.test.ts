/** A user creates a delegation token, and a program logs in with it. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { type Jackdaw, jackdawCommand, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { freePorts } from '../../support/ports.ts'
import { run } from '../../support/processes.ts'

let jackdaw: Jackdaw | undefined
afterEach(() => jackdaw?.stop())

test('a user creates a token, logs in with it, renews it and expires it', {
  timeout: 120_000,
}, async () => {
  const [open, secure] = await freePorts(2)
  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
  jackdaw = await startJackdaw({
    config: {
      listeners: `PLAINTEXT://127.0.0.1:${open},SECURE://127.0.0.1:${secure}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SECURE:SASL_PLAINTEXT',
      'listener.name.secure.sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'listener.name.secure.plain.sasl.jaas.config': `${plain} user_ann="secret";`,
      'delegation.token.secret.key': 'common to all nodes',
    },
  })
  const { home, env } = jackdaw
  const client = (name: string, mechanism: string, login: string) => {
    const file = join(home, `${name}.properties`)
    const lines = ['security.protocol=SASL_PLAINTEXT', `sasl.mechanism=${mechanism}`]
    writeFileSync(file, [...lines, `sasl.jaas.config=${login};`].join('\n'))
    return ['--bootstrap-server', `127.0.0.1:${secure}`, '--command-config', file]
  }
  const say = async (tool: string, ...args: string[]) => {
    const { code, stdout, stderr } = await run(jackdawCommand(tool, args, env)!)
    return { code, stdout: stdout.toString(), stderr: stderr.toString() }
  }
  const ann = client('ann', 'PLAIN', `${plain} username="ann" password="secret"`)
  const created = await say(
    'delegation-tokens',
    ...ann,
    ...['--create', '--max-life-time-period', '-1', '--renewer-principal', 'User:bob'],
  )
  expect(created, created.stderr).toMatchObject({ code: 0 })
  const [, id, hmac] = /^(\S{22}) +(\S{88}) User:ann +User:ann +\[User:bob\]/m.exec(created.stdout)!
  const login = `${scram} username="${id}" password="${hmac}" tokenauth="true"`
  const program = client('program', 'SCRAM-SHA-256', login)
  expect(await say('topics', ...program, '--list')).toMatchObject({ code: 0 })
  expect(await say('delegation-tokens', ...program, '--describe')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Delegation Token requests are not allowed'),
  })
  const owned = await say('delegation-tokens', ...ann, '--describe', '--output', 'json')
  expect(JSON.parse(owned.stdout)).toMatchObject([{ tokenId: id, owner: 'User:ann' }])
  const change = (what: string, period: string) =>
    say('delegation-tokens', ...ann, `--${what}`, `--${period}-time-period`, '-1', '--hmac', hmac!)
  const renewed = await change('renew', 'renew')
  expect(renewed.stdout).toContain('Completed renew operation. New expiry date : 2')
  const expired = await change('expire', 'expiry')
  expect(expired.stdout).toContain('Completed expire operation. New expiry date : 2')
  const left = await say('delegation-tokens', ...ann, '--describe', '--output', 'json')
  expect(JSON.parse(left.stdout)).toEqual([])
})
