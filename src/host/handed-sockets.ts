/** Hands the connections of one process to another one, over the channel that Node has for this. */
import { spawn } from 'node:child_process'
import type { Socket } from 'node:net'

export interface SocketTaker {
  /** Resolves when the process has ended. */
  readonly ended: Promise<void>
  take(socket: Socket): void
  /** Asks the process to end. It also ends when this process does. */
  end(): void
}

/** Starts a program that calls `takeSockets`. It writes to the output of this process. */
export function startSocketTaker(program: string, args: readonly string[]): SocketTaker {
  // Ctrl-C at a terminal must reach only this process, which then ends the other one.
  const child = spawn(process.execPath, [program, ...args], {
    detached: true,
    windowsHide: true,
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  })
  child.unref()
  child.channel?.unref()
  /** Those that the process has not taken yet. */
  const waiting = new Set<Socket>()
  const ended = new Promise<void>((resolve) => {
    child.once('error', () => resolve())
    child.once('exit', () => resolve())
  }).then(() => {
    for (const socket of waiting) socket.destroy()
  })
  return {
    ended,
    take(socket) {
      if (!child.connected) return void socket.destroy()
      waiting.add(socket)
      socket.once('close', () => waiting.delete(socket))
      child.send('', socket, (error) => error && socket.destroy())
    },
    end() {
      if (child.connected) child.disconnect()
    },
  }
}

/** Resolves when the process that hands over the connections has ended, or asks for the end. */
export function takeSockets(take: (socket: Socket) => void): Promise<void> {
  process.on('message', (_, socket) => {
    // A server does this for the connections that it accepts itself.
    if (socket !== undefined) take((socket as Socket).setNoDelay(true))
  })
  return new Promise((resolve) => {
    if (process.connected) process.once('disconnect', () => resolve())
    else resolve()
  })
}
