import { ClusterError } from '../../../cluster/brokers.ts'
import { isPrivateFile } from '../../../host/private-folder.ts'
import { clientConfigs, loginOf } from '../../local/client-settings.ts'
import { printWarning } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

export function clientConfig(
  { machine, host, home }: Context,
  user: string,
  { for: client }: { for?: string },
): void {
  const known = Object.keys(clientConfigs).join(', ')
  if (client === undefined)
    throw new ClusterError(`--for is required\nSpecify the client: ${known}.`)
  if (!Object.hasOwn(clientConfigs, client)) {
    throw new ClusterError(`--for must be ${known}, not "${client}"`)
  }
  machine.stdout.write(clientConfigs[client]!(loginOf({ host, home }, user)))
  if (machine.stdout.isFile && !isPrivateFile(standardOutput)) {
    printWarning(
      machine,
      'this file contains the password and is readable by other users; run chmod 600 FILE',
    )
  }
}

/** The file descriptor. */
const standardOutput = 1
