import { expect, test } from 'vitest'
import { redactCredentials } from '../../../src/base/text/redact.ts'

test.each([
  ['https://ghp_Q7At9@raw.example.com/x', 'https://REDACTED@raw.example.com/x'],
  ['https://ghp_Q7At9:x-oauth-basic@a.example', 'https://REDACTED:REDACTED@a.example'],
  ['redis://:stoatbanjo@cache:6379', 'redis://:REDACTED@cache:6379'],
  ['postgres://app:p4nda/kettle@db/app', 'postgres://app:REDACTED@db/app'],
  ['amqp://app:p@ss@queue/a', 'amqp://app:REDACTED@queue/a'],
])('masks the credentials in %s', (url, masked) => {
  expect(redactCredentials(url)).toBe(masked)
})

test.each([
  'ssh://git@example.com/a',
  'http://10.0.0.1:2379/v2/keys/a@b',
  'docker://registry:5000/etcd@sha256:ab',
  'a=http://m1:2380,b=http://user@m2:2380',
])('keeps %s', (text) => {
  expect(redactCredentials(text)).toBe(text)
})

test('masks an address beside a long list of pairs, which an application may store as one value', () => {
  const pairs = 'shard:1,'.repeat(50_000)

  expect(redactCredentials(`app:kettle@db,${pairs} etcd:v3@sha256:ab`)).toBe(
    `app:REDACTED@db,${pairs} etcd:v3@sha256:ab`,
  )
})
