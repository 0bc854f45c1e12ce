// @module-tag slow-file
/** A client on another machine, simulated by a network namespace with a virtual cable. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { freePorts } from '../../support/ports.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
const name = `jd${process.pid % 100_000}`
const network = `10.199.${process.pid % 250}`
const [here, there] = [`${network}.1`, `${network}.2`]
beforeEach(() => {
  session = newSession()
})
afterEach(async () => {
  await session.sh(`ip netns del ${name}`)
  await session.end()
})

const canConnect = process.getuid?.() === 0 && which('ip') !== null

test.skipIf(!canConnect)(
  'another machine uses the listener that was added for it',
  async (context) => {
    const { sh, home } = session
    const cable = await sh(
      [
        `ip netns add ${name}`,
        `ip link add ${name}a type veth peer name ${name}b netns ${name}`,
        `ip addr add ${here}/30 dev ${name}a`,
        `ip link set ${name}a up`,
        `ip -n ${name} addr add ${there}/30 dev ${name}b`,
        `ip -n ${name} link set ${name}b up`,
      ].join(' && '),
    )
    if (cable.code !== 0) context.skip(`no virtual network here: ${cable.stderr}`)
    const inside = (line: string) => sh(`ip netns exec ${name} ${line}`)
    await sh('topics --create --topic orders')
    const [port] = await freePorts(1)
    const file = join(home, 'broker-1.properties')
    const text = readFileSync(file, 'utf8')
    writeFileSync(file, text.replace(/^listeners=.*$/m, `$&,LAN://${here}:${port}`))
    await sh('jackdaw restart')

    const server = `--bootstrap-server ${here}:${port} --topic orders`
    expect((await inside(`jackdaw doctor ${here}:${port}`)).code).toBe(0)
    expect((await inside(`sh -c 'echo a line | console-producer ${server}'`)).code).toBe(0)
    expect(
      (await sh('console-consumer --topic orders --from-beginning --max-messages 1')).stdout,
    ).toBe('a line\n')

    // The broker listens on all interfaces, but advertises localhost.
    await sh(`jackdaw stop; jackdaw start --override listeners=PLAINTEXT://0.0.0.0:${port}`)
    const examined = await inside(`jackdaw doctor ${here}:${port}`)
    expect(examined.code).toBe(1)
    expect(examined.stdout).toContain(`broker 1 advertises localhost:${port}, where no client`)
  },
)
