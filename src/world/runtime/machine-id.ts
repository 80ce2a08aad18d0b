import { hashDigits } from '../../base/hash.ts'

/** 32 hexadecimal digits that follow from the name alone, so that no machine changes another's. */
export const machineIdOf = (name: string): string => hashDigits(`machine-id ${name}`)
