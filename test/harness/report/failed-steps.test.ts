import { expect, test } from 'vitest'
import { printReport, run } from './runs.ts'

const OFFERS_TO = 'To choose the member that receives it, set `to`.'

test('a request with several endpoints is shown with the one at which it timed out', () => {
  const report = printReport(`cluster: 3
seed: 5
steps: [{ at: 10s, isolate: m3 }, { at: 15s, put: { key: a, value: b } }]
duration: 21s`)

  expect(report).toContain('etcdctl put a b through m3 fails at 20.000s')
  expect(report).toContain(OFFERS_TO)
})

test('the hint does not offer another member after a refusal that any member would give', () => {
  const report = printReport(`cluster: 3
steps: [{ at: 6s, etcdctl: lease revoke 1 }]
duration: 7s`)

  expect(report).toMatch(/lease revoke 1 through m\d fails/)
  expect(report).not.toContain(OFFERS_TO)
})

test.each(['m1', 'operator'])('a request from %s names the address that refused it', (from) => {
  const report =
    printReport(`cluster: { size: 1, flags: [--listen-client-urls=http://127.0.0.1:2379] }
steps: [{ at: 5s, etcdctl: { run: put a b, from: ${from}, to: m1 } }]
duration: 11s`)

  expect(report).toContain('context deadline exceeded (connection to 10.10.10.1:2379: refused)')
})

test('a request that connects after a refusal is not shown as refused', () => {
  const report = printReport(`cluster: 3
steps:
  - { at: 6s, crash: [m2, m3] }
  - { at: 6s, firewall: { to: m1, port: 2379, action: reject }, duration: 1s }
  - { at: 6.1s, put: { key: a, from: operator, to: m1 } }
duration: 12s`)

  expect(report).toContain('through m1 fails')
  expect(report).not.toContain('(connection to')
})

test('the warning about a fault without effect names allow-failure', () => {
  const { warnings } = run(`cluster: { size: 1, bootstrap: discovery }
steps: [{ at: 10s, discovery: refusing }]
duration: 12s`)

  expect(warnings.map(({ message }) => message)).toEqual([
    expect.stringMatching(/had no effect, .* add `allow-failure: true` to it\.$/),
  ])
})
