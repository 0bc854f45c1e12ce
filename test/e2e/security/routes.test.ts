// @module-tag slow-file
/** Three brokers that advertise names which don't resolve here, reached by each kind of route. */

import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { Server } from 'node:net'
import { join } from 'node:path'
import tls from 'node:tls'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { issue } from '../../support/certificates.ts'
import { optionalRows } from '../../support/optional-rows.ts'
import { freePorts } from '../../support/ports.ts'
import { httpProxy, listenOnLoopback, relay, socksProxy } from '../../support/private-network.ts'
import { hasSshd, startSshd, wrapSsh } from '../../support/sshd.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'

const ids = [1, 2, 3]
const names = ids.map((id) => `b${id}.kafka.invalid`)
const bootstrap = names.map((name) => `${name}:9092`).join(',')
const servers: { close(): void }[] = []
const flags: Record<string, string> = {}
let session: Session
let ports: number[]
let bastion: string

const write = (name: string, text: string, mode = 0o600) =>
  writeFileSync(join(session.folder, name), text, { mode })
const sh = (line: string) => session.sh(`PATH="$PWD/bin:$PATH"; ${line}`, 90_000)

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

async function serve(server: Server) {
  const served = await listenOnLoopback(server)
  servers.push(served)
  return served.port
}

/** Starts the four routes to the ports in `targets`, and saves their flags under `prefix`. */
async function addRoutes(prefix: string, targets: Record<string, number>) {
  const resolve = (address: string) => targets[address]
  // sshd connects to the targets itself, so it needs their real ports.
  const redirects = Object.entries(targets)
    .map(([address, port]) => `--connect-to ${address}=127.0.0.1:${port}`)
    .join(' ')
  flags[`${prefix}forward`] = redirects
  flags[`${prefix}ssh`] = `--ssh ${bastion} ${redirects}`
  flags[`${prefix}socks`] = `--proxy socks5://127.0.0.1:${await serve(socksProxy(resolve))}`
  const http = await serve(httpProxy(resolve, 'ann:s3cr@t'))
  flags[`${prefix}http`] = `--proxy http://ann:s3cr%40t@127.0.0.1:${http}`
}

beforeAll(async () => {
  session = newSession()
  ports = await freePorts(3)
  if (hasSshd) {
    const sshd = await startSshd(session.folder)
    servers.push(sshd)
    bastion = sshd.destination
    wrapSsh(session.folder, 'BatchMode yes')
  }
  await run('jackdaw start --brokers 3 --no-registry && jackdaw stop')
  for (const [i, id] of ids.entries()) {
    const listeners = `listeners=PLAINTEXT://127.0.0.1:${ports[i]} advertised.listeners=PLAINTEXT://${names[i]}:9092`
    await run(`printf '%s\\n' ${listeners} >> "$JACKDAW_HOME/broker-${id}.properties"`)
  }
  await run('jackdaw start')
  await run('jackdaw topics --create --topic orders --partitions 3 --replication-factor 3')
  await run('seq 30 | jackdaw produce orders')
  // It only answers a request that has the advertised name as its Host header.
  const registry = await serve(
    createServer(({ headers }, response) =>
      response.end(headers.host === 'registry.invalid:8081' ? '[]' : ''),
    ),
  )
  const plain = Object.fromEntries(names.map((name, i) => [`${name}:9092`, ports[i]!]))
  const targets = { ...plain, 'registry.invalid:8081': registry, 'wrong.invalid:9092': ports[0]! }
  await addRoutes('', targets)

  const authority = issue('authority', null, { isAuthority: true })
  const { certificate: cert, key } = issue('kafka', authority, {
    names: [...names, 'registry.invalid'],
  })
  const secured: Record<string, number> = {}
  for (const [address, port] of Object.entries(targets)) {
    const terminate = (client: tls.TLSSocket) =>
      relay(
        port,
        () => client,
        () => client.destroy(),
      )
    secured[address] = await serve(tls.createServer({ cert, key }, terminate))
  }
  await addRoutes('tls-', secured)
  write('ca.pem', authority.certificate)
  const trust = `ssl.truststore.type=PEM\nssl.truststore.location=${session.folder}/ca.pem\n`
  write(
    'tls-client',
    `security.protocol=SSL\n${trust}${trust.replace(/^ssl/gm, 'schema.registry.ssl')}schema.registry.url=https://registry.invalid:8081\n`,
  )
  write('client', 'schema.registry.url=http://registry.invalid:8081\n')
}, 120_000)
afterAll(async () => {
  await session.end()
  for (const server of servers) server.close()
})

