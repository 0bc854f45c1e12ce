// Uses Jackdaw as a Windows user does. `npm run test:windows` runs this file with the node.exe of
// an installation, so it imports nothing from the repository.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'

const lib = dirname(process.execPath)
const program = join(lib, 'dist', 'jackdaw.cjs')
const work = fs.mkdtempSync(join(tmpdir(), 'jackdaw tests ü '))
const timeoutMs = 90_000
const inherited = Object.entries(process.env).filter(([name]) => !/^(XDG_|JACKDAW_)/i.test(name))
const children = []
let env

/** Runs a command, whose words are separated by spaces. `args` can contain spaces. */
async function attempt(command, { input = '', args = [] } = {}) {
  const words = [program, ...command.split(' '), ...args]
  const child = spawn(process.execPath, words, { env, cwd: work, timeout: timeoutMs })
  child.stdin.on('error', () => {}).end(input)
  const read = async (stream) => (await stream.setEncoding('utf8').toArray()).join('')
  const [stdout, stderr, [code]] = await Promise.all([
    read(child.stdout),
    read(child.stderr),
    once(child, 'exit'),
  ])
  return { code, stdout, stderr }
}

async function jackdaw(command, options) {
  const { code, stdout, stderr } = await attempt(command, options)
  assert.equal(code, 0, `jackdaw ${command}\n${stdout}${stderr}`)
  return stdout
}

async function until(what, isDone) {
  const deadline = Date.now() + timeoutMs
  while (!(await isDone())) {
    assert.ok(Date.now() < deadline, `timed out waiting until ${what}`)
    await delay(100)
  }
}

/** `fetch` sets a keep-alive option that Wine 8 rejects. */
async function request(url, body) {
  const options = {
    method: body ? 'POST' : 'GET',
    headers: { 'content-type': 'application/json' },
    agent: false,
  }
  const [response] = await once(http.request(url, options).end(JSON.stringify(body)), 'response')
  return { status: response.statusCode, text: Buffer.concat(await response.toArray()).toString() }
}

