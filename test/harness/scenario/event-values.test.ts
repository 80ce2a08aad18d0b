import { expect, test } from 'vitest'
import { runScenario } from '../../../src/index.ts'
import { parseText } from '../../search/subjects.ts'

const run = (expectation: string) =>
  runScenario(
    parseText(`
cluster: 1
steps:
  - { at: 4s, etcdctl: lease grant 60, as: lease }
  - { at: 5s, etcdctl: put /a 1 --lease=$lease }
  - { at: 6s, reboot: m1 }
expect: [${expectation}]
duration: 30s`),
  )

test.each([
  ['data-dir.read', 'dataDir', 'qm1.etcd'],
  ['kv.changed', 'attachedTo', '1234567890abcdef'],
])('forbidding %s warns only if no event has that %s', (kind, field, typo) => {
  const { event } = [...run('').trace].findLast((record) => record.event.kind === kind) ?? {}
  const warn = (value: string) =>
    run(`{ never: { event: { kind: ${kind}, ${field}: "${value}" } }, since: 25s }`).warnings

  expect(warn(Reflect.get(event ?? {}, field))).toEqual([])
  expect(warn(typo)[0]?.message).toContain(`no event of the run has the ${field} "${typo}"`)
})