const routes = ['socks', 'http', 'forward', ...optionalRows('sshd', hasSshd, ['ssh'])].flatMap(
  (route) => [route, `tls-${route}`],
)
const add = (name: string, route: string, addresses = bootstrap) =>
  `jackdaw clusters add ${name} ${addresses} --replace ${flags[route]} ` +
  `--config ${route.startsWith('tls-') ? 'tls-client' : 'client'}`
const countLines = (text: string) => text.trim().split('\n').length

test.each(routes)('%s reaches the brokers and the registry', async (route) => {
  await run(add(route, route))
  expect(countLines(await run(`jackdaw consume orders --cluster ${route} --to end`))).toBe(30)
  expect(await run(`jackdaw schemas --cluster ${route} --json`)).toBe('[]\n')
  const checks = await run(`jackdaw doctor --cluster ${route}`)
  expect(checks).toContain(names[2])
  expect(checks).toMatch(/\nok the schema registry at https?:..registry\.invalid:8081 responds\n$/)
})

test.each(routes.filter((route) => route.startsWith('tls-')))(
  '%s rejects a certificate for another name',
  async (route) => {
    const { code, stdout, stderr } = await sh(
      `${add('wrong', route, 'wrong.invalid:9092')} && jackdaw topics --list --cluster wrong`,
    )
    expect([code, stdout + stderr]).toEqual([
      1,
      expect.stringMatching(/SSL handshake failed.*wrong\.invalid/),
    ])
  },
)

test('doctor suggests a route for brokers that it cannot reach', async () => {
  const { code, stdout } = await sh(
    `jackdaw doctor ${names[0]}:9092 --connect-to ${names[0]}:9092=127.0.0.1:${ports[0]} --connect-to ${names[1]}:9092=127.0.0.1:${ports[0]} --connect-to ${names[2]}:9092=127.0.0.1:1`,
  )
  expect(code).toBe(1)
  expect(stdout).toContain(`NO broker 2 advertises ${names[1]}:9092, which leads to broker 1\n`)
  expect(stdout).toMatch(/NO broker 3 advertises .*unreachable\n.*--ssh, --proxy or --connect-to/)
})

test("doctor takes its own route to the registry instead of the profile's", async () => {
  await run(add('moved', 'http').replace('s3cr%40t', 'outdated'))
  expect(await run(`jackdaw doctor --cluster moved ${flags.socks}`)).toContain('ok the schema reg')
})

test('any command warns if two brokers share a forwarded port', async () => {
  const same = names.map((name) => `--connect-to ${name}:9092=127.0.0.1:${ports[0]}`).join(' ')
  const { stderr } = await sh(
    `jackdaw clusters add same ${bootstrap} ${same} && jackdaw topics --list --cluster same`,
  )
  expect(stderr).toContain('each broker needs its own port')
})

test("a proxy's refusal ends a command without showing the password", async () => {
  const line = add('denied', 'http').replace('s3cr%40t', 'hunter2')
  const { code, stdout, stderr } = await sh(
    `${line} && jackdaw topics --list --cluster denied --debug`,
  )
  expect([code, stdout + stderr]).toEqual([1, expect.stringContaining('rejected the credentials')])
  expect(stdout + stderr).not.toContain('hunter2')
})

test.each([
  ['--ssh=-oProxyCommand=true', "can't start with -"],
  ["--ssh ''", '--ssh takes a destination'],
  ['--proxy ftp://ann:hunter2@host', '--proxy takes'],
  ['--connect-to a:1', '--connect-to takes'],
  ['--connect-to a:1=b:2 --connect-to A:1=b:3', 'twice'],
  ['--ssh a --proxy http://b', "can't be used with"],
])('%s is refused', async (flag, message) => {
  const { code, stderr } = await sh(`jackdaw clusters add bad a:1 ${flag}`)
  expect([code, stderr]).toEqual([1, expect.stringContaining(message)])
  expect(stderr).not.toContain('hunter2')
})

