import { describe, expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim } from './run-cli.ts'

describe('fuzz', () => {
  const reportOf = async (...args: readonly string[]) => {
    const { out } = await etcdsim(...args, '--seed', '3', '--reporter', 'ndjson')
    const { reproCommand, stats } = JSON.parse(out)
    return { reproCommand, fingerprint: stats.fingerprint }
  }

  longTest('gives the same run as the fuzz scenario in its reproduce command', async () => {
    const report = await reportOf('fuzz', '--etcd-version', '0.4', '--generate', 'bootstrap')

    expect(report.reproCommand).toBe('etcdsim run fuzz:0.4:bootstrap --seed 3')
    expect(await reportOf('run', 'fuzz:0.4:bootstrap')).toEqual(report)
  })

  test('rejects an unsupported etcd version', async () => {
    const { code, err } = await etcdsim('fuzz', '--etcd-version', '2.3')

    expect(code).toBe(2)
    expect(err).toContain('Allowed choices are 0.4, 3.4, 3.5, 3.6, 3.7.')
  })
})
