import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { etcdsim, IDLE_MACHINE, runCli, writeTempFile } from './run-cli.ts'

const folder = mkdtempSync(join(dirname(writeTempFile('lonely.yaml', IDLE_MACHINE)), 'writing-'))

describe('new', () => {
  test.each(sampleCases([[[]], [['--etcd-version', '0.4']]]))(
    'writes one short scenario that passes, with %j',
    async (options) => {
      const file = join(folder, 'mine', `first${options.length}.yaml`)
      const { code, out } = await etcdsim('new', file, ...options)

      expect({ code, out }).toEqual({ code: 0, out: `${file}\n` })
      expect(readFileSync(file, 'utf8').split('\n').length).toBeLessThan(20)
      expect((await etcdsim('run', file)).out).toMatch(/^ok .*\n$/)
    },
  )

  longTest('--static writes a runnable scenario without user-data', async () => {
    const file = join(folder, 'plain.yaml')
    const { code, out } = await etcdsim('new', file, '--static')

    expect({ code, out }).toEqual({ code: 0, out: `${file}\n` })
    expect((await etcdsim('run', file)).out).toMatch(/^ok .*\n$/)
  })

  longTest(
    '--from copies a file with its user-data and does not duplicate the schema comment',
    async () => {
      const mine = join(folder, 'own', 'mine.yaml')
      const copy = join(folder, 'other', 'again.yaml')
      await etcdsim('new', mine, '--from', 'new-cluster-v3-discovery')
      const { code, out } = await etcdsim('new', copy, '--from', mine)

      const userData = join(dirname(copy), 'user-data/v3-discovery.butane.yaml')
      expect({ code, out }).toEqual({ code: 0, out: `${copy}\n${userData}\n` })
      expect(readFileSync(copy, 'utf8').match(/yaml-language-server/g)?.length ?? 0).toBeLessThan(2)
      expect((await etcdsim('run', copy)).out).toMatch(/^ok .*\n$/)
    },
  )

  test('rejects an existing file and an unknown --from scenario', async () => {
    const existing = await etcdsim('new', writeTempFile('there.yaml', IDLE_MACHINE))
    const unknown = await etcdsim('new', join(folder, 'b.yaml'), '--from', 'new-clutser')

    expect([existing.code, unknown.code]).toEqual([2, 2])
    expect(unknown.err).toContain('Did you mean "new-cluster"?')
  })

  test('suggests the scenario whose title has the words of an unknown name', async () => {
    const { err } = await etcdsim('new', join(folder, 'b.yaml'), '--from', 'three-machines')

    expect(err).toContain('Did you mean "new-cluster" or "thirty-machines"?')
  })
})

describe('run --update', () => {
  const yaml = `title: One member
etcd-version: "3.4"
seed: 1
machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]
steps:
  - at: 1s
    start:
      machine: m1
      flags: [--name=m1, "--initial-cluster=m1=http://10.10.10.1:2380", --enable-v2,
        "--initial-advertise-peer-urls=http://10.10.10.1:2380",
        "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://10.10.10.1:2379"]
  - { at: 5s, put: { key: /a, value: new, from: m1, api: v2 }, as: write }
expect:
  - { at: 9s, response: write, status: 200 } # The first time.
  - at: 9s
    on: m1
    store:
      /a: old # It was.
  - at: 9s
    members:
      - m1
duration: 10s
`

  longTest(
    'replaces failed expectations with the actual values and preserves the rest',
    async () => {
      const file = writeTempFile('update.yaml', yaml)
      const { code, err } = await etcdsim('run', file, '--update')

      expect({ code, err: err.replace(/^.*\/(?=update\.yaml)/gm, '') }).toEqual({
        code: 0,
        err: `update.yaml:14: status: 200 -> 201
update.yaml:15: store /a: old -> new
update.yaml: 2 values updated
`,
      })
      expect(readFileSync(file, 'utf8')).toBe(
        yaml.replace('status: 200', 'status: 201').replace('/a: old', '/a: new'),
      )
    },
  )

  test.each(
    sampleCases([
      ['store: { /b: gone }, on: m1', '/b no longer has a value'],
      ['response: bad, exit-code: 0', 'the step now fails (exit-code: 1)'],
      ['response: bad, output: OK', 'the step now fails (exit-code: 1)'],
      ['response: read, output: value', '"output" is now empty'],
      ['response: missing, status: 200', 'the step now fails (status: 404)'],
    ]),
  )('does not weaken { %s }', async (assertion, reason) => {
    const text = `etcd-version: "3.4"
cluster: { size: 1, flags: [--enable-v2] }
steps:
  - { at: 5s, etcdctl: put /a 1 --lease=1234, as: bad }
  - { at: 5s, etcdctl: get /b, as: read }
  - { at: 5s, get: { key: /b, from: m1, api: v2 }, as: missing }
expect: [{ at: 6s, ${assertion} }]
duration: 6s
`
    const file = writeTempFile('weaken.yaml', text)
    const { code, err } = await etcdsim('run', file, '--update')

    expect({ code, text: readFileSync(file, 'utf8') }).toEqual({ code: 1, text })
    expect(err).toContain(`weaken.yaml:7: not updated, because ${reason}.`)
  })

  test('is rejected in CI', async () => {
    const file = writeTempFile('in-ci.yaml', yaml)
    const { code, err } = await runCli(['run', file, '--update'], { env: { CI: 'true' } })

    expect({ code, hasErrorCode: err.includes('[CLI_UPDATE_IN_CI]') }).toEqual({
      code: 2,
      hasErrorCode: true,
    })
    expect(readFileSync(file, 'utf8')).toBe(yaml)
  })
})

test('run --watch runs again when a file changes', async () => {
  const file = writeTempFile('watched.yaml', IDLE_MACHINE)
  let out = ''
  let end = (): void => undefined
  const interrupted = new Promise<void>((resolve) => {
    end = resolve
  })
  await runCli(['run', file, '--watch'], {
    interrupted: () => interrupted,
    out: (text) => {
      out += text
    },
    err: (text) => {
      if (!text.startsWith('Waiting for changes')) return
      if (out.includes('7.5s')) end()
      else writeFileSync(file, IDLE_MACHINE.replace('duration: 5s', 'duration: 7.5s'))
    },
  })

  expect(out.match(/^ok .* seed 1 {2}[\d.]+s/gm)?.map((line) => line.split(' ').at(-1))).toEqual([
    '5s',
    '7.5s',
  ])
})
