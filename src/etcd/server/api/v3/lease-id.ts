import type { System } from '../../../../sim/host/system.ts'

/** Returns a random positive 63-bit lease ID, built from two PRNG draws. */
export function randomLeaseId(system: System): string {
  const high = BigInt(system.randomInt('lease-id', 1, 2 ** 31 - 1))
  return String((high << 32n) | BigInt(system.randomInt('lease-id', 0, 2 ** 32 - 1)))
}
