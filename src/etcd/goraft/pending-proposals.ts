import type { Ticket } from './effect.ts'

/** Somebody who waits for an entry. */
export interface TicketAt {
  readonly index: number
  readonly ticket: Ticket
}

/**
 * Who waits for entries, by ascending index, at most one for each. A list: a map that one entry
 * after the other enters and leaves builds itself anew each time, and few wait at once.
 */
export type Tickets = TicketAt[]

/** Notes who waits for the entry at `index`, instead of whoever waited there before. */
export function putTicket(tickets: Tickets, index: number, ticket: Ticket): void {
  const before = tickets.findLastIndex((waiting) => waiting.index < index) + 1
  const replaced = tickets[before]?.index === index ? 1 : 0
  tickets.splice(before, replaced, { index, ticket })
}

/** Takes the ticket that waits for the entry at `index`; undefined when nobody waits. */
export function pickTicket(tickets: Tickets, index: number): Ticket | undefined {
  if (tickets.length === 0) return undefined
  const place = tickets.findIndex((waiting) => waiting.index >= index)
  if (tickets[place]?.index !== index) return undefined
  return tickets.splice(place, 1)[0]?.ticket
}

/** Takes the tickets from one index to another, both included, in their order. */
export function pickTickets(tickets: Tickets, from: number, to: number): readonly Ticket[] {
  const picked = tickets.filter(({ index }) => index >= from && index <= to)
  for (const { index } of picked) pickTicket(tickets, index)
  return picked.map(({ ticket }) => ticket)
}
