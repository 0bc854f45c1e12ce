import { expect, test } from 'vitest'
import { findHome } from '../../src/cluster/home.ts'
import { explainOwnership } from '../../src/cluster/ownership.ts'

test.each([
  ['EROFS', 'open', '/srv/kafka/.lock', true],
  ['ENOENT', 'mkdir', '/srv/kafka', true],
  ['ENOENT', 'open', '/srv/kafka/broker-1.properties', false],
  ['EROFS', 'open', '/srv/kafka-export.json', false],
])(
  '%s from %s of %s means that the cluster directory is read-only: %s',
  (code, syscall, path, is) => {
    const error = Object.assign(new Error(code), { code, syscall, path })
    const { message } = explainOwnership(error, findHome('/srv/kafka', {})) as Error
    expect(message).toMatch(is ? /^can't write to the cluster directory .*JACKDAW_HOME/s : code)
  },
)
