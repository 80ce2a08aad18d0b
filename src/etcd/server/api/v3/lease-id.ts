import type { System } from '../../../../sim/host/system.ts'

/** A positive number of 63 bits for a lease without one, made of two draws. */
export function drawLeaseId(system: System): string {
  const high = BigInt(system.draw('lease-id', 1, 2 ** 31 - 1))
  return String((high << 32n) | BigInt(system.draw('lease-id', 0, 2 ** 32 - 1)))
}
