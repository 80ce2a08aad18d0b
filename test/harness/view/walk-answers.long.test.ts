import { expect, test } from 'vitest'
import { renderWalkthrough } from '../../../src/harness/view/walk.ts'
import { run } from '../report/runs.ts'

const walk = (text: string) => renderWalkthrough(run(text), { width: 400 }).join('\n')

test('a walkthrough shows the answer of every command, and a pause that never ends', () => {
  const text = walk(`
etcd-version: "3.5"
cluster: { size: 3, spares: 1, flags: [--enable-v2] }
steps:
  - { at: 10s, etcdctl: lease grant 100, as: l }
  - { at: 11s, etcdctl: lease timetolive $l }
  - { at: 12s, etcdctl: member add m4 --learner --peer-urls=http://10.10.10.4:2380 }
  - { at: 13s, etcdctl: member list }
  - { at: 14s, etcdctl: put a1 x }
  - { at: 14s, etcdctl: put a2 y }
  - { at: 15s, etcdctl: get a --prefix --print-value-only }
  - { at: 16s, etcdctl: get a --prefix }
  - { at: 17s, etcdctl: del a --prefix }
  - { at: 17s, put: { key: /d/k, value: v, api: v2 } }
  - { at: 18s, get: { key: /d, api: v2 } }
  - { at: 19s, pause: m3, duration: forever }
duration: 20s
`)

  expect(text).toMatch(/timetolive l: .*remaining\(9\ds\)/)
  expect(text).toContain('member list: http://10.10.10.4:2380 (unstarted, learner), m1, m2, m3')
  expect(text).toMatch(/Member [\da-f]+ \(m4\) added/)
  expect(text.match(/reads "a": a1 = x; a2 = y/g)).toHaveLength(2)
  expect(text).toContain('deletes "a": 2 keys')
  expect(text).toMatch(/reads \/d.*: \/d\/k = v/)
  expect(text).toContain('! pause m3 for ever')
})