describe.skipIf(!hasSshd)('ssh', () => {
  test.each([
    ['an unknown user', (line: string) => line.replace('ann@', 'bob@'), 'Permission denied'],
    [
      'an unknown host key',
      (line: string) => `mv .hosts away; ${line}`,
      'Host key verification failed',
    ],
  ])('%s is an error', async (_, change, message) => {
    const { code, stdout, stderr } = await sh(
      `${change(add('denied', 'ssh'))} && jackdaw topics --list --cluster denied`,
    )
    await sh('mv away .hosts')
    expect([code, stdout + stderr]).toEqual([1, expect.stringContaining(message)])
  })

  test('doctor tells a working bastion from an address that it cannot reach', async () => {
    const [closed] = await freePorts(1)
    const { stdout } = await sh(`jackdaw doctor 127.0.0.1:${closed} --ssh ${bastion}`)
    expect(stdout).toMatch(/^ok ssh .*\nNO ssh .* can't reach 127.0.0.1:\d+: .*Connection refused/)
  })

  test.each(['SIGINT', 'SIGKILL'] as const)('%s leaves no ssh behind', async (signal) => {
    await run(`${add('ssh', 'ssh')}; rm -f ssh.pids`)
    const consumer = session.start(
      'PATH="$PWD/bin:$PATH" exec jackdaw consume orders --cluster ssh --from-beginning',
    )
    await consumer.outputs(() => countLines(String(consumer.stdout())) === 30, 60_000)
    consumer.child.kill(signal)
    await consumer.finished
    const pids = readFileSync(join(session.folder, 'ssh.pids'), 'utf8').trim().split('\n')
    const isRunning = (pid: string) => {
      try {
        return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
      } catch {
        return false
      }
    }
    await until(() => expect(pids.filter(isRunning)).toEqual([]))
    expect(pids.length).toBeGreaterThan(1)
  })

  test.skipIf(!hasTerminals)('at a terminal, clusters add checks each step', async () => {
    const line = `PATH="$PWD/bin:$PATH"; ${add('prod', 'tls-ssh')} --read-only`
    expect((await atTerminal(session, line)).text.trim().split('\n')).toEqual([
      `ok       ssh ${bastion}`,
      `ok       TLS: the certificate matches ${names[0]}`,
      'ok       3 of 3 brokers respond',
      'Saved prod (read-only).',
    ])
    const failed = await atTerminal(
      session,
      `PATH="$PWD/bin:$PATH"; ${add('prod', 'tls-ssh', 'wrong.invalid:9092')}`,
    )
    const text = expect.stringMatching(/\nfailed +SSL handshake failed.*\nSaved prod\./s)
    expect([failed.code, failed.text]).toEqual([0, text])
  })
})

test('consumers continue by every route after a leader is killed', { tags: 'slow' }, async () => {
  for (const route of routes) await run(add(route, route))
  const consumers = routes.map((route) =>
    session.start(
      `PATH="$PWD/bin:$PATH" exec jackdaw consume orders --cluster ${route} --from-beginning -n ${30 + 3 * routes.length}`,
      { timeoutMs: 150_000 },
    ),
  )
  for (const each of consumers)
    await each.outputs(() => countLines(String(each.stdout())) === 30, 60_000)
  const { brokers } = await session.status()
  process.kill(brokers.find(({ id }) => id === 2)!.pid!, 'SIGKILL')
  const records = [0, 1, 2].map((partition) => `'{"partition": ${partition}, "value": "v"}'`)
  for (const route of routes)
    await run(`printf '%s\\n' ${records.join(' ')} | jackdaw produce orders --cluster ${route}`)
  for (const each of consumers) {
    const { code, stdout } = await each.finished
    expect([code, new Set(String(stdout).trim().split('\n')).size]).toEqual([
      0,
      30 + 3 * routes.length,
    ])
  }
})
