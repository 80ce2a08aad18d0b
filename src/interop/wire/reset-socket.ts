import type { Socket } from 'node:net'

/**
 * Closes a connection with a TCP reset, as a crashed server would.
 *
 * A socket that is already shutting down is closed normally instead. libuv refuses to reset it, and
 * Node then leaks the handle and spins forever when the process exits. Node cannot reset a TLS
 * socket either.
 */
export function resetSocket(socket: Socket | null): void {
  if (socket === null) return
  if (socket.writableEnded || 'encrypted' in socket) socket.destroy()
  else socket.resetAndDestroy()
}
