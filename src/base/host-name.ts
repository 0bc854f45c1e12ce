/** A client's host without the slash that Java puts before an address: `/127.0.0.1`. */
export const trimHost = (host: string): string => host.replace(/^\//, '')
