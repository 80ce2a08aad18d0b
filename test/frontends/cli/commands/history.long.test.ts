import { expect, test } from 'vitest'
import { etcdsim, writeTempFile } from '../run-cli.ts'

const write = (version: string, steps: string) =>
  writeTempFile(
    'history.yaml',
    `etcd-version: "${version}"\ncluster: 3\nhosts: [alice, bob]\nduration: 25s\nsteps:${steps}\n`,
  )

const KEY_STEPS = `
  - { at: 15s, put: { key: /jobs/1, value: é, from: alice } }
  - { at: 16s, put: { key: /jobs/1, value: b, ttl: 3, from: bob } }
  - { at: 16s, put: { key: /other, value: c } }
  - { at: 17s, put: { key: /jobs/password, value: hunter2, from: alice } }
  - { at: 23s, delete: { key: /jobs/password, from: bob } }`

async function listHistory(file: string, key: string) {
  const { code, out, err } = await etcdsim('inspect', 'history', file, '--key', key)
  expect({ code, err }).toEqual({ code: 0, err: '' })
  return out
    .trimEnd()
    .split('\n')
    .map((line) => line.replace(/^ *[\d.]+s +(.+?) +(revision|index) \d+ +/, '$1 '))
}

test.each(['0.4', '3.6'])(
  'lists the changes of a scenario and its traces on etcd %s',
  async (version) => {
    const file = write(version, KEY_STEPS)
    const { out: trace } = await etcdsim('inspect', 'trace', file)
    // The events of earlier releases have no value.
    const older = trace.replace(/("kind":"(?:kv|store)\.changed".*),"value":"(?:\\.|[^"])*"/g, '$1')

    expect(older).not.toBe(trace)
    for (const one of [
      file,
      writeTempFile('new.ndjson', trace),
      writeTempFile('old.ndjson', older),
    ])
      expect(await listHistory(one, '/jobs/')).toEqual([
        'alice put "/jobs/1" = "é"',
        'bob put "/jobs/1" = "b"',
        'alice put "/jobs/password" = "REDACTED"',
        'expiry delete "/jobs/1"',
        'bob delete "/jobs/password"',
      ])
  },
)

test('names the holders of a lock, whose keys no step names', async () => {
  const file = write(
    '3.6',
    `
  - { at: 15s, etcdctl: { run: lock job, from: alice }, allow-failure: true }
  - { at: 16s, etcdctl: { run: lock job, from: bob }, allow-failure: true }`,
  )

  expect(await listHistory(file, 'job/')).toEqual([
    expect.stringMatching(/^alice put "job\//),
    expect.stringMatching(/^bob put "job\//),
  ])
})

test('prints JSON, and says if no key has the prefix', async () => {
  const file = write('3.6', KEY_STEPS)

  const { out } = await etcdsim('inspect', 'history', file, '--key', '/other', '--json')
  const none = await etcdsim('inspect', 'history', file, '--key', 'jobs')

  expect(JSON.parse(out)).toMatchObject([{ writer: 'operator', value: 'c', api: 'v3' }])
  expect(none).toMatchObject({ code: 0, out: '', err: expect.stringContaining('"jobs"') })
})
