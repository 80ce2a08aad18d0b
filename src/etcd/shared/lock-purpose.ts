/**
 * The step of a lock or an election for which a request is sent: the transaction that creates the
 * candidate's key, a read or watch of the keys before it, the last read of its key, and its deletion.
 */
export const LOCK_PURPOSES = ['lock', 'campaign', 'await-turn', 'read-own-key', 'release'] as const

export type LockPurpose = (typeof LOCK_PURPOSES)[number]
