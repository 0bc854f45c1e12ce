/** Facts about the machine that a sandbox may deny, such as macOS's by its list of sysctls. */
import { hostname, networkInterfaces, uptime } from 'node:os'
import { orNull } from '../base/or-null.ts'

export const findUptimeMs = (): number | null => orNull(() => uptime() * 1000)

/** `localhost` if it's unknown, which also names this machine. */
export const findHostName = (): string => orNull(hostname) ?? 'localhost'

/** The addresses of this machine on all its networks. Null if they're unknown. */
export const ownAddresses = (): string[] | null =>
  orNull(() =>
    Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address)),
  )
