/** The error message for a port that is taken: which process has it, and what to do. */
import { plainWord } from '../../base/shell-word.ts'
import type { PortHolder } from '../../host/ports.ts'

export function portTakenText(
  port: number,
  holder: PortHolder | null,
  { isLocalCluster }: { isLocalCluster: boolean },
): string {
  return `${describeTakenPort(port, holder)}, or ${adviseMove(isLocalCluster)}`
}

/** Names the process that has the port, and says how to free it. */
export function describeTakenPort(port: number, holder: PortHolder | null): string {
  const home = holder === null ? null : homeOf(holder)
  const stop = home === null ? 'stop that process' : `run "jackdaw stop --home ${plainWord(home)}"`
  return `${portInUseText(port)} by ${nameOf(holder, home)}: ${stop}`
}

/** Whoever starts a broker recognizes its last message by this. */
export const portInUseText = (port: number): string => `port ${port} is in use`

export const portReservedText = (
  port: number,
  { isLocalCluster }: { isLocalCluster: boolean },
): string =>
  `port ${port} is reserved by Windows, usually for Hyper-V, WSL or Docker: ${adviseMove(isLocalCluster)}`

/** Whoever starts a temporary cluster replaces this, because the command moves another cluster. */
export const moveLocalClusterAdvice =
  'move this cluster to another port with "jackdaw start --port NUMBER"'

const adviseMove = (isLocalCluster: boolean): string =>
  isLocalCluster ? moveLocalClusterAdvice : 'set another port in listeners'

function nameOf(holder: PortHolder | null, home: string | null): string {
  if (holder === null) return 'another process'
  const { pid, name } = holder
  if (pid === null) return 'a process of another user or container'
  return home === null
    ? `process ${pid} (${name})`
    : `the Jackdaw cluster in ${home} (process ${pid})`
}

/**
 * The home of the local cluster that has the port; null if it is another process. A broker has its
 * metadata log open, which is in the data folder of the home.
 */
function homeOf({ files }: PortHolder): string | null {
  const pattern = /^(.+)\/data\/\d+\/__cluster_metadata-0\//
  return files.map((file) => pattern.exec(file)?.[1]).find((root) => root !== undefined) ?? null
}
