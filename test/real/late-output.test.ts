// `etcdsim confirm` measures the output of the real etcdctl. A delay is planted by giving the key that
// a lock or a watch waits for another TTL in the real run than in the simulated one.

import { expect, test } from 'vitest'
import { scenario } from '../../src/index.ts'
import { compare, differs } from '../../src/interop/confirm/compare.ts'
import { confirm, prepare } from '../../src/interop/confirm/confirm.ts'
import { replay } from '../../src/interop/confirm/replay.ts'
import { Sandbox } from '../../src/interop/confirm/sandbox.ts'
import { ETCD_34 } from './releases.ts'

function prepareWithTtls(command: string, simulatedTtl: number, realTtl: number) {
  const steps = [
    { at: '3s', put: { key: 'job/1', value: 'v', ttl: simulatedTtl }, as: 'holder' },
    { at: '3.5s', etcdctl: command },
    { at: '4s', etcdctl: 'put job/1 w --ignore-lease' },
  ]
  const duration = `${simulatedTtl + 5}s`
  const input = scenario({ 'etcd-version': '3.4', cluster: 1, steps, duration })
  const prepared = prepare(input, [ETCD_34])
  if ('reason' in prepared) throw new Error(prepared.reason)
  for (const subject of prepared.plan.subjects) {
    if (subject.kind !== 'request') continue
    const { action } = subject
    if (action.kind === 'etcdctl' && action.id === 'holder')
      Object.assign(subject, {
        action: { ...action, keyRequest: { ...action.keyRequest, ttl: realTtl } },
      })
  }
  return prepared
}

const LOCK = 'lock job --ttl=60'
const WATCH = 'watch job/1'

test('a lock that real etcd grants later differs', async () => {
  expect(await confirm(prepareWithTtls(LOCK, 3, 9), { repeat: 1 })).toMatchObject({
    answer: 'differs',
    difference: { label: expect.stringContaining('time until line 1 of 3.5s etcdctl lock') },
  })
})

// These tests leave out the search for another seed, which would stall the runs beside it.
test.concurrent.for([
  ['a lock that the simulator grants later', LOCK, 9, 3, ['line 1']],
  ['a second event that real etcd sends later', WATCH, 3, 9, ['line 4']],
  ['a lock without a delay', LOCK, 3, 3, []],
  ['a watch without a delay', WATCH, 3, 3, []],
] as const)('%s is measured', async ([, command, simulatedTtl, realTtl, lines]) => {
  const { plan, installations } = prepareWithTtls(command, simulatedTtl, realTtl)

  const rows = compare(plan, await replay(plan, { installations })).filter(differs)

  expect(rows.map(({ label }) => label)).toEqual(lines.map((one) => expect.stringContaining(one)))
})

test('a warning is no standard output', async () => {
  const sandbox = await Sandbox.create({ hosts: [['10.0.0.1']], programs: new Map() })
  try {
    await sandbox.writeFile(0, '/own', 'text')
    let printed = ''
    const curl = sandbox.start(0, {
      program: 'curl',
      args: ['-sS', 'file:///missing', 'file:///own'],
      onStandardOutput: (text) => {
        printed += text
      },
    })
    await curl.ended

    expect(printed).toBe('text')
    expect(curl.output).toContain('/missing')
  } finally {
    await sandbox.close()
  }
})