function startLines(...args) {
  const child = spawn(process.execPath, [program, ...args], {
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  children.push(child)
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return { child, readLine: async () => (await lines.next()).value }
}

const numbers = (from, count) =>
  Array.from({ length: count }, (_, index) => `${from + index}\n`).join('')
const produce = (topic, input, options = '') =>
  jackdaw(`console-producer --topic ${topic}${options}`, { input })
const consume = (topic, count, options = '') =>
  jackdaw(`console-consumer --topic ${topic} --from-beginning --max-messages ${count}${options}`)
const home = () => join(env.LOCALAPPDATA, 'jackdaw', 'data')
const dataPath = (...names) => join(home(), 'data', '1', ...names)
const readStates = async () =>
  JSON.parse((await attempt('status --json')).stdout).brokers.map(({ state }) => state)
const overrides = (...settings) => settings.map((setting) => ` --override ${setting}`).join('')

const scenarios = {
  async 'a tool starts the cluster, whose records survive a stop and a crash'() {
    await jackdaw('topics --create --topic orders')
    await produce(
      'orders',
      numbers(0, 20_000).replaceAll('\n', '\r\n'),
      ' --compression-codec zstd',
    )
    assert.equal(await consume('orders', 12_000, ' --group billing'), numbers(0, 12_000))
    assert.match(await jackdaw('lag billing'), /\b12000\s+20000\s+8000\b/)
    await jackdaw('stop')
    assert.ok(fs.existsSync(dataPath('.kafka_cleanshutdown')), 'the stop is graceful')
    await produce('orders', numbers(20_000, 10))
    await jackdaw('kill 1 --hard')
    assert.ok(!fs.existsSync(dataPath('.kafka_cleanshutdown')), 'the kill is a crash')
    assert.equal(await consume('orders', 20_010), numbers(0, 20_010))
    const second = await attempt('broker --config', { args: [join(home(), 'broker-1.properties')] })
    assert.match(second.stderr, /is in use by another process/)
  },

  async 'three brokers survive a killed leader and a paused one'() {
    await jackdaw('start --brokers 3')
    await jackdaw('topics --create --topic orders --replica-assignment 1:2:3')
    await produce('orders', numbers(0, 1000))
    await jackdaw('kill 1 --hard')
    await produce('orders', numbers(1000, 1000))
    await jackdaw('start 1')
    await jackdaw('pause 2')
    assert.deepEqual(await readStates(), ['running', 'paused', 'running'])
    await produce('orders', numbers(2000, 1000))
    await jackdaw('resume 2')
    assert.deepEqual(await readStates(), ['running', 'running', 'running'])
    await jackdaw('kill 3')
    assert.equal(await consume('orders', 3000), numbers(0, 3000))
  },

  async 'retention, compaction, topic deletion and a rollback change the files'() {
    const quickly = ['log.retention.check.interval.ms=200', 'log.initial.task.delay.ms=0']
    await jackdaw(
      `start${overrides(...quickly, 'log.cleaner.backoff.ms=200', 'log.segment.delete.delay.ms=0')}`,
    )
    await jackdaw('topics --create --topic expiring --config retention.ms=500')
    await produce('expiring', numbers(0, 100))
    const compacted = '--config cleanup.policy=compact --config max.compaction.lag.ms=200'
    await jackdaw(`topics --create --topic latest ${compacted}`)
    await produce('latest', 'a\t1\na\t2\na\t3\n', ' --property parse.key=true')
    await produce('orders', numbers(0, 100))
    await until('retention deletes the segment', () =>
      fs.readdirSync(dataPath('expiring-0')).every((name) => !name.startsWith('0'.repeat(20))),
    )
    // The active segment is never compacted.
    await produce('latest', 'b\t4\n', ' --property parse.key=true')
    await until('the topic is compacted', async () => (await consume('latest', 1)) === '3\n')
    await jackdaw('checkpoint')
    await produce('orders', numbers(100, 100))
    await jackdaw('topics --delete --topic latest')
    await until(
      'the directory is deleted',
      () => !fs.readdirSync(dataPath()).some((name) => name.startsWith('latest')),
    )
    await jackdaw('rollback')
    assert.equal(await jackdaw('get-offsets --topic orders'), 'orders:0:100\n')
    assert.equal(await consume('latest', 1), '3\n')
    for (const [topic, reason] of [
      ['Orders', /collides with existing topic: orders/],
      ['nul.x', /Windows reserves/],
    ]) {
      const { code, stdout, stderr } = await attempt(`topics --create --topic ${topic}`)
      assert.equal(code, 1)
      assert.match(stdout + stderr, reason)
    }
  },

  async 'a command prints to a console'() {
    // Without inherited output, windowsHide gives the process a console that has no window.
    const script = `const screen = fs.openSync('\\\\\\\\.\\\\CONOUT$', 'r+')
      if (!tty.isatty(screen)) process.exit(99)
      const stdio = ['ignore', screen, screen]
      process.exit(child_process.spawnSync(process.execPath, [process.argv[1], '--help'], { stdio }).status)`
    const child = spawn(process.execPath, ['-e', script, program], {
      env,
      stdio: 'ignore',
      windowsHide: true,
    })
    assert.deepEqual(await once(child, 'exit'), [0, null])
  },

  async 'shims writes batch files, and help names the Windows directory'() {
    const directory = join(work, 'shims')
    await jackdaw('shims', { args: [directory] })
    const script = fs.readFileSync(join(directory, 'kafka-topics.bat'), 'utf8')
    assert.match(script, /JACKDAW_COMMAND=kafka-topics\.bat\r/)
    const { code, stderr } = await attempt('shims --kafka-home kafka')
    assert.deepEqual([code, fs.existsSync(join(work, 'kafka'))], [1, false])
    assert.match(stderr, /isn't supported on Windows/)
    assert.match(await jackdaw('stop --help'), /%LOCALAPPDATA%\\jackdaw\\data/)
  },

  async 'consume --exec commits only after its program has succeeded'() {
    await produce('orders', numbers(0, 1000))
    const script = 'fs.writeSync(1, fs.readFileSync(0)), process.exit(process.argv[1])'
    const load = (code) =>
      attempt('consume orders -g loader --output plain --exec', {
        args: [process.execPath, '-e', script, code],
      })
    for (const [given, code, stdout] of [
      ['3', 3, numbers(0, 1000)],
      ['0', 0, numbers(0, 1000)],
      ['3', 0, ''],
    ]) {
      const result = await load(given)
      assert.deepEqual([result.code, result.stdout], [code, stdout], result.stderr)
    }
  },

  async 'run passes arguments and the exit code of a batch file'() {
    const launcher = join(lib, '..', 'bin', 'jackdaw.cmd')
    const lines = [
      `@call "${launcher}" topics --create --topic orders`,
      `@"${process.execPath}" -p "JSON.stringify(process.argv.slice(1))" %*`,
      '@exit /b 7',
    ]
    fs.writeFileSync(join(work, 'my tests.cmd'), `${lines.join('\r\n')}\r\n`)
    const args = ['two words', 'a&b', 'x>y', '']
    const { code, stdout, stderr } = await attempt('run --', { args: ['my tests', ...args] })
    assert.deepEqual(
      [code, stdout.trim().split(/\r?\n/)],
      [7, ['Created topic orders.', JSON.stringify(args)]],
      stdout + stderr,
    )
    assert.deepEqual(fs.readdirSync(/logs are in (.*)/.exec(stderr)[1]), ['broker-1.log'])
    assert.equal((await attempt('run -- no-such-program')).code, 127)
    const interrupted = await attempt('run --', {
      args: ['cmd', '/c', 'exit', `${0xc000013a | 0}`],
    })
    assert.deepEqual([interrupted.code, interrupted.stderr], [130, ''], 'Ctrl-C is no failure')
  },

  async 'an attached cluster serves schemas and the web UI, and ends with its killed parent'() {
    const parent = startLines('start', '--attached')
    const cluster = JSON.parse(await parent.readLine())
    const subject = `${cluster.schemaRegistryUrl}/subjects/orders-value/versions`
    const { status, text } = await request(subject, { schema: '"string"' })
    assert.deepEqual([status, JSON.parse(text).id], [200, 1])
    const ui = startLines('ui', '--no-open', '--port', '0', '--home', cluster.home)
    const page = await request(/http:\S+/.exec(await ui.readLine())[0])
    assert.ok(page.status < 400, `the web UI responds with ${page.status}`)
    ui.child.kill()
    await jackdaw('pause 1 --home', { args: [cluster.home] })
    parent.child.kill()
    await until('the temporary directory is deleted', () => !fs.existsSync(cluster.home))
  },
}

const passedBefore =
  process.env.PASSED_SCENARIOS?.split('|').filter((name) => name in scenarios) ?? []
const counts = { passed: passedBefore.length, failed: 0 }
const wanted = process.argv.slice(2)
for (const [index, [name, play]] of Object.entries(scenarios).entries()) {
  if (passedBefore.includes(name) || !wanted.every((word) => name.includes(word))) continue
  const own = join(work, `user ${index}`)
  fs.mkdirSync(own)
  env = { ...Object.fromEntries(inherited), LOCALAPPDATA: own, TEMP: own, JACKDAW_FIRST_PORT: '0' }
  const startedAt = Date.now()
  try {
    await play()
    counts.passed++
    console.log(`ok: ${name} (${Math.round((Date.now() - startedAt) / 1000)} s)`)
  } catch (error) {
    counts.failed++
    const log = join(home(), 'logs', 'broker-1.log')
    const tail = fs.existsSync(log) ? fs.readFileSync(log, 'utf8').slice(-2000) : ''
    console.log(`FAILED: ${name}\n${`${error.stack}\n${tail}`.replaceAll(/^/gm, '  ')}`)
  }
  for (const child of children.splice(0)) child.kill()
  if (fs.existsSync(home())) await attempt('stop')
}
console.log(`${counts.passed} passed, ${counts.failed} failed`)
if (counts.failed === 0) fs.rmSync(work, { recursive: true, force: true, maxRetries: 10 })
process.exit(counts.failed === 0 ? 0 : 1)
