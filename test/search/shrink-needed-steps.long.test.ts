import { expect, test } from 'vitest'
import { always } from '../../src/index.ts'
import type { Extensions } from '../../src/search/attempt.ts'
import { documentFromText } from '../../src/search/document.ts'
import { shrinkScenario } from '../../src/search/shrink/scenario.ts'

async function shrinkText(text: string, extensions?: Extensions): Promise<string> {
  const document = documentFromText(text, { file: 'a.yaml', read: () => undefined })
  return (await shrinkScenario({ document }, { extensions, maxTimeUs: Infinity })).yaml
}

test.each([
  ['with some seeds', '11.5s'],
  ['with every seed', '10.5s'],
])('keeps the crash after which an election is late %s', async (_, deadline) => {
  const yaml = await shrinkText(`cluster: 3
seed: 4
steps: [{ at: 10s, crash: leader, duration: 10s }, { at: 25s, put: { key: a } }]
expect: [{ by: ${deadline}, since: 10s, event: { kind: raft.became-leader } }]
duration: 30s`)

  expect(yaml).toContain('crash: leader')
  expect(yaml).not.toContain('put')
})

test('keeps the boot after which a cluster becomes healthy too late', async () => {
  const yaml = await shrinkText(`cluster: 3
steps: [{ at: 8s, put: { key: a } }, { at: 10s, crash: m1 }, { at: 12s, boot: m1 }]
expect: [{ at: 12.1s, healthy: true }]
duration: 30s`)

  expect(yaml).toContain('boot: m1')
  expect(yaml).not.toContain('put')
})

test('removes a step that is needed only until a time is rounded', async () => {
  const agree = always(
    'the members agree',
    ({ members }) => new Set(members.map(({ keys }) => keys.get('/config'))).size <= 1,
    { tolerance: '2s' },
  )
  const yaml = await shrinkText(
    `cluster: 3
seed: 11
steps:
  - { at: 8s, put: { key: /config, value: v1 } }
  - { at: 8.008s, slow-disk: { machine: m3, by: 8.336s, file: wal }, duration: 8.336s }
  - { at: 13s, crash: m3, duration: 368ms }
duration: 17s`,
    { properties: [agree] },
  )

  expect(yaml).toContain('slow-disk')
  expect(yaml).not.toContain('crash')
})
