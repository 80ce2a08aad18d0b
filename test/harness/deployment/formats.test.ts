import { expect, test } from 'vitest'
import { detectFormat } from '../../../src/harness/deployment/formats.ts'

test('recognizes a file that starts with a row of # signs, without backtracking', () => {
  const banner = `${'#'.repeat(100)}\n`

  expect(detectFormat(`${banner}[Service]\nExecStart=/usr/bin/etcd\n`)).toBe('systemd unit')
  expect(detectFormat(`${banner}{ duration: 9s }\n`)).toBe('scenario')
})
