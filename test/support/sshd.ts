/** OpenSSH's server on loopback, with its default limits and a user that only it knows. */
import { execFileSync } from 'node:child_process'
import { appendFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from './ports.ts'
import { start } from './processes.ts'
import { which } from './project.ts'

const sshd = '/usr/sbin/sshd'
const ssh = which('ssh')
const nssWrapper = (process.platform === 'linux' ? readdirSync('/usr/lib') : [])
  .map((name) => `/usr/lib/${name}/libnss_wrapper.so`)
  .find(existsSync)

export const hasSshd = ssh !== null && nssWrapper !== undefined && existsSync(sshd)

/** That of the key `locked`. The key `open` has none. */
export const passphrase = 'open sesame'

/** As root, sshd would need a system account and directory for privilege separation. */
const nobody = 65534

/** Lets `ann` in with either key in `folder`, and adds itself to the known hosts there. */
export async function startSshd(folder: string, settings = '') {
  const [port] = await freePorts(1)
  const own = join(folder, `sshd-${port}`)
  mkdirSync(own)
  const createKey = (path: string, secret = '') => {
    if (!existsSync(path)) execFileSync('ssh-keygen', ['-q', '-ted25519', '-N', secret, '-f', path])
    return execFileSync('ssh-keygen', ['-y', '-P', secret, '-f', path], { encoding: 'utf8' })
  }
  appendFileSync(join(folder, '.hosts'), `[127.0.0.1]:${port} ${createKey(join(own, 'host'))}`)
  const isRoot = process.getuid!() === 0
  const [uid, gid] = isRoot ? [nobody, nobody] : [process.getuid!(), process.getgid!()]
  const files = {
    keys: createKey(join(folder, 'open')) + createKey(join(folder, 'locked'), passphrase),
    passwd: `ann:x:${uid}:${gid}::${own}:/bin/sh\n`,
    group: `ann:x:${gid}:\n`,
    config: `ListenAddress 127.0.0.1:${port}\nHostKey ${own}/host\nAuthorizedKeysFile ${own}/keys\nStrictModes no\nPidFile none\nAuthenticationMethods publickey\n${settings}\n`,
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(own, name), text)
  if (isRoot) {
    execFileSync('chown', ['-R', `${uid}:${gid}`, own])
    execFileSync('chmod', ['o+x', folder])
  }
  const [command, ...args] = [
    ...(isRoot ? ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'] : []),
    ...['env', `LD_PRELOAD=${nssWrapper}`, `NSS_WRAPPER_PASSWD=${own}/passwd`],
    ...[`NSS_WRAPPER_GROUP=${own}/group`, sshd, '-D', '-f', `${own}/config`, '-e'],
  ]
  const server = start({ command: command!, args })
  await server.outputs(() => String(server.stderr()).includes('Server listening'), 60_000)
  return {
    destination: `ssh://ann@127.0.0.1:${port}`,
    countLogins: () => String(server.stderr()).split('Accepted publickey').length - 1,
    close: () => void server.child.kill(),
  }
}

/**
 * Writes `bin/ssh`, which records its process IDs in `ssh.pids` and its arguments in `ssh.args`.
 * ssh ignores HOME, so only a wrapper keeps it away from the user's own files.
 */
export function wrapSsh(folder: string, settings: string, key: 'open' | 'locked' = 'open'): void {
  mkdirSync(join(folder, 'bin'), { recursive: true })
  writeFileSync(
    join(folder, 'ssh.config'),
    `UserKnownHostsFile ${folder}/.hosts\nGlobalKnownHostsFile /dev/null\nIdentityFile ${folder}/${key}\nIdentityAgent none\n${settings}\n`,
  )
  const script = `#!/bin/sh\necho $$ >> ${folder}/ssh.pids\necho "$@" >> ${folder}/ssh.args\nexec ${ssh} -F ${folder}/ssh.config "$@"\n`
  writeFileSync(join(folder, 'bin/ssh'), script, { mode: 0o700 })
}
