// The `hold` fault: a link keeps its packets, and replays them when the fault ends.

import { AppendOnlyList } from '../../base/append-only-list.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import type { NetworkEnv } from './environment.ts'
import type { Link } from './link.ts'
import type { Packet } from './packet.ts'
import { findLink, type Network } from './state.ts'
import { nextSerial } from './transmit.ts'

/** Keeps an arriving packet if its link is held. Returns false if the packet should be delivered. */
export function holdPacket(network: Network, now: SimTime, packet: Packet): boolean {
  const link = findLink(network, packet.from, packet.to)
  if (link?.isHeld !== true || link.cut) return false
  network.held.push({ packet, at: now })
  return true
}

/**
 * Replays the packets that a link has kept. Each connection waits for its own random delay of up to
 * `replayUs`, and then delivers its packets in order. Their spacing is kept, but compressed to fit
 * into `replayUs`, so that other events can fall between them as they could have originally.
 */
export function replayHeldPackets(
  network: Network,
  env: NetworkEnv,
  link: Link,
  replayUs: Micros,
): void {
  const all = network.held.slice(0, network.held.next)
  const isOnLink = ({ packet }: (typeof all)[number]) =>
    packet.from === link.from && packet.to === link.to
  const backlog = all.filter(isOnLink)
  network.held = new AppendOnlyList(0)
  for (const held of all) if (!isOnLink(held)) network.held.push(held)
  const firstAt = backlog[0]?.at ?? env.now
  const scale = Math.min(1, replayUs / Math.max(1, env.now - firstAt))
  const delays = new Map<number, Micros>()
  for (const { packet, at } of backlog) {
    const delayUs =
      delays.get(packet.connection) ??
      env.prng.between(env.prng.stream(`replay ${link.label}`), 0, replayUs)
    delays.set(packet.connection, delayUs)
    const arrival = env.now + 1 + delayUs + Math.floor((at - firstAt) * scale)
    env.schedulePacket(arrival, link.rank, nextSerial(link), packet)
    // Packets that are sent from now on queue behind the backlog.
    const connection = network.connections.get(packet.connection)
    const field = packet.towards === 'server' ? 'minArrivalAtServer' : 'minArrivalAtClient'
    if (connection !== undefined) connection[field] = Math.max(connection[field], arrival)
  }
}
