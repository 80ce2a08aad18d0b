let taken = 0

/**
 * The beginning of addresses that no other test uses, such as "127.83.4", also when two checkouts run
 * their tests at once. The next block belongs to it, too: public addresses lie there.
 */
export function ownAddresses(): string {
  taken += 1
  return `127.${1 + (process.pid % 250)}.${2 * taken}`
}
