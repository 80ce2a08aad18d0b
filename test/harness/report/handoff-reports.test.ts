import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'

test('a member that is still joining is not reported as running another cluster', () => {
  const steps = [{ at: '8s', join: 'm2' }]
  const run = runScenario(scenario({ 'etcd-version': '3.5', cluster: 1, steps, duration: '16.2s' }))

  const { clusters, otherMachines, diagnoses } = run.report()

  expect(clusters).toMatchObject([{ members: [{ leadsTo: 'm1' }, { leadsTo: 'm2' }] }])
  expect(otherMachines).toEqual([])
  // The second of two voters is needed for a quorum from the moment at which it is added.
  expect(diagnoses.map(({ name }) => name)).toEqual(['quorum-lost'])
})

test('a first start that leaves a WAL without members is named in the warning and the failure', () => {
  const run = runScenario(
    scenario({
      machines: [{ name: 'm1', 'private-ipv4': '10.10.10.1', bare: true }],
      steps: [
        { at: '0s', start: { machine: 'm1', flags: ['--auth-token=jwt'] } },
        { at: '5s', start: { machine: 'm1' } },
      ],
      expect: [
        { by: '5s', 'exit-code': 1 },
        { at: '15s', leader: 'any' },
      ],
      'allow-skipped': ['--auth-token'],
      duration: '15s',
    }),
  )

  expect(run.failures).toMatchObject([
    { knownBug: expect.objectContaining({ name: 'wal-without-members' }) },
  ])
  expect(run.warnings[0]?.message).toContain('known upstream bug wal-without-members')
})
