import { hashToHexId } from '../base/hash.ts'

/**
 * Derives a 32-digit hex machine ID from the name alone, so that adding a machine changes no other
 * ID.
 */
export const machineIdOf = (name: string): string => hashToHexId(`machine-id ${name}`)
