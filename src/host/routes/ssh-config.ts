/** The user's ssh settings for a destination, as ssh itself resolves them. */
import { readFileSync } from 'node:fs'
import { startSsh, succeeds } from './ssh-process.ts'

export interface SshConfig {
  /** The effective value of a setting, whose name is in lower case. */
  get(name: string): string | undefined
  isSet(name: string): boolean
  /** Whether a config file turns keep-alives off, which ssh reports just like its default. */
  readonly refusesKeepAlives: boolean
}

/** Null if this ssh can't print its configuration. */
export async function readConfig(destination: string): Promise<SshConfig | null> {
  const ssh = startSsh(destination, ['-G', '-v'])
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
    refusesKeepAlives: files.some(([, path]) => turnsKeepAlivesOff(path!)),
  }
}

function turnsKeepAlivesOff(path: string): boolean {
  try {
    return /^\s*ServerAliveInterval[\s=]+(0|none)\s*$/im.test(readFileSync(path, 'utf8'))
  } catch {
    return false
  }
}
