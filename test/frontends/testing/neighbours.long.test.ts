import { runInThisContext } from 'node:vm'
import fc from 'fast-check'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { type CheckOptions, check } from '../../../src/frontends/testing/testing.ts'
import type { Step } from '../../../src/harness/scenario/schema.ts'
import { findReplayFile } from '../../support/platform.ts'

beforeEach(() => void vi.spyOn(console, 'error').mockImplementation(() => undefined))
afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

const MOVED = 'Failed in examples[0], with its faults moved'
const PUT = '/etcdserverpb.KV/Put'
const sleep = (timeMs: number) => new Promise((resolve) => setTimeout(resolve, timeMs))
const drop = (nth: number): Step => ({ at: '0s', 'drop-response': { from: 'app', path: PUT, nth } })
const isolate = (at: string): Step => ({ at, isolate: 'app', duration: '1s' })
const isolateAfter = (kind: string, contains: string): Step => ({
  ...isolate('0s'),
  when: { kind, machine: 'app', path: { contains } },
})
const PAUSE: Step = { at: '0s', pause: 'm1', duration: '1s' }

/**
 * Returns the failure of an example, or "passed".
 * @param script What the application does: `get`, `put` or `sleep`. It fails if each `PUT` fails or is slow.
 */
function run(
  script: string,
  steps: readonly Step[],
  faults: CheckOptions['faults'] = {},
  size = 1,
) {
  // The second example ends the search before its generated runs, which could find the bug too.
  const examples = [{ input: script, faults: steps }, { input: '' }]
  const options = { seed: 1, hosts: ['app'], inputs: fc.constant(script), examples, faults }
  return check(size, options, async (world, input) => {
    fc.pre(input !== '')
    const disturbed: boolean[] = []
    const app = async () => {
      const etcd = world.v3('m1')
      for (const word of input.split(' ')) {
        const start = Date.now()
        const done =
          word === 'sleep' ? sleep(3000) : word === 'get' ? etcd.get('a') : etcd.put('a', '1')
        const hasFailed = await done.then(
          () => false,
          () => true,
        )
        if (word === 'PUT') disturbed.push(hasFailed || Date.now() - start > 500)
      }
    }
    await world.runApp(app, { on: ['app'], duration: '10m' })
    world.assert(disturbed.length === 0 || disturbed.includes(false))
  }).then(String, ({ message }) => (message.startsWith('examples[1]') ? 'passed' : message))
}

test.each<[string, string, Step[]]>([
  ['added writes', `${'put '.repeat(8)}PUT`, [drop(1)]],
  ['removed writes', 'PUT put', [drop(3)]],
  [
    'a sleep beyond its duration',
    'get sleep PUT',
    [{ at: '0s', 'drop-response': { from: 'app' }, duration: '100ms' }],
  ],
  ['a write before its trigger', 'put sleep PUT', [isolateAfter('app.requested', PUT)]],
  ['a write after its trigger', 'get put put PUT', [isolateAfter('app.responded', 'Range')]],
  ['a write before two faults', 'put PUT PUT', [drop(1), drop(2)]],
  ['a write between two faults', 'PUT put PUT', [drop(1), drop(2)]],
  ['an added sleep', 'get sleep PUT', [PAUSE]],
  ['an added sleep and many reads', `sleep ${'get '.repeat(8)}sleep PUT`, [isolate('2900ms')]],
  ['a removed sleep', 'sleep PUT sleep get', [isolate('5900ms')]],
])('an example finds its bug after %s', async (_, script, steps) => {
  expect(await run(script, steps)).toContain(MOVED)
})

test('the printed example and the replay reproduce the moved case', async () => {
  const readExample = (text: string) =>
    runInThisContext(`(${/^Add to `examples`: (.*)/m.exec(text)?.[1]})`)
  const message = await run('put PUT', [drop(1)])
  const example = readExample(message)

  expect(example).toEqual({ input: 'put PUT', seed: 1, faults: [drop(2)] })
  expect(await run('put PUT', example.faults)).toContain('Failed in examples[0].')
  vi.stubEnv('ETCDSIM_REPLAY', findReplayFile(message))
  expect(readExample(await run('put PUT', [drop(1)]))).toEqual(example)
})

test('a correct application passes, unless the example as written is idle', async () => {
  expect(await run('put put', [drop(1)])).toBe('passed')
  expect(await run('put put', [drop(3)])).toContain('examples[0] no longer tests its case')
})

test.each<[CheckOptions['faults'], Step[], string?]>([
  [{ within: '1s' }, [drop(1)]],
  [{ within: '1s' }, [PAUSE]],
  [{ within: '1s' }, [isolateAfter('app.requested', PUT)]],
  [{ after: '1s' }, [isolate('2900ms')], 'PUT sleep put'],
  [{ kinds: ['crash'] }, [PAUSE]],
  [{ kinds: ['expire lease-of'] }, [PAUSE]],
  [{ exclude: ['drop-response'] }, [drop(1)]],
  [{ maxDuration: '100ms' }, [PAUSE]],
  [{ max: 1 }, [drop(1), drop(2)], 'put PUT PUT'],
  [{ keepQuorum: true }, [PAUSE]],
  [false, [PAUSE]],
  [fc.constant([PAUSE]), [PAUSE]],
])(
  'a fault stays where the option `faults` allows (%#)',
  async (faults, steps, script = 'put sleep PUT') => {
    expect(await run(script, steps)).toContain(MOVED)
    expect(await run(script, steps, faults)).toBe('passed')
  },
)

test('with keepQuorum, a fault of a minority moves', async () => {
  expect(await run('put sleep PUT', [PAUSE], { keepQuorum: true }, 3)).toContain(MOVED)
})
