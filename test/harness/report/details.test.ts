import { expect, test } from 'vitest'
import type { Call } from '../../../src/interop/apps/network/calls.ts'
import { describeRequest } from '../../../src/interop/apps/network/describe-call.ts'
import { printReport } from './runs.ts'

test('a key that outlives a short TTL is shown with the TTL that etcd has granted', () => {
  const report = printReport(`cluster: 1
steps:
  - { at: 2.5s, put: { key: other, ttl: 9 } }
  - { at: 3s, put: { key: a, value: b, ttl: 1 } }
expect: [{ at: 4.7s, on: m1, store: { a: null } }]
duration: 5s`)

  expect(report.match(/grants lease \w+ for \w+/g)).toEqual([expect.stringMatching(/for 2s$/)])
})

test("systemd's lines do not displace the error of a container that fails to start", () => {
  const report = printReport(`cluster:
  size: 3
  user-data: |
    variant: fcos
    version: 1.5.0
    systemd:
      units:
        - name: kv.service
          enabled: true
          contents: |
            [Service]
            ExecStart=/usr/bin/podman run --rm --net=host -v /var/lib/etcd:/d:Z quay.io/coreos/etcd:v3.5.30 etcd --data-dir=/d
            Restart=always
            [Install]
            WantedBy=multi-user.target
duration: 5s`)

  expect(report).toContain('statfs /var/lib/etcd: no such file or directory')
})

const TXN = { compare: [{ result: 1, target: 2, key: 'a' }] }

test('the row of a request names the target of a comparison', () => {
  const report = printReport(`cluster: 1
steps:
  - at: 3s
    raw-request: { to: "10.10.10.1:2379", method: POST, path: /etcdserverpb.KV/Txn, grpc: true, body: '${JSON.stringify([TXN])}' }
expect: [{ never: { event: { kind: client.requested } } }]
duration: 4s`)

  expect(report).toContain('"result":"GREATER","target":"MOD"')
})

test("the row of an application's call names the target of a comparison", () => {
  const call = { callee: 'm1', method: 'POST', path: '/etcdserverpb.KV/Txn' } as Call

  expect(describeRequest(call, { kind: 'grpc', messages: [TXN] })).toContain('if mod("a") > 0')
})
