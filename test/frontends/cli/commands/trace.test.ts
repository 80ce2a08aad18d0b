import { describe, expect, test } from 'vitest'
import { etcdsim, IDLE_MACHINE, writeTempFile } from '../run-cli.ts'

describe('trace', () => {
  test('prints a header, every event and a footer', async () => {
    const { code, out } = await etcdsim(
      'inspect',
      'trace',
      writeTempFile('good.yaml', IDLE_MACHINE),
    )
    const kinds = out
      .trim()
      .split('\n')
      .map((line) => (JSON.parse(line) as { readonly kind: string }).kind)

    expect(code).toBe(0)
    expect([kinds[0], kinds.at(-1)]).toEqual(['etcdsim-trace', 'end'])
    expect(kinds).toContain('machine.powered-on')
  })

  test('--only filters event kinds by prefix', async () => {
    const { out } = await etcdsim('inspect', 'trace', 'new-cluster', '--only', 'cluster.*')
    const kinds = new Set(out.match(/"kind":"[^"]+"/g))

    expect([...kinds].sort()).toEqual([
      '"kind":"cluster.created"',
      '"kind":"cluster.id-learned"',
      '"kind":"cluster.join-accepted"',
    ])
  })
})

describe('trace with a time range', () => {
  test('prints only the events between --from and --to, inclusive', async () => {
    const { code, out } = await etcdsim(
      'inspect',
      'trace',
      'new-cluster',
      '--from',
      '4s',
      '--to',
      '5s',
    )
    const times = [...out.matchAll(/^\{"seq":\d+,"t":(\d+),/gm)].map((match) => Number(match[1]))

    expect(code).toBe(0)
    expect(times.length).toBe(out.trim().split('\n').length)
    expect(times[0]).toBe(4_000_000)
    expect(times.every((time) => time >= 4_000_000 && time <= 5_000_000)).toBe(true)
  })

  test('prints nothing for a range without events', async () => {
    const good = writeTempFile('good.yaml', IDLE_MACHINE)

    expect(await etcdsim('inspect', 'trace', good, '--from', '4s')).toEqual({
      code: 0,
      out: '',
      err: '',
    })
  })
})

describe('a trace of another schema', () => {
  const header = { kind: 'etcdsim-trace', schema: 1, version: '0.1.0', seed: '1', scenario: {} }
  const text = `${JSON.stringify(header)}\n{"kind":"intervention.applied"}\n`

  test('is rejected with a single error', async () => {
    const { code, err } = await etcdsim('walk', writeTempFile('good-1.ndjson', text))

    expect([code, err.match(/\[TRACE_\w+\]/g)]).toEqual([2, ['[TRACE_OTHER_SCHEMA]']])
  })
})
