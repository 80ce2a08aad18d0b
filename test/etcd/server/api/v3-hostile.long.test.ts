import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms, seconds } from '../../../../src/base/time.ts'
import { gatewayRequestArbitrary } from './v3-messages.ts'
import { startMembers } from './v3-world.ts'

/** Excludes the endpoints that are known to crash or remove a member. */
const isHarmless = (path: string): boolean =>
  !/member\/(update|remove)|alarm|role\/grant/.test(path)

const request = gatewayRequestArbitrary(isHarmless, { allowInvalid: true })

test('survives arbitrary v3 requests without unexpected panics or invariant violations', () => {
  fc.assert(
    fc.property(fc.array(request, { minLength: 100, maxLength: 200 }), (requests) => {
      const run = startMembers(1)
      for (const [position, [path, body]] of requests.entries()) {
        run.applyAction({
          kind: 'raw-request',
          id: `r${position}`,
          from: 'operator',
          to: { host: '10.0.0.1', port: 2379 },
          method: 'POST',
          path: `/v3${path}`,
          headers: [],
          body,
        })
        run.runUntil(run.now + ms(10))
      }
      run.runUntil(run.now + seconds(10))

      // Some txns also crash real etcd.
      const panics = [...run.trace.of(new Set(['journal.line']))].flatMap(({ event }) =>
        event.kind === 'journal.line' && event.text.startsWith('panic: ') ? [event.text] : [],
      )
      const known = /^panic: (?:unexpected error during txn|runtime error: invalid memory)/
      expect(panics.filter((panic) => !known.test(panic))).toEqual([])
      expect(run.violations()).toEqual([])
    }),
    { numRuns: 3 },
  )
})
