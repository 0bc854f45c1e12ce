/** The user's ssh settings for a destination, as ssh itself resolves them. */
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { orNull } from '../../base/or-null.ts'
import { makeTemporaryFolder } from '../private-folder.ts'
import { type SshOptions, startSsh, succeeds } from './ssh-process.ts'

export interface SshConfig {
  /** The effective value of a setting, whose name is in lower case. */
  get(name: string): string | undefined
  isSet(name: string): boolean
  /** Whether the user has chosen an interval for keep-alives, or has turned them off. */
  readonly setsKeepAlives: boolean
}

type Resolved = Omit<SshConfig, 'setsKeepAlives'> & { readonly files: readonly string[] }

/** An interval that nobody would choose. */
const sentinelSeconds = '86399'

/** Null if this ssh can't print its configuration. */
export async function readConfig(destination: string): Promise<SshConfig | null> {
  const config = await resolveConfig(destination, [])
  if (config === null) return null
  // In batch mode, Debian's ssh has a default interval of 300 seconds (ssh_config(5)).
  const mayBeDefault = config.isSet('batchmode') && config.isSet('serveraliveinterval')
  const chosen =
    (mayBeDefault && (await resolveConfig(destination, ['-o', 'BatchMode=no']))) || config
  const setsKeepAlives =
    chosen.isSet('serveraliveinterval') ||
    (config.files.some(turnsKeepAlivesOff) && (await hasOwnInterval(destination, config.files)))
  return { get: config.get, isSet: config.isSet, setsKeepAlives }
}

/**
 * Lets ssh decide whether a setting applies to this host. It takes the first value that it finds,
 * so a sentinel after the user's and the system's files only wins if none of them has one.
 */
async function hasOwnInterval(destination: string, files: readonly string[]): Promise<boolean> {
  // These two include the others.
  const outermost = files.filter((path, index) => index === 0 || basename(path) === 'ssh_config')
  const lines = outermost.map((path) => `Include "${resolve(path)}"\n`)
  const directory = makeTemporaryFolder('jackdaw-ssh-')
  const path = join(directory, 'config')
  writeFileSync(path, `${lines.join('')}ServerAliveInterval ${sentinelSeconds}\n`)
  const config = await resolveConfig(destination, ['-F', path], { directory })
  return config?.get('serveraliveinterval') !== sentinelSeconds
}

async function resolveConfig(
  destination: string,
  options: string[],
  sshOptions?: SshOptions,
): Promise<Resolved | null> {
  const ssh = startSsh(destination, ['-G', '-v', ...options], sshOptions)
  let text = ''
  ssh.child.stdin.end()
  ssh.child.stdout.on('data', (chunk) => {
    text += chunk
  })
  if (!(await succeeds(ssh))) return null
  const values = new Map(
    [...text.matchAll(/^(\w+) (.*)$/gm)].map(([, name, value]) => [name!, value!]),
  )
  const files = [...ssh.readLog().matchAll(/Reading configuration data (.*\S)/g)]
  return {
    get: (name) => values.get(name),
    isSet: (name) => !/^(no|none|false|0)$/.test(values.get(name) ?? 'none'),
    files: files.map(([, path]) => path!),
  }
}

/** An interval of 0 has to be found in the files, because ssh reports it like its default. */
function turnsKeepAlivesOff(path: string): boolean {
  return (
    orNull(() => /^\s*ServerAliveInterval[\s=]+(0|none)\s*$/im.test(readFileSync(path, 'utf8'))) ??
    false
  )
}
