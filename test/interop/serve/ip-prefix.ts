let allocated = 0

/**
 * Returns a loopback prefix, such as "127.83.4", that no other test uses, even in a concurrent test
 * run. The next /24 is reserved too, for public addresses.
 */
export function allocateIpPrefix(): string {
  allocated += 1
  return `127.${1 + (process.pid % 250)}.${2 * allocated}`
}
