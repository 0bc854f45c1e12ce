/**
 * The tools read, refuse or report every setting of Apache Kafka's admin client, producer and
 * consumer.
 */
import { afterEach, describe, expect, test, vi } from 'vitest'
import { consumerConfigsOf, consumerOptions } from '../../../src/cli/connect/consumer-options.ts'
import { contactSettings } from '../../../src/cli/connect/contact.ts'
import { producerConfigsOf, producerOptions } from '../../../src/cli/connect/producer-options.ts'
import { ClientConfigs } from '../../../src/cli/connect/settings/client-configs.ts'
import { clusterOptions } from '../../../src/cli/connect/settings/cluster-options.ts'
import {
  ignoredConfigs,
  warnOfIgnoredConfigs,
} from '../../../src/cli/connect/settings/ignored-configs.ts'
import { adminConfigs } from '../../../src/protocol/configs/admin.ts'
import { consumerConfigs } from '../../../src/protocol/configs/consumer.ts'
import { producerConfigs } from '../../../src/protocol/configs/producer.ts'
import { referenceJson } from '../../support/vectors.ts'
import { scriptedMachine } from '../machine.ts'

type Kind = 'admin' | 'producer' | 'consumer'
const facts = referenceJson<{ [kind in Kind]: { name: string }[] }>('protocol/configs.json')

/** Settings that nothing reads here, although they are supported, and why. */
const others: readonly [RegExp, string][] = [
  [/^bootstrap\./, 'the tools take the addresses from the command line'],
  [/^(key|value)\.(de)?serializer$/, 'the tools set their own'],
  [/^client\.rack$/, 'a producer only needs it for partitioner.rack.aware, which is ignored'],
  [/^config\.providers$/, 'read before there are any other settings'],
  [/^partitioner\.ignore\.keys$/, 'read from the properties of every client'],
  [/^sasl\.(kerberos|login)\./, 'of a mechanism that is refused'],
  [/^sasl\.oauthbearer\./, 'the tools fetch no tokens; a file with one is read for OAUTHBEARER'],
  [/^sasl\.client\.callback\.handler\.class$/, 'a foreign class is refused when it is read'],
  [/^ssl\.engine\.factory\.class$/, 'a foreign class is refused when it is read'],
  [/^ssl\.(key|trust)store\.password$/, 'read with the store'],
  [/^(share|internal)\./, 'not of a consumer like ours'],
  [/^trans(action\.timeout\.ms|actional\.id)$/, 'read by the tool that has transactions'],
  [/^max\.poll\.records$/, 'read by the tools that count polls'],
  [/^(retries|default\.api\.timeout\.ms)$/, 'read where the admin client is made'],
]

afterEach(() => vi.restoreAllMocks())

const security = {
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username=a password=b;',
}
const at = {
  bootstrap: [],
  contact: contactSettings('', scriptedMachine()),
}

/** The names that are read while a client of this kind is created. */
async function namesRead(kind: Kind): Promise<Set<string>> {
  const read = new Set<string>()
  const get = ClientConfigs.prototype.get
  vi.spyOn(ClientConfigs.prototype, 'get').mockImplementation(function (this: never, name) {
    read.add(name)
    return get.call(this, name as never)
  })
  const properties = new Map(Object.entries(security))
  const machine = scriptedMachine()
  if (kind === 'admin') await clusterOptions(new ClientConfigs(adminConfigs, properties), at)
  if (kind === 'producer') {
    const configs = producerConfigsOf(properties, machine)
    producerOptions(configs, { sized: { batch: true, memory: true } })
    await clusterOptions(configs, at)
  }
  if (kind === 'consumer') {
    const configs = consumerConfigsOf(properties, machine)
    consumerOptions(configs, { isAssigned: false })
    await clusterOptions(configs, at)
  }
  return read
}

describe.each<Kind>(['admin', 'producer', 'consumer'])('the settings of the %s client', (kind) => {
  test('each configuration is supported or listed as ignored', async () => {
    const read = await namesRead(kind)
    const unaccounted = facts[kind]
      .map(({ name }) => name)
      .filter((name) => !read.has(name) && !Object.hasOwn(ignoredConfigs, name))
      .filter((name) => !others.some(([pattern]) => pattern.test(name)))
    expect(unaccounted).toEqual([])
    const both = Object.keys(ignoredConfigs).filter((name) => read.has(name))
    expect(both, 'read, and called not obeyed').toEqual([])
  })
})

test('every ignored configuration belongs to a client', () => {
  const known = { ...adminConfigs, ...producerConfigs, ...consumerConfigs }
  for (const name of Object.keys(ignoredConfigs)) expect(known).toHaveProperty([name])
})

describe('warnings', () => {
  const said = async (properties: Record<string, string>, terminal: boolean) => {
    const machine = { ...scriptedMachine({ terminal }), hasKafkaSyntax: true }
    const configs = new ClientConfigs(producerConfigs, new Map(Object.entries(properties)))
    await warnOfIgnoredConfigs(configs, 'producer.ProducerConfig', machine)
    return machine.err()
  }

  test('an ignored configuration is reported, unless its value matches what the tool does', async () => {
    const properties = {
      'send.buffer.bytes': '1000',
      'receive.buffer.bytes': '32768',
      'enable.metrics.push': 'false',
      'linger.ms': '7',
    }
    expect(await said(properties, false)).toMatch(
      /WARN These configurations '\[send\.buffer\.bytes\]' were supplied but have no effect with these tools\. \(org\.apache\.kafka\.clients\.producer\.ProducerConfig\)\n$/,
    )
  })

  test('an unknown name gets the most similar one, at a terminal only', async () => {
    expect(await said({ 'linger.mss': '7' }, true)).toBe(
      'there is no setting linger.mss; did you mean linger.ms?\n',
    )
    expect(await said({ 'linger.mss': '7' }, false)).toBe('')
  })

  test('settings of another client are listed in one line, because clients may share a file', async () => {
    expect(await said({ 'group.id': 'g', 'fetch.min.bytes': '5' }, true)).toBe(
      'ignoring settings that belong to other clients: group.id, fetch.min.bytes\n',
    )
  })
})

test.each([
  'sasl.login.class',
  'sasl.login.callback.handler.class',
  'sasl.client.callback.handler.class',
  'ssl.engine.factory.class',
])('a class for %s is refused like a class that Java does not find', (name) => {
  expect(() => new ClientConfigs(adminConfigs, new Map([[name, 'com.example.Mine']]))).toThrow(
    `Invalid value com.example.Mine for configuration ${name}: Class com.example.Mine could not be found.`,
  )
})

test.each<Kind>(['producer', 'consumer'])(
  'a class that a %s would load is refused',
  async (kind) => {
    const made = async (name: string) => {
      const properties = new Map([[name, 'com.example.Mine']])
      const machine = scriptedMachine()
      const configs =
        kind === 'producer'
          ? producerConfigsOf(properties, machine)
          : consumerConfigsOf(properties, machine)
      await clusterOptions(configs as never, at)
    }
    const why = 'Class com.example.Mine cannot be found'
    await expect(made('interceptor.classes')).rejects.toMatchObject({ cause: { message: why } })
    await expect(made('metric.reporters')).rejects.toThrow(why)
  },
)
