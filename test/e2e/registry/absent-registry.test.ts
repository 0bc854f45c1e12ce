/** Searches in a local cluster whose registry doesn't answer. They try port 8081, so they have their own network. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { ComposeNetwork, composeObstacle, type Place } from '../../support/compose-network.ts'
import { run } from '../../support/processes.ts'
import { newSession, type Session } from '../session.ts'

const incomplete = expect.stringContaining('the search is incomplete')

describe.skipIf(composeObstacle !== null)('a cluster that was restarted with --no-registry', () => {
  let session: Session
  let network: ComposeNetwork
  let host: Place

  async function sh(line: string) {
    const args = ['-c', `cd '${session.folder}'; ${line}`]
    const env = { ...session.env, JACKDAW_FIRST_PORT: '' }
    const said = await run(host.enter({ command: 'sh', args, env }), { timeoutMs: 200_000 })
    return { code: said.code, stdout: String(said.stdout), stderr: String(said.stderr) }
  }

  beforeAll(async () => {
    session = newSession()
    network = new ComposeNetwork()
    host = (await network.open([])).host
    const schema = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'int' }] }
    writeFileSync(join(session.folder, 'order.avsc'), JSON.stringify(schema))
    const made = await sh(`set -e; jackdaw start; jackdaw produce plain '{"total":1}'
      jackdaw produce orders --schema order.avsc '{"total":13}'
      jackdaw clusters add own localhost:9092; jackdaw stop; jackdaw start --no-registry`)
    expect(made).toMatchObject({ code: 0 })
  })
  afterAll(async () => {
    await sh('jackdaw stop')
    await network.close()
    await session.end()
  })

  test.each([
    ["find orders '$.total>12'", 2],
    ["find orders '$.total>12' -b localhost:9092", 2],
    ["find orders '$.total>12' --cluster own", 2],
    ["consume orders -e --where '$.total>12'", 1],
    ['consume orders -e --grep total', 1],
    ["redrive orders --send-to plain --where '$.total>12'", 1],
  ])('%s is incomplete, and exits with %i', async (line, code) => {
    expect(await sh(`jackdaw ${line}`)).toMatchObject({ code, stderr: incomplete })
  })

  test.each([
    ["find plain '$.total>12'", 1],
    ['consume orders -e --output pretty', 0],
  ])('%s needs no schema, and exits with %i', async (line, code) => {
    expect(await sh(`jackdaw ${line}`)).toMatchObject({ code })
  })

  test('a JSON path has no answer for a schema ID, even in a cluster without schemas', async () => {
    onTestFinished(async () => void (await sh('jackdaw stop --home bare')))
    const line = `export JACKDAW_HOME=bare; jackdaw start --no-registry
      echo '{"value":{"base64":"AAAAAAEC"}}' | jackdaw produce t --input jsonl; jackdaw find t '$.a=1'`
    expect(await sh(line)).toMatchObject({ code: 2, stderr: incomplete })
  })

  test("another cluster's registry doesn't make a search complete", async () => {
    onTestFinished(async () => void (await sh('jackdaw stop --home other')))
    expect(await sh("jackdaw start --home other; jackdaw find orders '$.total>12'")).toMatchObject({
      code: 2,
      stderr: incomplete,
    })
  })

  test('the command in the message makes the search complete', async () => {
    const find = "jackdaw find orders '$.total>12'"
    const [, advised] = /"(jackdaw [^"]+)" starts one/.exec((await sh(find)).stderr)!
    const line = `${advised} > served & until grep -q http served; do sleep 0.1; done
      ${find}; code=$?; kill $!; wait; exit $code`
    expect(await sh(line)).toMatchObject({ code: 0, stdout: expect.stringContaining('"offset":0') })
  })
})
