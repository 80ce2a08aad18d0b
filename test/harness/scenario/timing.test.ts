import { expect, test } from 'vitest'
import { mapTimes } from '../../../src/harness/scenario/timing.ts'
import { scenario, seconds } from '../../../src/index.ts'

test('mapTimes moves boots, steps, expectations and the end, but no duration', () => {
  const original = scenario({
    'etcd-version': '3.5',
    machines: [{ name: 'm1', 'private-ipv4': '10.10.10.1', 'boot-at': '1s', etcd: {} }],
    steps: [{ at: '2s', pause: 'm1', duration: '1s' }],
    expect: [{ at: '9s', leader: 'm1' }],
    duration: '10s',
  })

  expect(mapTimes(original, (time) => time + seconds(10))).toMatchObject({
    machines: [{ bootAt: seconds(11) }],
    steps: [{ at: seconds(12), actions: [{ durationUs: seconds(1) }] }],
    expect: [{ timing: { at: seconds(19) } }],
    endsAt: seconds(20),
  })
})
