import { lookup } from 'node:dns/promises'

/** Whether this machine can resolve a name. The name may be an address. */
export async function resolves(name: string): Promise<boolean> {
  try {
    await lookup(name)
    return true
  } catch {
    return false
  }
}

/** All addresses of a name, in the order of the system. Empty for an unknown name. */
export async function lookUpAddresses(name: string): Promise<string[]> {
  try {
    return (await lookup(name, { all: true })).map(({ address }) => address)
  } catch {
    return []
  }
}
