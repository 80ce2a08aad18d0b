import fc from 'fast-check'
import { expect, test } from 'vitest'
import { StoredDisk } from '../../../src/machine/init/disk.ts'
import { TORN_RECORD } from '../../../src/sim/host/disk.ts'

const record = (number: number): object => ({ number })

/** Returns the full contents of a disk. */
const contentOf = (disk: StoredDisk) =>
  disk.names().map((name) => [name, disk.records(name), disk.value(name)])

test('keeps a clone independent of the original when both lose unsynced writes', () => {
  const disk = new StoredDisk()
  disk.append('log', record(1))
  disk.markDurable(disk.lastWriteId)
  disk.rewrite('log', [])
  const copy = disk.clone()

  disk.crash('unsynced-lost')
  disk.append('log', record(2))
  copy.crash('unsynced-lost')

  expect(disk.records('log')).toEqual([record(1), record(2)])
  expect(copy.records('log')).toEqual([record(1)])
})

test('completes a pending fsync when its process exits', () => {
  const disk = new StoredDisk()
  disk.append('log', record(1))
  disk.beginSync(1)
  disk.append('log', record(2))

  disk.releaseProcess(1)
  disk.crash('unsynced-lost')

  expect(disk.records('log')).toEqual([record(1)])
})

test('tracks pending fsyncs separately for each process', () => {
  const disk = new StoredDisk()
  disk.append('log', record(1))
  disk.beginSync(1)

  const before = [disk.isSyncing(1), disk.isSyncing(2)]
  disk.beginSync(2)
  disk.releaseProcess(1)

  expect(before).toEqual([true, false])
  expect([disk.isSyncing(1), disk.isSyncing(2)]).toEqual([false, false])
})

test('leaves a torn record in place of the oldest unsynced append', () => {
  const disk = new StoredDisk()
  disk.append('log', record(1))
  disk.markDurable(disk.lastWriteId)
  disk.append('log', record(2))
  disk.append('log', record(3))

  disk.crash('torn')

  expect(disk.records('log')).toEqual([record(1), TORN_RECORD])
})

type Write = (disk: StoredDisk, number: number) => void

const file = fc.constantFrom('a', 'b')
const write: fc.Arbitrary<Write> = fc.oneof(
  file.map(
    (name): Write =>
      (disk, number) =>
        disk.append(name, record(number)),
  ),
  file.map(
    (name): Write =>
      (disk, number) =>
        disk.rewrite(name, [record(number)]),
  ),
  fc.constant<Write>((disk, number) => disk.replace('value', record(number))),
  fc.constantFrom('a', 'b', 'value').map(
    (name): Write =>
      (disk) =>
        disk.remove(name),
  ),
  fc.tuple(file, fc.nat({ max: 3 })).map(
    ([name, length]): Write =>
      (disk) =>
        disk.truncate(name, length),
  ),
)

test('restores the state of the last fsync when a crash loses unsynced writes', () => {
  fc.assert(
    fc.property(fc.array(write), fc.array(write), (synced, unsynced) => {
      const disk = new StoredDisk()
      for (const [number, act] of synced.entries()) act(disk, number)
      disk.markDurable(disk.lastWriteId)
      const before = sorted(contentOf(disk))

      for (const [number, act] of unsynced.entries()) act(disk, 100 + number)
      disk.crash('unsynced-lost')

      expect(sorted(contentOf(disk))).toEqual(before)
    }),
  )
})

/**
 * Normalizes disk contents: reverting a removal changes the file order, and empty files do not
 * matter.
 */
function sorted(content: ReturnType<typeof contentOf>) {
  return content
    .filter(([, records, value]) => value !== undefined || String(records) !== '')
    .sort(([a], [b]) => (String(a) < String(b) ? -1 : 1))
}
