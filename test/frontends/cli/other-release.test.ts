import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'
import { expect, test } from 'vitest'
import { formatLink, parseLink } from '../../../src/frontends/playground/link.ts'
import { packageVersion } from '../../../src/harness/files/package.ts'
import { etcdsim, IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const FAILING = `${IDLE_MACHINE}expect: [{ at: 1s, leader: m1 }]\n`
const idle = writeTempFile('idle.yaml', IDLE_MACHINE)

/** Runs `--failed` on the report of a release, after the scenario has begun to pass. */
async function repeatFailed(release: string) {
  const file = writeTempFile('fixed.yaml', FAILING)
  const { out } = await etcdsim('run', file, '--seeds', '1..2', '--reporter', 'json')
  const report = writeTempFile('r.json', JSON.stringify({ ...JSON.parse(out), etcdsim: release }))
  writeTempFile('fixed.yaml', IDLE_MACHINE)
  return etcdsim('run', '--failed', report, '--reporter', 'junit')
}

test('--failed fails if the runs of another release pass, and names the search', async () => {
  const { code, out, err } = await repeatFailed('1.3.0')

  expect(code).toBe(1)
  expect(err).toMatch(/from etcdsim 1\.3\.0.*bug may remain.* run .*fixed\.yaml'? --seeds 1\.\.100/)
  expect(out).toContain('the bug may remain')
})

test('--failed passes if the runs of another patch release pass', async () => {
  expect(await repeatFailed(packageVersion().replace(/\d+(-.*)?$/, '99'))).toMatchObject({
    code: 0,
    err: '',
  })
})

test('a resume file without a release counts as 1.4, also in a merged report', async () => {
  const path = join(dirname(idle), 'part.ndjson')
  await etcdsim('run', idle, '--resume', path)
  expect(await etcdsim('run', idle, '--resume', path)).toMatchObject({ err: '' })
  writeTempFile('part.ndjson', readFileSync(path, 'utf8').replaceAll(/"release":"[^"]*",/g, ''))
  const junit = join(dirname(idle), 'merged.xml')

  const merged = await etcdsim('merge-reports', path, '--reporter', `junit=${junit}`)

  expect(merged.out).toContain('is from etcdsim 1.4,')
  expect(readFileSync(junit, 'utf8')).toContain('name="etcdsim" value="1.4"')
  expect((await etcdsim('run', idle, '--resume', path)).err).toContain('results of etcdsim 1.4,')
})

test.each([
  ['saved: { release: 1.9.0 }\ntitle: a', 'This recording is from etcdsim 1.9.0,'],
  ['title: "Recorded session: a"', 'This recording is from etcdsim 1.4,'],
])('a recording with %j passes, and names its release', async (keys, note) => {
  const file = writeTempFile('session.yaml', IDLE_MACHINE.replace(/^title.*/, keys))

  expect(await etcdsim('run', file)).toMatchObject({ code: 0, out: expect.stringContaining(note) })
})

test('a recording of this release gets no note', async () => {
  const file = writeTempFile('new.yaml', `${IDLE_MACHINE}saved: { release: ${packageVersion()} }`)

  expect((await etcdsim('run', file)).out).not.toContain('recording')
})

test('a link names its minor release, and one of format 1 counts as 1.4', () => {
  const link = formatLink({ release: '1.6.2', run: { scenarioName: 'a', steps: [] } })

  expect([link, '#p=1&s=a', '#s=a'].map((one) => parseLink(one)?.release)).toEqual([
    '1.6',
    '1.4',
    undefined,
  ])
})
