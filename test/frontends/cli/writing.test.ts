import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { etcdsim, fileOf, LONELY, session } from './session.ts'

const folder = mkdtempSync(join(dirname(fileOf('lonely.yaml', LONELY)), 'writing-'))

describe('new', () => {
  test('writes a story with its user-data, which runs', async () => {
    const file = join(folder, 'mine', 'first.yaml')
    const { code, out } = await etcdsim('new', file)

    expect({ code, out }).toEqual({
      code: 0,
      out: `${file}\n${join(dirname(file), 'user-data/new-cluster.butane.yaml')}\n`,
    })
    expect((await etcdsim('run', file)).out).toContain('1 passed, 0 failed')
  })

  test('writes a plain cluster, which needs no user-data', async () => {
    const file = join(folder, 'plain.yaml')
    const { code, out } = await etcdsim('new', file, '--plain')

    expect({ code, out }).toEqual({ code: 0, out: `${file}\n` })
    expect((await etcdsim('run', file)).out).toContain('1 passed, 0 failed')
  })

  test("copies a file of one's own with what lies beside it, and tells the schema once", async () => {
    const mine = join(folder, 'own', 'mine.yaml')
    const again = join(folder, 'other', 'again.yaml')
    await etcdsim('new', mine, '--empty')
    const { code, out } = await etcdsim('new', again, '--from', mine)

    const beside = join(dirname(again), 'user-data/new-cluster.butane.yaml')
    expect({ code, out }).toEqual({ code: 0, out: `${again}\n${beside}\n` })
    expect(readFileSync(again, 'utf8').match(/yaml-language-server/g)?.length ?? 0).toBeLessThan(2)
    expect((await etcdsim('run', again)).out).toContain('1 passed, 0 failed')
  })

  test('overwrites nothing, and knows the stories', async () => {
    const there = await etcdsim('new', fileOf('there.yaml', LONELY))
    const unknown = await etcdsim('new', join(folder, 'b.yaml'), '--from', 'new-clutser')

    expect([there.code, unknown.code]).toEqual([2, 2])
    expect(unknown.err).toContain('Did you mean "new-cluster"?')
  })
})

describe('run --update', () => {
  const story = `title: One member
edition: "3.4"
seed: 1
machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]
steps:
  - at: 1s
    do:
      start:
        machine: m1
        args: [--name=m1, "--initial-cluster=m1=http://10.10.10.1:2380", --enable-v2,
          "--initial-advertise-peer-urls=http://10.10.10.1:2380",
          "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://10.10.10.1:2379"]
  - { at: 5s, do: { put: { key: /a, value: new, via: m1 } }, as: write }
expect:
  - { at: 9s, response: write, status: 200 } # The first time.
  - at: 9s
    on: m1
    store:
      /a: old # It was.
      /b: gone
  - at: 9s
    members:
      - m1
ends: 10s
`

  test('writes what was found, and leaves the rest as it is', async () => {
    const file = fileOf('update.yaml', story)
    const { code, err } = await etcdsim('run', file, '--update')

    expect({ code, err: err.replace(/^.*\//, '') }).toEqual({
      code: 0,
      err: 'update.yaml: 3 values updated\n',
    })
    expect(readFileSync(file, 'utf8')).toBe(
      story
        .replace('status: 200', 'status: 201')
        .replace('/a: old', '/a: new')
        .replace('/b: gone', '/b: null'),
    )
  })

  test('does nothing in CI, where nobody would read it', async () => {
    const file = fileOf('in-ci.yaml', story)
    const { code, err } = await session(['run', file, '--update'], { env: { CI: 'true' } })

    expect({ code, isTold: err.includes('[CLI_UPDATE_IN_CI]') }).toEqual({ code: 2, isTold: true })
    expect(readFileSync(file, 'utf8')).toBe(story)
  })
})

test('run --watch runs again when a file has changed', async () => {
  const file = fileOf('watched.yaml', LONELY)
  let out = ''
  let end = (): void => undefined
  const interrupted = new Promise<void>((resolve) => {
    end = resolve
  })
  await session(['run', file, '--watch'], {
    interrupted: () => interrupted,
    out: (text) => {
      out += text
    },
    err: () => {
      if (out.includes('5s')) writeFileSync(file, LONELY.replace('ends: 5s', 'ends: 7.5s'))
      if (out.includes('7.5s')) end()
    },
  })

  expect(out.match(/^ok .* seed 1 {2}[\d.]+s/gm)?.map((line) => line.split(' ').at(-1))).toEqual([
    '5s',
    '7.5s',
  ])
})
