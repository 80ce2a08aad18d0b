import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runInThisContext } from 'node:vm'
import fc from 'fast-check'
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { toExampleInput } from '../../../src/frontends/testing/inputs.ts'
import {
  always,
  type CheckOptions,
  check,
  eventually,
  simulate,
  sometimes,
  type World,
} from '../../../src/frontends/testing/testing.ts'
import type { InjectedBug } from '../../../src/index.ts'
import { findReplayFile } from '../../support/platform.ts'
import { etcdsim } from '../cli/run-cli.ts'

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-regression-'))
const OPTIONS = { seed: 1, runs: 2 }
const CRASH = [{ at: '1s', crash: 'm1', duration: '2s' }]

beforeEach(() => void vi.spyOn(console, 'error').mockImplementation(() => undefined))
afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})
afterAll(() => rmSync(folder, { recursive: true }))

const messageOf = (result: Promise<unknown>): Promise<string> =>
  result.then(
    () => 'passed',
    (error) => error.message,
  )
const readExample = (message: string) =>
  runInThisContext(`(${/^Add to `examples`: (.*)/m.exec(message)?.[1]})`)
const wait = (world: World) => world.advance('2s')

describe('with a body', () => {
  /** Follows the advice of a failure, and returns its example. */
  async function keep<T>(inputs: fc.Arbitrary<T>, holds: (input: T, world: World) => boolean) {
    const search = (options: CheckOptions<T>, isFixed = false) =>
      messageOf(
        check(
          fc.constant(1),
          { seed: 1, runs: 9, inputs, faults: fc.constant(CRASH), ...options },
          async (world, input) => {
            await wait(world)
            world.assert(isFixed || holds(input, world))
          },
        ),
      )
    const found = await search({})
    const examples = [readExample(found)]
    const kept = await search({ examples, seed: 2 })
    expect(found.match(/npx /g)).toHaveLength(2)
    expect(kept).toContain('Failed in examples[0].')
    expect(await search({ examples, runs: 1 }, true)).toBe('passed')
    for (const [message, options] of [
      [await search({}), {}],
      [kept, { examples }],
    ] as const) {
      vi.stubEnv('ETCDSIM_REPLAY', findReplayFile(message))
      expect(readExample(await search({ ...options, seed: 3 }))).toEqual(examples[0])
    }
    return examples[0]
  }

  test('keeps a shrunk input that JSON cannot hold and the body mutates', async () => {
    const inputs = fc.array(fc.bigInt(0n, 20n), { maxLength: 3 })
    const example = await keep(inputs, (list, { leader }) => (list.pop() ?? 0n) < 5n || !!leader)
    expect(example).toMatchObject({ cluster: 1, input: [5n], faults: CRASH })
  })

  test('keeps an instance of a class, which fails without faults', async () => {
    const inputs = fc.nat(20).map((n) => new URLSearchParams({ n: `${n}` }))
    const example = await keep(inputs, (query) => {
      const n = Number(query.get('n'))
      query.delete('n')
      fc.pre(n !== 0)
      return n < 3
    })
    expect(Object.keys(example)).toEqual(['cluster', 'inputPath', 'seed'])
  })

  test('keeps the identity of a constant, and rejects its path once it gives another value', async () => {
    const [a, b] = [{ id: 1 }, { id: 2 }]
    const example = await keep(fc.record({ to: fc.constantFrom(a, b) }), ({ to }) => to !== a)
    vi.unstubAllEnvs()
    const inputs = fc.record({ to: fc.constantFrom({ id: 3 }, { id: 4 }) })

    expect(await messageOf(check(1, { inputs, examples: [example] }, wait))).toContain(
      'The saved input cannot be restored',
    )
  })

  test('prints and copies any data exactly', () => {
    const values = fc.anything({
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withNullPrototype: true,
      withTypedArray: true,
      stringUnit: 'binary',
    })
    const property = fc.property(values, (value) => {
      const { field, create } = toExampleInput(value, 0)
      for (const copy of [runInThisContext(`({ ${field} })`).input, create()])
        expect(fc.stringify(copy)).toBe(fc.stringify(value))
    })
    fc.assert(property, { seed: 1, examples: [[[undefined, NaN, -0, Buffer.from('a')]]] })
  })

  test.each([
    [
      { examples: [{ faults: [{ at: '1h', crash: 'm1' }] }] },
      wait,
      'none of its faults took effect',
    ],
    [{ examples: [{}] }, () => fc.pre(false), 'fc.pre skipped it'],
    [{ examples: [{}], inputs: fc.nat() }, wait, 'does not match'],
    [{ inputs: fc.nat(), everyStep: true }, wait, 'excludes "everyStep"'],
    [{ inputs: fc.nat() }, undefined as never, 'needs a body'],
  ])('rejects what tests nothing (%#)', (options, body, text) =>
    expect(check(1, options, body)).rejects.toThrow(text),
  )

  test('an application may be idle for some inputs, but not for all', async () => {
    const search = (inputs: fc.Arbitrary<boolean>) =>
      messageOf(
        check(1, { seed: 1, runs: 8, inputs, hosts: ['app'] }, (world, writes) =>
          world.runApp(
            async () => {
              if (writes) await world.v3('m1').put('a', '1').catch(String)
            },
            { on: ['app'] },
          ),
        ),
      )
    expect(await search(fc.boolean())).toBe('passed')
    expect(await search(fc.constant(false))).toContain('never reached etcd')
  })
})

