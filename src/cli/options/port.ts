import { refused } from '../../compat/tool-error.ts'

const portMax = 65_535

export function parseListenPort(text: string): number {
  const port = Number(text)
  if (/^\d+$/.test(text) && port <= portMax) return port
  throw refused(`--port must be a number from 0 to ${portMax}, not "${text}"`)
}
