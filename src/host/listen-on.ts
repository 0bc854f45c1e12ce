/** The port of a verb that serves HTTP. */
import { UserError } from '../base/user-error.ts'
import { isPortReserved, refuseShadowing } from './shadowed-port.ts'

/** Listens on the first port that is free. */
export async function listenOn<T>(
  { address, ports }: { readonly address: string; readonly ports: readonly number[] },
  listen: (port: number) => Promise<T>,
): Promise<T> {
  const [port = 0, ...others] = ports
  try {
    await refuseShadowing(address, port)
    return await listen(port)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'EADDRINUSE' || isPortReserved(error)) {
      if (others.length > 0) return listenOn({ address, ports: others }, listen)
      const reason = code === 'EADDRINUSE' ? 'in use' : 'reserved by Windows'
      throw new UserError(`port ${port} is ${reason}\nUse --port 0 to pick a free port.`)
    }
    if (code === 'EADDRNOTAVAIL')
      throw new UserError(`${address} is not an address of this machine`)
    throw error
  }
}