describe('a saved scenario', () => {
  async function expectRefusal(message: string, text: RegExp): Promise<string> {
    const [, file = ''] = /^(?:Scenario of this run: )?(.+shrunk\.yaml)/m.exec(message) ?? []
    for (const command of ['run', 'fuzz', 'walk'])
      expect(await etcdsim(command, file)).toMatchObject({
        code: 2,
        err: expect.stringMatching(text),
      })
    return file
  }

  test('needs its custom bug, and passes as an example once that is removed', async () => {
    const bug: InjectedBug = {
      name: 'everyone-bootstraps',
      description: 'Every machine bootstraps.',
      replaces: 'discovery.mayBootstrap',
      inject: (hooks) => ({
        ...hooks,
        discovery: { ...hooks.discovery, mayBootstrap: () => true },
      }),
    }
    const cluster = { 'etcd-version': '0.4', cluster: { size: 2, bootstrap: 'discovery' } } as const
    const search = (options: object) => messageOf(check(cluster, { ...OPTIONS, ...options }))
    const examples = [
      await expectRefusal(await search({ bugs: [bug] }), /the bug "everyone.*ETCDSIM_REPLAY/s),
    ]
    expect(await search({ examples, bugs: [bug] })).toContain('Failed in examples[0].')
    expect(await search({ examples })).toBe('passed')
  })

  test('needs its property', async () => {
    const others = [
      eventually('heals', ({ healthy }) => healthy),
      sometimes('restarts', ({ leaders }) => leaders.some(({ term }) => term > 2)),
    ]
    const search = (isFixed: boolean, examples: string[] = []) => {
      const properties = [always('led', ({ leaders }) => isFixed || leaders.length > 0), ...others]
      return messageOf(check(1, { ...OPTIONS, faults: { kinds: ['crash'] }, properties, examples }))
    }
    const examples = [await expectRefusal(await search(false), /the property "led"/)]
    expect(await search(false, examples)).toContain('Failed in examples[0].')
    expect(await search(true, examples)).toBe('passed')
    await expect(check(1, { examples })).rejects.toThrow('needs the property "led"')
  })

  test.each(['cluster: 1\nduration: 9s', '{ "cluster": 1, "duration": "9s" }'])(
    'of the CLI names its module: %j',
    async (text) => {
      const [file, module] = [join(folder, 'a.yaml'), join(folder, 'rules.cjs')]
      writeFileSync(file, text)
      writeFileSync(
        module,
        "exports.properties = [{ name: 'p', kinds: ['raft.became-leader'], create: () => ({}), onEvent: () => 'Elected.' }]",
      )
      const { err } = await etcdsim('run', file, '--module', module, '--shrink', '--output', folder)
      const saved = await expectRefusal(err, /--module .+rules\.cjs/)
      expect(await etcdsim('run', saved, '--module', module)).toMatchObject({ code: 1 })
    },
  )
})

test.each(['0.4', '3.6'])('get of a missing key gives null on etcd %s', async (version) => {
  const [cluster, step] = [{ cluster: 1, 'etcd-version': version }, { get: { key: '/none' } }]
  expect(await simulate(cluster, {}, (world) => world.apply(step))).toMatchObject({
    ok: true,
    value: null,
  })
})

test('a panic that a full disk explains passes', async () => {
  const faults = [{ at: '0s', 'full-disk': 'm2', duration: '4s' }] as const
  const body = async (world: World) => {
    await world.apply({ join: { machine: 'm2', learner: true }, 'allow-failure': true })
    await world.advance('30s')
  }

  await check(
    { cluster: { size: 1, spares: 1 } },
    { seed: 1, runs: 1, examples: [{ faults }] },
    body,
  )
})
