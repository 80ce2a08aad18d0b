// Stores one of each kind of file that a release writes in a new folder of test/fixtures/releases,
// which test/releases.long.test.ts opens with every later release.
//
// Usage: npm run freeze-release [-- CHECKOUT], after `npm run build` in that checkout.

import assert from 'node:assert'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'

const FAULTS = `title: Faults that end in every way
etcd-version: "3.5"
cluster: 3
steps:
  - { at: 3s, put: { key: colour, value: red } }
  - { at: 4s, partition: [[m1], [m2, m3]] }
  - { at: 6s, heal: true }
  - { at: 7s, pause: m2 }
  - { at: 8s, resume: m2 }
  - { at: 9s, crash: m3 }
  - { at: 10s, boot: m3 }
  - { at: 12s, isolate: m1, duration: 1s }
  - { at: 18s, get: { key: colour } }
properties:
  - { always: { leader: any }, tolerance: 10s }
expect:
  - { at: 9.5s, healthy: true }
duration: 20s
`

const TESTS = `import { always, check, simulate } from 'etcdsim/testing'

const oneLeader = always('one leader', ({ leaders }) => leaders.length <= 1)
await check(3, { name: 'leaders', seed: 1, runs: 50, properties: [oneLeader] }).catch(() => {})
await simulate(1, { name: 'body', seed: 1 }, async (world) => {
  await world.runApp((machine) => fetch(\`\${world.url(machine)}/version\`), { on: ['m1'] })
  throw new Error('The body fails.')
}).catch(() => {})
`

const checkout = resolve(process.argv[2] ?? '.')
const { version } = JSON.parse(fs.readFileSync(join(checkout, 'package.json'), 'utf8'))
const minor = version.split('.').slice(0, 2).join('.')
const target = fileURLToPath(new URL(`../test/fixtures/releases/${minor}`, import.meta.url))
assert(!fs.existsSync(target), `${target} is frozen.`)

const program = join(checkout, 'dist/etcdsim.js')
process.chdir(fs.mkdtempSync(join(tmpdir(), 'freeze-')))
fs.mkdirSync('node_modules')
fs.symlinkSync(checkout, 'node_modules/etcdsim')

function node(exitCode: number, ...args: readonly string[]): void {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  assert.equal(status, exitCode, `${args.join(' ')}\n${stdout}${stderr}`)
}

async function recordSession(): Promise<void> {
  const args = ['serve', '--port', '0', '--speed', 'manual', '--json', '--record', 'recording.yaml']
  const server = spawn(process.execPath, [program, ...args])
  try {
    const [line] = await once(server.stdout, 'data')
    const post = async (route: string, body: object): Promise<void> => {
      const url = new URL(`/_sim/${route}`, JSON.parse(String(line)).control)
      const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
      assert(response.ok, await response.text())
    }
    await post('faults', { crash: 'leader', duration: '2s' })
    await post('advance', { by: '8s' })
  } finally {
    server.kill('SIGINT')
    await once(server, 'exit')
  }
}

/** Lists what a trace of the release may contain, which is more than the frozen traces do. */
async function describeFormat(): Promise<object> {
  const load = (path: string) => import(pathToFileURL(join(checkout, 'src', path)).href)
  const { EVENT_KINDS, eventFieldsOf } = await load('world/trace/event-schema.ts')
  const events = EVENT_KINDS.map((kind: string) => [kind, Object.fromEntries(eventFieldsOf(kind))])
  return {
    events: Object.fromEntries(events),
    knownBugs: Object.keys((await load('analysis/invariants/known-bugs.ts')).KNOWN_BUGS),
    diagnoses: Object.keys((await load('harness/scenario/diagnoses.ts')).DIAGNOSES),
  }
}

fs.writeFileSync('faults.yaml', FAULTS)
fs.copyFileSync(join(checkout, 'scenarios/upstream/added-but-never-joined.yaml'), 'known-bug.yaml')
fs.writeFileSync('tests.mjs', TESTS)
const outputs = '--trace . --resume resume.ndjson --reporter json=report.json --reporter html'
node(1, program, 'run', 'faults.yaml', 'known-bug.yaml', ...outputs.split(' '))
node(1, program, 'run', 'faults.yaml', '--shrink', '--output', 'shrunk')
node(0, 'tests.mjs')
await recordSession()
const links = fs.readFileSync('etcdsim-report.html', 'utf8').match(/#p=[^"\\\s]*s=faults[^"\\\s]*/g)
assert(links !== null, 'The report has no link.')
fs.writeFileSync('links.txt', `${[...new Set(links)].join('\n').replaceAll('&amp;', '&')}\n`)
fs.writeFileSync('format.json', `${JSON.stringify(await describeFormat())}\n`)

fs.renameSync('.etcdsim', 'library')
for (const name of ['node_modules', 'tests.mjs', 'etcdsim-report.html'])
  fs.rmSync(name, { recursive: true })
for (const name of fs.readdirSync('.', { recursive: true, encoding: 'utf8' })) {
  if (name.endsWith('.gitignore')) fs.rmSync(name)
  if (!name.endsWith('.ndjson') || name === 'resume.ndjson') continue
  fs.writeFileSync(`${name}.gz`, gzipSync(fs.readFileSync(name), { level: 9 }))
  fs.rmSync(name)
}
fs.cpSync('.', target, { recursive: true })
console.log(`Wrote ${target}.`)
