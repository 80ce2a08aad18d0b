import { syncBuiltinESMExports } from 'node:module'
import v8 from 'node:v8'
import { afterEach, describe, expect, test, vi } from 'vitest'
import type * as V8Flags from '../../../src/harness/files/v8-flags.ts'

// The set-up of the tests has an open reduction in the shared module, so the query loads another copy.
const { reduceBackgroundWork } = await vi.importActual<typeof V8Flags>(
  '../../../src/harness/files/v8-flags.ts?copy',
)

/** Returns the list to which each flag is appended instead of being set. */
function recordFlags(): readonly string[] {
  const flags: string[] = []
  vi.spyOn(v8, 'setFlagsFromString').mockImplementation((flag) => void flags.push(flag))
  syncBuiltinESMExports()
  return flags
}

describe.runIf(process.versions.node.startsWith('20.'))('reduceBackgroundWork', () => {
  const { execArgv } = process
  afterEach(() => {
    process.execArgv = execArgv
    vi.restoreAllMocks()
    syncBuiltinESMExports()
  })

  test('restores the defaults when the last of two searches has ended', () => {
    process.execArgv = []
    const flags = recordFlags()
    const [endFirst, endSecond] = [reduceBackgroundWork(), reduceBackgroundWork()]

    endFirst()
    expect(flags.at(-1)).toBe('--no-parallel-scavenge')
    endSecond()
    expect(flags.slice(-3)).toEqual([
      '--interrupt-budget=67584',
      '--max-inlined-bytecode-size-cumulative=920',
      '--parallel-scavenge',
    ])
  })

  test('sets no flag if the user has passed one of them', () => {
    process.execArgv = ['--interrupt_budget=1000']
    const flags = recordFlags()

    reduceBackgroundWork()()

    expect(flags).toEqual([])
  })
})
