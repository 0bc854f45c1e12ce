import http from 'node:http'
import net, { type AddressInfo, type Server } from 'node:net'
import tls from 'node:tls'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { examine, knock } from '../../../src/cli/commands/doctor/examine.ts'
import { examineCluster } from '../../../src/cli/commands/doctor/examine-cluster.ts'
import { examineLogin } from '../../../src/cli/commands/doctor/examine-login.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { systemNet } from '../../../src/host/net.ts'
import { issue } from '../../support/certificates.ts'
import { extendTimeouts } from '../../support/pauses.ts'

const open: Server[] = []
beforeEach(extendTimeouts)
afterEach(() => {
  for (const server of open.splice(0)) server.close()
})

async function listening(server: Server): Promise<{ host: string; port: number }> {
  open.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
}

describe('doctor recognizes a server that is not a broker', () => {
  test.each<{ who: string; server: () => Server; advice: RegExp }>([
    {
      who: 'a web server',
      server: () => http.createServer((_, answer) => answer.end()),
      advice: /^it speaks HTTP/,
    },
    // Without a certificate, the server answers with a TLS alert.
    { who: 'TLS', server: () => tls.createServer(() => {}), advice: /^it speaks TLS/ },
    {
      who: 'a server that closes the connection',
      server: () => net.createServer((socket) => socket.destroy()),
      advice: /^it does not respond, or closes the connection/,
    },
    {
      who: 'a server with another protocol',
      server: () => net.createServer((socket) => socket.end('220 mail ready for you\r\n')),
      advice: /^it speaks another protocol/,
    },
  ])('$who', async ({ server, advice }) => {
    const findings = await knock(await listening(server()))
    expect(findings.map(({ verdict }) => verdict)).toEqual(['good', 'bad'])
    expect(findings[1]!.advice).toMatch(advice)
  })
})

test('doctor reports an address where nothing listens', async () => {
  const server = net.createServer()
  const address = await listening(server)
  await new Promise((resolve) => server.close(resolve))
  expect(await knock(address)).toEqual([
    {
      verdict: 'bad',
      text: `127.0.0.1:${address.port} is unreachable`,
      advice: expect.stringMatching(/^nothing is listening on 127\.0\.0\.1:\d+/),
      mayNeedRoute: false,
    },
  ])
})

test.each([
  {
    what: 'has expired',
    options: { hasExpired: true },
    says: /^its certificate for broker expired on /,
  },
  {
    what: 'is for another host',
    options: { names: ['kafka.example.com'] },
    says: /^its certificate for broker is not valid for 127\.0\.0\.1$/,
  },
])('doctor reports a certificate that $what, and stops', async ({ options, says }) => {
  const { certificate: cert, key } = issue('broker', null, options)
  const address = await listening(tls.createServer({ cert, key }))
  const findings = []
  for await (const each of examineLogin(address, new Map([['security.protocol', 'SSL']]))) {
    findings.push(each)
  }
  expect(findings.map(({ verdict }) => verdict)).toEqual(['good', 'bad'])
  expect(findings[1]!.text).toMatch(says)
})

test('doctor continues if a server shows its certificate only to clients with a certificate', async () => {
  const { certificate: cert, key } = issue('broker', null, { isAuthority: true })
  const options = { cert, key, ca: cert, requestCert: true, maxVersion: 'TLSv1.2' } as const
  const address = await listening(tls.createServer(options))
  const settings = { 'security.protocol': 'SSL', 'ssl.truststore.certificates': cert }
  const findings = []
  for await (const each of examineLogin(address, new Map(Object.entries(settings)))) {
    findings.push(each)
  }
  expect(findings[0]).toMatchObject({ verdict: 'good', text: expect.stringMatching(/speaks TLS$/) })
  expect(findings[1]!.verdict).toBe('bad')
})

// Before the login, a broker with SASL answers ApiVersions, and closes the connection at any other
// request.
test('doctor recognizes a broker that requires authentication', async () => {
  const server = net.createServer((socket) => {
    socket.once('data', (request) => {
      const isVersions = request.readInt16BE(4) === 18
      if (!isVersions || request.readInt16BE(6) !== 0) return socket.destroy()
      // | length | correlationId | errorCode | no apis |
      const answer = Buffer.alloc(14)
      answer.writeInt32BE(10, 0)
      request.copy(answer, 4, 8, 12)
      socket.end(answer)
    })
  })
  const findings = []
  const address = await listening(server)
  const cluster = new Cluster({ bootstrap: [address], retries: 1 })
  onTestFinished(() => cluster.close())
  for (const steps of [
    examine(address),
    examineCluster(cluster, { examined: new Set(), isPlain: true }),
  ]) {
    for await (const finding of steps) findings.push(finding)
  }
  expect(findings.map(({ verdict }) => verdict)).toEqual(['good', 'good', 'bad'])
  expect(findings[2]!.advice).toMatch(
    /^it closes the connection after a request: .*security\.protocol=SASL_PLAINTEXT/,
  )
})

test('doctor reports a host name with two addresses if only one answers', async () => {
  const server = net.createServer((socket) => socket.destroy())
  const { port } = await listening(server)
  const lookUpAddresses = async () => ['::1', '127.0.0.1']
  const findings = []
  for await (const finding of examine({ host: 'localhost', port }, { lookUpAddresses })) {
    findings.push(finding)
  }
  expect(findings.at(-1)).toEqual({
    verdict: 'bad',
    text: `localhost resolves to ::1 and 127.0.0.1, but [::1]:${port} is unreachable`,
    advice: 'a client that tries only that address will fail; use 127.0.0.1 instead of localhost',
  })
})

test('doctor suggests a route if a host without TLS is out of reach', async () => {
  const address = await listening(net.createServer())
  const error = Object.assign(new Error('connect failed'), { code: 'EHOSTUNREACH' })
  const connect = vi.spyOn(systemNet, 'connect').mockRejectedValue(error)
  onTestFinished(() => connect.mockRestore())
  const { value } = await examineLogin(address, new Map()).next()
  expect(value).toMatchObject({ verdict: 'bad', mayNeedRoute: true })
})
