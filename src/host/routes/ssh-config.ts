/** The user's ssh settings for a destination, as ssh itself resolves them. */
import { readFileSync } from 'node:fs'
import { startSsh, succeeds } from './ssh-process.ts'

export interface SshConfig {
  /** The effective value of a setting, whose name is in lower case. */
  get(name: string): string | undefined
  isSet(name: string): boolean
  /** Whether the user has chosen an interval for keep-alives, or has turned them off. */
  readonly setsKeepAlives: boolean
}

/** Null if this ssh can't print its configuration. */
export async function readConfig(destination: string): Promise<SshConfig | null> {
  const config = await resolveConfig(destination, [])
  if (!config?.isSet('batchmode') || !config.isSet('serveraliveinterval')) return config
  // In batch mode, Debian's ssh has a default interval of 300 seconds (ssh_config(5)).
  const { setsKeepAlives } = (await resolveConfig(destination, ['-o', 'BatchMode=no'])) ?? config
  return { ...config, setsKeepAlives }
}

async function resolveConfig(destination: string, options: string[]): Promise<SshConfig | null> {
  const ssh = startSsh(destination, ['-G', '-v', ...options])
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
  const isSet = (name: string) => !/^(no|none|false|0)$/.test(values.get(name) ?? 'none')
  return {
    get: (name) => values.get(name),
    isSet,
    setsKeepAlives:
      isSet('serveraliveinterval') || files.some(([, path]) => turnsKeepAlivesOff(path!)),
  }
}

/** An interval of 0 has to be found in the files, because ssh reports it like its default. */
function turnsKeepAlivesOff(path: string): boolean {
  try {
    return /^\s*ServerAliveInterval[\s=]+(0|none)\s*$/im.test(readFileSync(path, 'utf8'))
  } catch {
    return false
  }
}
