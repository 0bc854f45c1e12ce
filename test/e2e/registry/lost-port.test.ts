/** Another process has the port of a cluster's registry. That is 8081, so each test has its own network. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { ComposeNetwork, composeObstacle, type Place } from '../../support/compose-network.ts'
import { run } from '../../support/processes.ts'
import { newSession, type Session } from '../session.ts'

const patienceMs = 200_000
const lost = "the schema registry isn't running, because it couldn't get port 8081"

describe.skipIf(composeObstacle !== null)('after a registry has lost its port', () => {
  let session: Session
  let network: ComposeNetwork
  let host: Place
  beforeEach(async () => {
    session = newSession()
    network = new ComposeNetwork()
    host = (await network.open([])).host
    const fields = [{ name: 'row', type: 'int' }]
    const schema = JSON.stringify({ type: 'record', name: 'Seat', fields })
    writeFileSync(join(session.folder, 'seat.avsc'), schema)
  })
  afterEach(async () => {
    await sh('jackdaw stop')
    await network.close()
    await session.end()
  })

  const enter = (line: string) =>
    host.enter({
      command: 'sh',
      args: ['-c', `cd '${session.folder}'; ${line}`],
      env: { ...session.env, JACKDAW_FIRST_PORT: '' },
    })

  async function sh(line: string) {
    const { code, stdout, stderr } = await run(enter(line), { timeoutMs: patienceMs })
    return { code, stdout: String(stdout), stderr: String(stderr) }
  }

  async function takePort(handler: string) {
    const program = `require("http").createServer(${handler}).listen(8081, "127.0.0.1", () => console.log("ready"))`
    const server = network.start(enter(`exec node -e '${program}'`))
    await server.outputs((text) => text.includes('ready'), patienceMs)
  }

  const write = `jackdaw produce seats '{"row":9}' --schema seat.avsc`
  const read = 'jackdaw consume seats --to end --output pretty'
  const webServer = '(_, response) => response.end("<html>")'

  test.each([
    { holder: 'never responds', handler: '() => {}' },
    { holder: 'serves web pages', handler: webServer },
  ])('consume says why records stay as bytes if the new holder $holder', async ({ handler }) => {
    await sh(`${write} && jackdaw stop && jackdaw clusters add own localhost:9092`)
    await takePort(handler)
    const warning = expect.stringMatching(RegExp(`seats 0:0 stays as bytes: schema 1.*: ${lost}`))
    expect(await sh(read)).toMatchObject({ code: 1, stderr: warning })
    expect(await sh(`${read} --cluster own`)).toMatchObject({ code: 0, stderr: warning })
  })

  test('a read of a cluster without schemas only warns, and is silent after --no-registry', async () => {
    await sh(String.raw`printf '\0\0\0\0\1\16\n' | console-producer --topic seats; jackdaw stop`)
    await takePort(webServer)
    expect(await sh(read)).toMatchObject({ code: 0, stderr: expect.stringContaining(lost) })
    expect(await sh(`jackdaw stop && jackdaw start --no-registry && ${read}`)).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining('stays as bytes'),
    })
  })

  test("a read goes on if the running broker's file has become malformed", async () => {
    await sh(String.raw`printf '\0\0\0\0\1\16\n' | console-producer --topic seats; jackdaw stop`)
    await takePort(webServer)
    await sh(
      String.raw`jackdaw start; printf '%s\n' 'x=C:\users' >> "$JACKDAW_HOME"/broker-1.properties`,
    )
    for (const line of [read, 'jackdaw find seats', 'jackdaw consume seats --to end'])
      expect(await sh(line), line).toMatchObject({ code: 0, stdout: expect.stringMatching(/./) })
  })

  test('a piped read advises a registry, but not a web server on its port', async () => {
    const piped = 'jackdaw consume seats --to end'
    expect((await sh(`${write} && ${piped}`)).stderr).toContain('--registry http://127.0.0.1:8081')
    await sh('jackdaw stop')
    await takePort(webServer)
    expect((await sh(piped)).stderr).toContain(`printed as bytes, and ${lost}`)
    const { stderr } = await sh(`jackdaw stop && jackdaw start --no-registry && ${piped}`)
    expect(stderr).toContain('to decode them, add --registry URL')
  })

  test('a container node names the port, and an option that reaches the other node', async () => {
    const inNode = (id: number) => `JACKDAW_HOME=$PWD/${id} XDG_STATE_HOME=$PWD/state-${id}`
    const nodes = [
      [1, 'broker,controller', 'PLAINTEXT://127.0.0.1:9712,CONTROLLER://127.0.0.1:9713'],
      [2, 'broker', 'PLAINTEXT://127.0.0.1:9722'],
    ] as const
    for (const [id, roles, listeners] of nodes) {
      const variables = [
        `KAFKA_NODE_ID=${id} KAFKA_PROCESS_ROLES=${roles} KAFKA_LISTENERS=${listeners}`,
        'KAFKA_CONTROLLER_QUORUM_VOTERS=1@127.0.0.1:9713 KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER',
      ].join(' ')
      const node = network.start(
        enter(`${inNode(id)} ${variables} exec jackdaw broker --container`),
      )
      await node.outputs((text) => text.includes('Kafka Server started'), patienceMs)
    }
    const refused = await sh(`${inNode(2)} ${write}`)
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining(lost) })
    expect(refused.stderr).not.toContain('jackdaw stop')
    const [option] = /--registry http\S+/.exec(refused.stderr)!
    expect(await sh(`${inNode(2)} ${write} ${option}`)).toMatchObject({ code: 0 })
    expect((await sh(`${inNode(2)} ${read} ${option}`)).stdout).toContain('"row"')
    expect((await sh(`${inNode(1)} jackdaw schemas`)).stdout).toContain('seats-value')
  })
})
