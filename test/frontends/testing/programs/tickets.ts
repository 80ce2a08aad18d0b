import { setTimeout as sleep } from 'node:timers/promises'
import { type Etcd3, EtcdLockFailedError, type Lock } from 'etcd3'

/** Draws a ticket; undefined when its number may be another's. It is valid only if the lock was held to the end. */
export const draw = (etcd: Etcd3): Promise<number | undefined> =>
  withLock(etcd, async (lock) => {
    const number = await nextNumber(etcd)
    const isHeld = etcd.if('printer', 'Lease', '==', (await lock.leaseId()) ?? '0')
    const { succeeded } = await isHeld.then(etcd.put('last').value(number)).commit()
    return succeeded ? number : undefined
  })

/** The mistake: whoever got the lock is sure to have it still. */
export const drawBlindly = (etcd: Etcd3): Promise<number | undefined> =>
  withLock(etcd, async () => {
    const number = await nextNumber(etcd)
    await etcd.put('last').value(number)
    return number
  })

async function nextNumber(etcd: Etcd3): Promise<number> {
  const last = await etcd.get('last').number()
  await sleep(5000) // The ticket is printed.
  return (last ?? 0) + 1
}

async function withLock<T>(etcd: Etcd3, work: (lock: Lock) => Promise<T>): Promise<T | undefined> {
  for (;;) {
    const lock = etcd.lock('printer').ttl(3)
    try {
      return await lock.do(() => work(lock))
    } catch (error) {
      if (!(error instanceof EtcdLockFailedError)) return undefined
      await sleep(2000)
    }
  }
}
