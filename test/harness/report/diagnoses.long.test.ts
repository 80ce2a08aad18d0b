// Each condition holds in a built-in scenario, and does not hold after one change to that scenario.

import { expect, test } from 'vitest'
import { readLibrary } from '../../../scripts/build/library.ts'
import { findDiagnoses } from '../../../src/harness/engine/diagnoses/diagnoses.ts'
import type { DiagnosisName } from '../../../src/harness/scenario/diagnoses.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { Simulation } from '../../../src/index.ts'

type Case = readonly [scenario: string, machines: string, replaced: RegExp, replacement: string]

const NEW_CLUSTER = 'new-cluster.cloud-config'

const CASES: Readonly<Record<DiagnosisName, Case>> = {
  'already-registered': ['half-bootstrap', 'm2', /kill: m2 }/, 'pause: m2, duration: 1s }'],
  'dead-cluster': ['dead-cluster', 'm2', /7d3m, 7d3m30s/, '3m, 3m30s'],
  'duplicate-name': ['duplicate-name', 'm1 m2 m3', /same-name/, 'new-cluster'],
  firewall: ['firewall', 'm2 m3', /port: [47]001/g, 'port: 22'],
  'full-cluster': [
    'fourth-machine-becomes-proxy',
    'm4',
    /discovery: \{ size: 3/,
    'discovery: { size: 4',
  ],
  'incomplete-cluster': ['half-bootstrap', 'm1', /discovery: \{ size: 3/, 'discovery: { size: 2'],
  'invalid-cloud-config': [
    'cloud-config-errors',
    'm2 m3 m4 m5 m6',
    /[\w-]+\.cloud-config/g,
    NEW_CLUSTER,
  ],
  'no-private-address': ['no-private-address', 'm2', /provider: config-drive/, 'provider: ec2'],
  'no-user-data': ['metadata-late', 'm3', /available: 307s/, 'available: 20s'],
  'quorum-lost': [
    'quorum-lost',
    'm1 m2 m3',
    /crash: (\[.*?\]|\w+)/g,
    'slow-disk: { machine: m3, by: 1ms }',
  ],
  'service-unreachable': ['service-unreachable', 'm4', /32s\]/, 'never]'],
  'split-brain': ['split-brain', 'm1 m2 m3 m4 m5', /assume-dead-means-new/g, 'watch-gap'],
  'stale-token': ['stale-token', 'm4', /crash: \[m1, m2, m3\]/, 'partition: [[m1, m2, m3], [m4]]'],
  'token-placeholder': [
    'token-placeholder',
    'm1 m2',
    /token-placeholder\.cloud-config/,
    NEW_CLUSTER,
  ],
  'token-state-without-cluster': ['token-state-without-cluster', 'm1 m2', /_state/, '_other'],
  'unreachable-peer-address': ['wrong-peer-address', 'm2', /region: there/, 'region: here'],
}

const { scenarios, files } = readLibrary()
const read = (file: string) => files[file]

/** Returns the machines on which a condition holds. The assertions and the narration are left out. */
function findMachines(name: string, text: string): string | undefined {
  const [setup = '', rest = ''] = text.split(/^(?=expect:)/m)
  const duration = /^duration:.*/m.exec(rest)?.[0] ?? ''
  const simulation = Simulation.start(
    parseScenario(`${setup}\n${duration}`, { file: 'a.yaml', read }),
  )
  simulation.runToEnd()
  const found = findDiagnoses(simulation).flatMap((one) => (one.name === name ? one.machines : []))
  return [...new Set(found)].sort().join(' ') || undefined
}

test.each(Object.entries(CASES))('%s', (name, [scenario, machines, replaced, replacement]) => {
  const text = scenarios[scenario] ?? ''

  expect(findMachines(name, text)).toBe(machines)
  expect(findMachines(name, text.replace(replaced, replacement))).toBeUndefined()
})
