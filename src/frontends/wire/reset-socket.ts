import type { Socket } from 'node:net'

/**
 * Closes a connection with a TCP reset, as a crashed server would.
 *
 * A socket that is already shutting down is closed normally instead. libuv refuses to reset it, and
 * Node then leaks the handle and spins forever when the process exits.
 */
export function resetSocket(socket: Socket | null): void {
  if (socket?.writableEnded) socket.destroy()
  else socket?.resetAndDestroy()
}
