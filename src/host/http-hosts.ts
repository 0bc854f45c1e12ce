/** Host names of our HTTP servers. Checking the `Host` header prevents DNS rebinding. */

export const isEverywhere = (address: string): boolean => ['0.0.0.0', '::'].includes(address)

const loopbackNames = ['127.0.0.1', 'localhost', '[::1]']

/** An address, or a name without a dot, as containers have. No web site can have such a name. */
const localHost = /^([^.:[\]]+|\d+(\.\d+){3}|\[[\da-f:.]+\])(:\d+)?$/i

/**
 * Returns whether a value of `Host` means the server that listens on `address`. Clients of a server
 * on all interfaces may know it by many addresses, names and forwarded ports.
 */
export function hostCheck(
  { address, port }: { address: string; port: number },
  furtherNames: readonly string[] = [],
): (host: string) => boolean {
  const names = [...loopbackNames, inUrl(address), ...furtherNames]
  // Browsers leave out the port of HTTP.
  const hosts = names.map((name) => (port === 80 ? name : `${name}:${port}`))
  return (host) =>
    hosts.includes(host.toLowerCase()) || (isEverywhere(address) && localHost.test(host))
}

/** An IPv6 address stands in brackets. */
export const inUrl = (address: string): string => (address.includes(':') ? `[${address}]` : address)
