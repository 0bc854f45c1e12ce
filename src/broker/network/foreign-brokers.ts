/**
 * Recognizes registrations that came with a copy of a cluster directory. Until each broker of the
 * copy has registered, the metadata has the addresses of the original's, which must be neither dialled
 * nor offered to clients.
 */
import { dirname, join } from 'node:path'
import { fileExists, isSameFile } from '../../host/files.ts'
import { readText } from '../../host/lock-mark.ts'
import type { BrokerImage } from '../../metadata/image.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { own } from '../configs/jackdaw-configs.ts'
import { parseStatus } from '../status-file.ts'
import { unixListener } from './listener-addresses.ts'

export type IsForeign = (broker: BrokerImage) => boolean

export function recognizeForeignBrokers(properties: Properties): IsForeign {
  const [ownSocket, statusFile, peerFile] = (
    ['jackdaw.socket', 'jackdaw.card.file', 'jackdaw.peer.file'] as const
  ).map((name) => own(properties, name))
  if (!ownSocket || !statusFile || !peerFile) return () => false
  const [sockets, run] = [dirname(ownSocket), dirname(statusFile)]

  function isOfThisHome(id: number, socket: string): boolean {
    if ([sockets, run].some((directory) => isSameFile(dirname(socket), directory))) return true
    // A session with another XDG_RUNTIME_DIR has its sockets elsewhere.
    const peer = parseStatus(readText(join(run, `${id}.json`)))
    if (peer?.socket !== socket) return false
    return peer.file === undefined
      ? isSameFile(dirname(dirname(peer.dataDirectory)), dirname(peerFile!))
      : isSameFile(dirname(peer.file), run)
  }

  /** The incarnations that needed a look at the disk. A stopping broker removes its status file. */
  const accepted = new Map<number, string>()
  return ({ id, incarnationId, endpoints }) => {
    const socket = endpoints.find(({ name }) => name === unixListener)?.host
    if (socket === undefined || dirname(socket) === sockets) return false
    if (accepted.get(id) === incarnationId) return false
    // A broker without a properties file here has joined from another directory or container.
    const isLocal = fileExists(peerFile.replace(/\{id\}(?=\.properties$)/, String(id)))
    if (isLocal && !isOfThisHome(id, socket)) return true
    accepted.set(id, incarnationId)
    return false
  }
}
