import { spawn } from 'node:child_process'
import { withoutInherited } from './inherited-descriptors.ts'
import { systemProgram } from './windows/profile.ts'

const openers: { readonly [platform: string]: readonly string[] } = {
  darwin: ['open'],
  // Not `cmd /c start`, which flashes a console window and splits the address at "&".
  win32: [systemProgram('rundll32.exe'), 'url.dll,FileProtocolHandler'],
}

/**
 * Opens an address in the browser of this machine. False without a browser: on a server, in a
 * container or over ssh.
 */
export async function openBrowser(
  address: string,
  env: { readonly [name: string]: string | undefined },
): Promise<boolean> {
  const hasDesktop =
    process.platform in openers || Boolean(env.DISPLAY || env.WAYLAND_DISPLAY || env.BROWSER)
  if (!hasDesktop) return false
  const [file, ...args] = openers[process.platform] ?? ['xdg-open']
  const opener = withoutInherited(['ignore', 'ignore', 'ignore'], { args }, (stdio) =>
    spawn(file!, [...args, address], { stdio, detached: true }),
  )
  opener.unref()
  return new Promise((resolve) => {
    opener.once('error', () => resolve(false))
    opener.once('spawn', () => resolve(true))
  })
}
