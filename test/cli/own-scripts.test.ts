import { expect, test } from 'vitest'
import { listServerScripts } from '../../src/cli/commands/shims/kafka-home/write-home.ts'
import { isOwnScript } from '../../src/cli/commands/shims/own-scripts.ts'
import { createBatchFile, createLauncherScript } from '../../src/host/launcher-scripts.ts'

const sh = (lines: string) => `#!/bin/sh\n${lines} "$@"\n`
const quoted = String.raw`'/usr/bin/node' '/home/o'\''neil/my tools/bin/jackdaw'`
const plain = '/usr/bin/node /opt/lib/dist/jackdaw.cjs'
const named = 'export JACKDAW_COMMAND=topics\n'
const words = ['/my node/node', "/o'neil/jd", 'topics']
const current = createLauncherScript('topics', words, { JACKDAW_COMMAND: 'topics' }).text
const batch = createBatchFile('topics', ['C:\\né\\node.exe', 'C:\\bin\\jackdaw', 'topics'], {
  JACKDAW_COMMAND: 'topics',
}).text

test.each([
  ['the first release', 'kafka-topics.sh', sh(`exec ${quoted} topics`)],
  ['a release with quoted paths', 'topics', sh(`${named}exec ${quoted} topics`)],
  ['a release with plain paths', 'topics', sh(`${named}exec ${plain} topics`)],
  ['an earlier --short', 'jackdaw', sh(`exec ${plain}`)],
  ['--kafka-home', 'kafka-topics', sh(`JACKDAW_KAFKA_LAUNCHER=1 exec ${quoted} topics`)],
  ['another installation', 'topics', current],
  ['Windows', 'topics.cmd', batch],
  ...listServerScripts(quoted, '/opt/my kafka').map(({ fileName, text }) => [
    '--kafka-home',
    fileName,
    text,
  ]),
])('the script that %s writes as %s is replaced', (_, name, text) => {
  expect(isOwnScript(name!, text!)).toBe(true)
})

test.each([
  ['runs another program on Node.js', 'topics', sh('exec /usr/bin/node /opt/tool.js topics')],
  ['runs Jackdaw through another program', 'jackdaw', sh('exec /usr/bin/nice /usr/bin/jackdaw')],
  ['finds Jackdaw on the PATH', 'topics', sh('exec jackdaw topics')],
  ['adds an option', 'topics', current.replace(' "$@"', ' --cluster prod "$@"')],
  ['adds a variable', 'topics', current.replace(named, `${named}export JACKDAW_HOME=/a\n`)],
  ['adds a comment', 'topics', `${current}# mine\n`],
  ['runs another tool than its name says', 'kafka-acls', sh(`exec ${quoted} topics`)],
  ['adds a variable on Windows', 'topics.cmd', batch.replace('@set ', '@set JACKDAW_HOME=a\r\n$&')],
])("a script that %s is the user's", (_, name, text) => {
  expect(isOwnScript(name, text)).toBe(false)
})
