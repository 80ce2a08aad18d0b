import { hashDigits } from '../../base/hash.ts'

/**
 * The id of the lease that a command takes, by the command's name among all steps: sixteen hexadecimal digits, and no
 * sign.
 *
 * Departure: the real program lets the member choose. So a story can name a lease that is yet to be granted.
 */
export const ownLeaseOf = (name: string): string => `4${hashDigits(name).slice(0, 15)}`

const NAMED = /\$([A-Za-z][\w-]*)/g

/** Names in a text whose ids are meant: `--lease=$worker`. */
export const namesIn = (text: string): readonly string[] =>
  [...text.matchAll(NAMED)].map(([, name = '']) => name)

/**
 * The same text with ids: of the lease that a command of this name takes, or of the member on a machine.
 *
 * @param addressOf Address of the machine of a name; undefined for none.
 */
export const withIds = (text: string, addressOf: (name: string) => string | undefined): string =>
  text.replace(NAMED, (_, name: string) => {
    const address = addressOf(name)
    return address === undefined ? ownLeaseOf(name) : `${MEMBER_AT}${address}`
  })

/** Stands before the address of a machine whose member is meant: the command looks its id up. */
export const MEMBER_AT = '$'
