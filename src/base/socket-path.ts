/**
 * Whether a host is really the absolute path of a control socket: `/run/1.sock`, `C:\run\1.sock` or
 * `\\server\run\1.sock`. No host name or IP address looks like that.
 */
export const isSocketPath = (host: string): boolean => /^(?:\/|[A-Za-z]:[\\/]|\\\\)/.test(host)
