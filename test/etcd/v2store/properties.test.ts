import fc from 'fast-check'
import { expect, test } from 'vitest'
import { recoverStore, saveStore } from '../../../src/etcd/v2store/snapshot.ts'
import { cloneStore, createStore, digestStore } from '../../../src/etcd/v2store/store.ts'
import { takeNotifications, watchKey } from '../../../src/etcd/v2store/watch.ts'
import { longTest } from '../../support/long-suite.ts'
import { apply, type Command, command, outcomeEvents } from './command.ts'
import { applyToModel, type Model } from './naive-model.ts'

const commands = fc.array(command, { maxLength: 30 })
const etcdVersion = fc.constantFrom('0.4' as const, '3.4' as const)

function applyAll(store: ReturnType<typeof createStore>, history: readonly Command[]) {
  for (const each of history) apply(store, each)
  takeNotifications(store)
  return store
}

function newModel(store: ReturnType<typeof createStore>): Model {
  const nodes = saveStore(store).nodes.map(({ path, ...node }) => [path, node] as const)
  return { etcdVersion: store.etcdVersion, index: 0, nodes: new Map(nodes) }
}

longTest('matches the reference model in results and final state for any history', () => {
  fc.assert(
    fc.property(etcdVersion, commands, (version, history) => {
      const store = createStore(version)
      const model = newModel(store)

      for (const each of history) {
        const outcome = apply(store, each)
        const expected = applyToModel(model, each)
        const keys = outcomeEvents(outcome).map(({ node }) => node.key)
        const isError = 'kind' in outcome && outcome.kind === 'error'
        expect(isError ? { code: outcome.error.code } : { keys }).toEqual(expected)
      }

      const saved = saveStore(store)
      const left = new Map(saved.nodes.map(({ path, ...node }) => [path, node]))
      expect({ index: saved.index, nodes: left }).toEqual({
        index: model.index,
        nodes: model.nodes,
      })
    }),
  )
})

test('increments the index on every write and never on an error', () => {
  fc.assert(
    fc.property(etcdVersion, commands, (version, history) => {
      const store = createStore(version)

      const indexes = history
        .flatMap((each) => outcomeEvents(apply(store, each)))
        .map(({ node }) => node.modifiedIndex)

      expect(indexes).toEqual(indexes.map((_, position) => position + 1))
      expect(store.index).toBe(indexes.length)
    }),
  )
})

longTest('a clone and its original are independent', () => {
  fc.assert(
    fc.property(
      etcdVersion,
      fc.tuple(commands, commands, commands),
      (version, [before, first, second]) => {
        const original = applyAll(createStore(version), before)
        const clone = cloneStore(original)
        const third = cloneStore(clone)

        applyAll(original, first)
        applyAll(clone, second)

        expect(saveStore(original)).toEqual(
          saveStore(applyAll(createStore(version), [...before, ...first])),
        )
        expect(saveStore(clone)).toEqual(
          saveStore(applyAll(createStore(version), [...before, ...second])),
        )
        expect(saveStore(third)).toEqual(saveStore(applyAll(createStore(version), before)))
        // Clones share the array behind the history, whose events `saveStore` has covered.
        expect(third).toEqual({ ...applyAll(createStore(version), before), history: third.history })
      },
    ),
  )
})

test('the incremental digest equals one computed from scratch', () => {
  fc.assert(
    fc.property(etcdVersion, commands, (version, history) => {
      const store = applyAll(createStore(version), history)

      expect(digestStore(recoverStore(saveStore(store)))).toBe(digestStore(store))
    }),
  )
})

test('digests differ exactly when a value, index or TTL differs', () => {
  fc.assert(
    fc.property(commands, commands, (first, second) => {
      const left = applyAll(createStore('0.4'), first)
      const right = applyAll(createStore('0.4'), second)
      const contentOf = (store: typeof left) => ({
        ...saveStore(store),
        events: [],
        statistics: {},
      })

      const isSame = JSON.stringify(contentOf(left)) === JSON.stringify(contentOf(right))

      expect(digestStore(left) === digestStore(right)).toBe(isSame)
    }),
  )
})

test('a store restored from a snapshot behaves like the original', () => {
  fc.assert(
    fc.property(etcdVersion, commands, commands, (version, before, after) => {
      const store = applyAll(createStore(version), before)
      // Events are excluded: upstream's history points at live nodes, and a JSON snapshot loses
      // those pointers.
      const contentOf = (each: typeof store) => ({ ...saveStore(each), events: [] })

      const recovered = recoverStore(saveStore(store))
      applyAll(recovered, after)
      applyAll(store, after)

      expect(contentOf(recovered)).toEqual(contentOf(store))
      expect(digestStore(recovered)).toBe(digestStore(store))
    }),
  )
})

test('a recursive stream on the root receives every non-hidden change once, in order', () => {
  fc.assert(
    fc.property(etcdVersion, commands, (version, history) => {
      const store = createStore(version)
      watchKey(store, { path: '/', isRecursive: true, isStream: true, sinceIndex: 0 })

      const events = history.flatMap((each) => outcomeEvents(apply(store, each)))

      const received = takeNotifications(store).map(({ event }) => event)
      expect(received).toEqual(events.filter(({ node }) => !node.key.includes('/_')))
    }),
  )
})

test('polling with waitIndex neither misses nor repeats an event', () => {
  fc.assert(
    fc.property(etcdVersion, commands, (version, history) => {
      const store = createStore(version)
      const keys = history
        .flatMap((each) => outcomeEvents(apply(store, each)))
        .map(({ node }) => node.key)

      const followed: string[] = []
      let sinceIndex = 1
      for (;;) {
        const found = watchKey(store, { path: '/', isRecursive: true, isStream: false, sinceIndex })
        if (found.kind !== 'event') break
        followed.push(found.event.node.key)
        sinceIndex = found.event.node.modifiedIndex + 1
      }

      expect(followed).toEqual(keys)
    }),
  )
})
