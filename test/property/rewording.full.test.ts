/**
 * No logic may read the simulator's own messages, and no fingerprint may hash them. A build that
 * replaces them all with placeholders must therefore produce the same results as the sources.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { beforeAll, expect, test } from 'vitest'
import { builtinPath, builtinScenarios } from '../../src/harness/files/package.ts'
import type { Scenario } from '../../src/harness/scenario/scenario.ts'
import { scenario } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import { rewordPlugin } from './reword-plugin.ts'
import { runAndCollect } from './rewording-outcome.ts'

let runReworded: typeof runAndCollect

beforeAll(async () => {
  const folder = mkdtempSync(join(tmpdir(), 'reworded-'))
  const outfile = join(folder, 'outcome.cjs')
  await build({
    entryPoints: ['test/property/rewording-outcome.ts'],
    outfile,
    bundle: true,
    platform: 'node',
    plugins: [rewordPlugin],
  })
  runReworded = createRequire(import.meta.url)(outfile).runAndCollect
  rmSync(folder, { recursive: true })
})

function expectSameFacts(input: Scenario) {
  const original = runAndCollect(input)
  const reworded = runReworded(input)

  expect(reworded.facts).toEqual(original.facts)
  // An unchanged message was missed by the plugin, so the comparison above would not cover it.
  expect(reworded.prose.filter((text) => original.prose.includes(text))).toEqual([])
}

test.each(builtinScenarios())('rewording does not change the results of %s', (name) => {
  expectSameFacts(loadScenario(builtinPath(name), name))
})

const TOKEN = '506f6c1bc729377252232a0121247119'
const CLOUD_CONFIG = `#cloud-config
coreos:
  etcd:
    discovery: https://discovery.etcd.io/${TOKEN}
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
`

test.each([
  ['a misspelled key', 'discovery:', 'discovry:'],
  [
    'a section at the top level',
    '  units:\n    - name: etcd.service\n      command',
    'units:\n  - name: etcd.service\n    command',
  ],
  ['a list without dashes', '- name', '  name'],
  ['an address with a scheme', 'peer-addr: ', 'peer-addr: http://'],
  ['an address without a port', ':7001', ''],
  ['a short token', TOKEN, TOKEN.slice(1)],
  ['a discovery URL without a scheme', 'https://', ''],
  ['a unit without a suffix', 'etcd.service', 'etcd'],
  ['an unknown command', 'command: start', 'command: strat'],
  ['a unit that is only enabled', 'command: start', 'enable: true'],
  ['a masked unit', 'command: start', 'mask: true'],
  ['a unit for the wrong etcd version', 'etcd.service', 'etcd2.service'],
])('rewording does not change the report of %s', (title, find, replacement) => {
  const userData = CLOUD_CONFIG.replace(find, replacement)
  const names = ['m1', 'm2']
  expectSameFacts(
    scenario({
      title,
      'etcd-version': '0.4',
      seed: '1',
      discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
      machines: names.map((name, position) => ({
        name,
        'private-ipv4': `10.10.10.${position + 1}`,
        'boot-at': 'never',
        'user-data': userData,
      })),
      steps: names.map((name, position) => ({ at: `${5 * position}s`, boot: name })),
      duration: '40s',
    }),
  )
})
