import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { check } from '../../../src/frontends/testing/testing.ts'
import { findSecrets, MARK } from '../../laws/secrets.ts'

const USER_DATA = `#cloud-config
coreos:
  units:
    - name: kv.service
      command: start
      content: |
        [Service]
        Environment=PASSWORD=${MARK}word
        ExecStartPre=/bin/join \${PASSWORD}
        ExecStart=/usr/bin/etcd --data-dir /var/lib/etcd --unknown-flag
`

test('check saves no secret of inline user-data', async () => {
  const scenario = {
    'etcd-version': '3.6',
    cluster: { size: 1, 'user-data': USER_DATA },
    'allow-skipped': [`ExecStartPre=/bin/join ${MARK}word`],
    duration: '3s',
  }
  const message = await check(scenario, { runs: 1, seed: 1 }).then(() => '', String)
  const saved = readFileSync(/Scenario of this run: (\S+)/.exec(message)?.[1] ?? '', 'utf8')

  expect(saved).toContain('user-data: ref:#1')
  expect(findSecrets(message + saved)).toEqual([])
})
