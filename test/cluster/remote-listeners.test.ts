import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Graduation } from '../../src/cluster/graduation.ts'
import {
  graduationPath,
  type Home,
  propertiesPath,
  remoteAccessPath,
} from '../../src/cluster/home.ts'
import { keepCertificate, openListeners } from '../../src/cluster/remote-listeners.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'

const note: Graduation = {
  ...{ clusterId: 'id', nodes: [], opened: {}, interBrokerListener: 'REPLICATION', hasTls: true },
  ...{ target: 'away', phase: 'moving', isTurnedBack: false },
  ...{ throttle: null, replicationFactor: null, copies: {} },
}
const ownRules = 'listener.name.replication.ssl.principal.mapping.rules=DEFAULT'

test.each<[string, string | null, string, boolean]>([
  ['a migration begins', null, '', true],
  ['a migration resumes', ownRules, '', true],
  ['an earlier release has opened them, and its nodes may be connected', 'protocol=SSL', '', false],
  [
    "general rules keep out an earlier release's nodes",
    'protocol=SSL',
    'ssl.principal.mapping.rules=RULE:a/b/',
    true,
  ],
])('the mapping rules of the listeners for nodes when %s', async (_, before, properties, isSet) => {
  const root = mkdtempSync(join(tmpdir(), 'jackdaw-listeners-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const home: Home = { root, run: root, sockets: root, ports: root, firstPort: 0 }
  mkdirSync(graduationPath(home))
  writeFileSync(propertiesPath(home, 1), properties)
  if (before !== null) writeFileSync(remoteAccessPath(home, 1), before)
  keepCertificate(clusterHost, home, { certificate: 'c', key: 'k', authority: 'a' })
  await openListeners(clusterHost, home, note)
  expect(readFileSync(remoteAccessPath(home, 1), 'utf8').includes(ownRules)).toBe(isSet)
})
