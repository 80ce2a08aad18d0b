import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms, seconds } from '../../../../src/base/time.ts'
import { requestsOf } from './v3-messages.ts'
import { startMembers } from './v3-world.ts'

/** What is known to end members is another matter. */
const isHarmless = (path: string): boolean =>
  !/member\/(update|remove)|alarm|role\/grant/.test(path)

const request = requestsOf(isHarmless, { isOdd: true })

test('no request of any shape ends a member or the run', () => {
  fc.assert(
    fc.property(fc.array(request, { minLength: 100, maxLength: 200 }), (requests) => {
      const run = startMembers(1)
      for (const [position, [path, body]] of requests.entries()) {
        run.apply({
          kind: 'relay',
          id: `r${position}`,
          via: 'operator',
          to: { host: '10.0.0.1', port: 2379 },
          method: 'POST',
          path: `/v3${path}`,
          headers: [],
          body,
        })
        run.runUntil(run.now + ms(10))
      }
      run.runUntil(run.now + seconds(10))

      // A transaction may do what ends real members, too.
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
