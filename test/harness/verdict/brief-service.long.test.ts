// An outage ends only when etcd has served for some seconds, and not when it opens its ports.

import { expect, test } from 'vitest'
import { runText } from '../../search/subjects.ts'

test.each([
  ['1s', 'no space left on device'],
  ['7s', 'permanently removed'],
])('an etcd that exits again after serving for %s stays down for "%s"', (after, error) => {
  const { failures } = runText(`etcd-version: "3.4"
cluster: { size: 3, flags: [--snapshot-count=1, --strict-reconfig-check=false] }
steps:
  - { at: 5s, full-disk: m3, duration: 1s }
  - { at: 5.2s, put: { key: a, to: m1 }, allow-failure: true }
  - { at: 5.5s, put: { key: a, to: m1 }, allow-failure: true }
  - { at: 7s, when: { kind: server.listening, machine: m3 }, after: ${after}, remove-member: m3 }
  - { at: 28s, etcdctl: { run: "member add m3 --peer-urls=http://10.10.10.3:2380", to: m1 } }
duration: 30s`)

  expect(failures.map(({ message }) => message)).toEqual([
    expect.stringMatching(`^etcd stays down on m3: .*${error}`),
  ])
})
