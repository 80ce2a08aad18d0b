import { expect, test } from 'vitest'
import { showSetting } from '../../../src/base/text/shown-setting.ts'

test.each([
  ['discovery', 'https://deploy:123/Hunter2x@disc.example.com/abc'],
  ['discovery', 'https://disc.example.com/abc?size=3&sig=Hunter2x=='],
  ['discovery', 'https://disc.example.com/abc?Hunter2x'],
  ['discovery', 'https://disc.example.com/abc?key=a@Hunter2x'],
  ['discovery', 'https://ops:Hunter2x@disc.example.com/abc?team=a # ask ops@example.com'],
  ['initial-cluster', 'm1=http://REDACTED-1a2b:Hunter2x@a:2380'],
  ['ETCD_TRUSTED_CA_FILE', 'https://deploy:Hunter2x@vault.example.com/ca.pem'],
  ['peer-cert-file', 's3://AKIA:Hunter2x@bucket/a.pem'],
  ['peer-key-file', 'consul+tls://bob:Hunter2x@store/a.pem'],
  ['log-outputs', 'stderr,kafka://bob:Hunter2x@logs'],
  ['log-outputs', 'stderr,https://a:b@c,sftp://bob:Hunter2x@logs'],
  ['discovery-cacert', 'https://bob:a/Hunter2x@vault/ca'],
  ['initial-cluster', 'm1 http://u:Hunter2x@a:2380 m2=http://b:2380'],
])('%s hides the password of %s', (name, value) => {
  expect(showSetting(value, name)).not.toContain('Hunter2x')
})

test.each([
  ['discovery', 'http://discovery:2379/team@example.com'],
  ['discovery', 'https://discovery.etcd.io/new?size=3'],
  ['log-outputs', 'file:///var/log/etcd@1.log'],
  ['cert-file', '/etc/ssl/a:b@c.pem'],
  ['cert-file', '/etc/ssl/x://a:b@c.pem'],
])('%s keeps %s', (name, value) => {
  expect(showSetting(value, name)).toBe(value)
})

test.each(['a:b', 'é1:2%41-c', '1'])('a peer URL with the user %s is masked only once', (user) => {
  const masked = showSetting(`m1=http://${user}@a:2380`, 'initial-cluster')

  expect(showSetting(masked, 'initial-cluster')).toBe(masked)
})

test.each(['', '?team=a'])('an @ in a comment after "%s" hides no host and no token', (query) => {
  const value = `https://disc.example.com/abc${query} # ask ops@example.com`

  expect(showSetting(value, 'discovery')).toContain('https://disc.example.com/abc')
})
