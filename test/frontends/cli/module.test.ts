import { expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim, writeTempFile } from './run-cli.ts'

/** Writes a module whose invariant is violated by each event for which `condition` is true. */
const writeModule = (name: string, condition: string, fields = 'causes: [seq]'): string =>
  writeTempFile(
    `${name}.ts`,
    `export const properties = [{
      name: '${name}', description: 'A test.', kinds: ['raft.became-leader', 'raft.truncated'],
      create: () => null, clone: () => null,
      onEvent: (_, { event, t, seq }) =>
        ${condition} ? { message: 'It happened.', at: t, seq, ${fields} } : undefined,
    }]`,
  )

const scenario = writeTempFile(
  'two-stops.yaml',
  `title: The cluster loses its quorum long after its first election
cluster: 3
steps:
  - { at: 10s, crash: [m1, m2] }
  - { at: 15s, etcdctl: { run: put k v, from: m3 }, allow-failure: true }
  - { at: 30s, boot: [m1, m2] }
duration: 45s
`,
)

longTest.each([
  ['omits a problem that began after the violation', 't < 5e6', false],
  ['keeps a problem that began before the violation', 't > 30e6', true],
])('the diagnosis %s', async (_, condition, isDiagnosed) => {
  const module = writeModule(`election-${isDiagnosed}`, condition)

  const { out } = await etcdsim('run', scenario, '--module', module)

  expect(out).toContain('was violated: It happened.')
  expect(out.includes('diagnosis  quorum-lost')).toBe(isDiagnosed)
})

longTest('the events before a violation without data show the history of its machine', async () => {
  const module = writeModule('no-truncation', `event.kind === 'raft.truncated'`)

  const file = writeTempFile(
    'truncation.yaml',
    `cluster: 3
steps:
  - { at: 5s, isolate: leader, duration: 5s }
  - { at: 5100ms, etcdctl: { run: put k v, from: leader }, allow-failure: true }
duration: 20s
`,
  )

  const { out } = await etcdsim('run', file, '--module', module)

  const machine = /(m\d) +truncates its log/.exec(out)?.[1]
  expect(out).toMatch(new RegExp(`led by ${machine}.*${machine} +steps down`, 's'))
})

test('the events include the violating one, although an earlier cause is of the same kind', async () => {
  const module = writeTempFile(
    'twice.mjs',
    `export const properties = [{
      name: 'twice', kinds: ['kv.changed'], create: () => [], clone: (seqs) => [...seqs],
      onEvent: (seqs, { seq }) => seqs.push(seq) === 2 ? { message: 'Again.', causes: seqs } : undefined,
    }]`,
  )
  const steps = '[{ at: 3s, etcdctl: put k 1 }, { at: 4s, etcdctl: put k 2 }]'
  const file = writeTempFile('puts.yaml', `cluster: 1\nsteps: ${steps}\nduration: 5s\n`)

  expect((await etcdsim('run', file, '--module', module)).out).toMatch(/revision 2.*revision 3/s)
})

longTest('a custom violation cannot excuse itself as a known bug', async () => {
  const module = writeModule('excused', 'true', `knownBug: 'read-index-retry'`)

  const { code, out } = await etcdsim('run', 'new-cluster', '--module', module)

  expect([code, out]).toEqual([1, expect.not.stringContaining('read-index-retry')])
})

test('rejects a second module', async () => {
  const args = ['--module', writeModule('repeated', 'false')]

  const { code, err } = await etcdsim('run', 'new-cluster', ...args, ...args)

  expect([code, err]).toEqual([2, expect.stringContaining('is given twice')])
})

longTest('a pass names the properties of the module', async () => {
  const module = writeModule('always', 'false')

  const { out } = await etcdsim('run', 'leader-partition', '--module', module)

  expect(out).toContain('Invariant always held (events checked: 3).')
})

longTest('walk checks the properties of a module, and repeats it in the command', async () => {
  const module = writeModule('no-election', 'true')

  const { code, out, err } = await etcdsim('walk', scenario, '--module', module)

  expect(code).toBe(1)
  expect(err).toMatch(/no-election was violated.*Reproduce: .*etcdsim run .* --module /s)
  expect(out).not.toContain('playground')
})

longTest('loads a TypeScript module with a namespace, an enum and an import', async () => {
  writeTempFile('names.ts', "export enum Names { Quiet = 'quiet' }")
  const module = writeTempFile(
    'namespace.ts',
    `import { Names } from './names.ts'
    namespace Checks {
      export const quiet = {
        name: Names.Quiet, description: 'A test.', kinds: ['raft.became-leader'],
        create: () => null, clone: () => null, onEvent: () => undefined,
      }
    }
    export const properties = [Checks.quiet]`,
  )

  const { code, out } = await etcdsim('run', 'one-member', '--module', module)

  expect([code, out]).toEqual([0, expect.stringContaining('Invariant quiet held')])
})
