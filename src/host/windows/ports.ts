import { spawnSync } from 'node:child_process'
import { systemProgram } from './profile.ts'

/** The ID of the process that listens on the port on any address, or null. */
export function findListener(port: number): number | null {
  const options = { encoding: 'latin1', windowsHide: true } as const
  return parseListener(
    spawnSync(systemProgram('netstat.exe'), ['-ano'], options).stdout ?? '',
    port,
  )
}

/** `TCP 0.0.0.0:9092 0.0.0.0:0 LISTENING 4711`. States are translated, so this looks for port 0. */
export function parseListener(netstatOutput: string, port: number): number | null {
  const row = new RegExp(`^ *TCP +\\S+:${port} +\\S+:0 .* (\\d+)\\s*$`, 'm').exec(netstatOutput)
  return row === null ? null : Number(row[1])
}
