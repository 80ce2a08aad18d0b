import { setTimeout as sleep } from 'node:timers/promises'
import { type Etcd3, EtcdLockFailedError, type Lock } from 'etcd3'

const LOCK_KEY = 'ticket-lock'
const COUNTER_KEY = 'last-ticket'

/**
 * Issues the next ticket number, or returns undefined on failure. The counter is written in a
 * transaction that succeeds only if this client's lease still holds the lock.
 */
export function issueTicket(etcd: Etcd3): Promise<number | undefined> {
  return withLock(etcd, async (lock) => {
    const number = await printNextTicket(etcd)
    const ifLockHeld = etcd.if(LOCK_KEY, 'Lease', '==', (await lock.leaseId()) ?? '0')
    const { succeeded } = await ifLockHeld.then(etcd.put(COUNTER_KEY).value(number)).commit()
    return succeeded ? number : undefined
  })
}

/** Buggy: assumes that the lock is still held when the counter is written. */
export function issueTicketUnfenced(etcd: Etcd3): Promise<number | undefined> {
  return withLock(etcd, async () => {
    const number = await printNextTicket(etcd)
    await etcd.put(COUNTER_KEY).value(number)
    return number
  })
}

async function printNextTicket(etcd: Etcd3): Promise<number> {
  const last = await etcd.get(COUNTER_KEY).number()
  await sleep(5000) // Stands for slow work done under the lock.
  return (last ?? 0) + 1
}

async function withLock<T>(etcd: Etcd3, work: (lock: Lock) => Promise<T>): Promise<T | undefined> {
  for (;;) {
    const lock = etcd.lock(LOCK_KEY).ttl(3)
    try {
      return await lock.do(() => work(lock))
    } catch (error) {
      if (!(error instanceof EtcdLockFailedError)) return undefined
      await sleep(2000)
    }
  }
}
