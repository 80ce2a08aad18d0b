// Finds the remaining times of leases and v2 keys in the output of a real or simulated client.

import { type Micros, seconds } from '../../base/time.ts'

const REMAINING_TIME = new RegExp(
  [
    // `etcdctl lease timetolive`.
    /(?<=remaining\()-?\d+(?=s\))/,
    // A node of the v2 API.
    /(?<="expiration":[^,]*,"ttl":)-?\d+/,
    // The gateway.
    /(?<="TTL":")-?\d+(?=","grantedTTL")/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
)

/** Inserts the remaining time of 0, which the gateway omits. */
export const insertZeroTimes = (text: string): string =>
  text.replace(/(?<!"TTL":"-?\d+",)(?="grantedTTL":)/g, '"TTL":"0",')

/** Replaces each remaining time of the simulated output by the real one, if their difference is accepted. */
export function alignRemainingTimes(
  simulated: string,
  real: string,
  accepts: (realMinusSimulatedUs: Micros) => boolean,
): string {
  const realTimes = [...(real.match(REMAINING_TIME) ?? [])]
  return simulated.replace(REMAINING_TIME, (time) => {
    const other = realTimes.shift()
    return other !== undefined && accepts(seconds(Number(other) - Number(time))) ? other : time
  })
}
