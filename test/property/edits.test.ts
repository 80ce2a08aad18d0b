// Misconfigures a working deployment in one or two random ways, applies the printed diff with `patch`,
// and diagnoses the result again.

import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path/posix'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { etcdsim } from '../frontends/cli/run-cli.ts'
import { applyPrintedDiff, requirePatch } from '../support/patch.ts'

/** etcd's settings, by flag. */
type Settings = Readonly<Record<string, string>>

function without(settings: Settings, flag: string): Settings {
  const { [flag]: _, ...others } = settings
  return others
}

const change = (flag: string, edit: (value: string) => string) => (settings: Settings) => ({
  ...settings,
  [flag]: edit(settings[flag] ?? ''),
})

const MISCONFIGURATIONS: Readonly<Record<string, (settings: Settings) => Settings>> = {
  'slow heartbeat': change('heartbeat-interval', () => '300'),
  'long election timeout': change('election-timeout', () => '60000'),
  'unknown compaction mode': change('auto-compaction-mode', () => 'hourly'),
  'unknown state': change('initial-cluster-state', () => 'fresh'),
  'nothing to join': change('initial-cluster-state', () => 'existing'),
  'other name': change('name', (name) => `${name}-x`),
  'no scheme': change('listen-client-urls', (url) => url.replace('http://', '')),
  'foreign address': change('listen-peer-urls', () => 'http://192.0.2.9:2380'),
  'other peer port': change('listen-peer-urls', (url) => url.replace('2380', '2390')),
  'trailing slash': change('initial-cluster', (list) => `${list}/`),
  'no advertised client URL': (settings) => without(settings, 'advertise-client-urls'),
  'no peer listener': (settings) => without(settings, 'listen-peer-urls'),
  'no certificate': change('listen-peer-urls', (url) => url.replace('http:', 'https:')),
}

const NUMBERS = [1, 2, 3]
const list = (entry: (number: number) => string): string => NUMBERS.map(entry).join(',')
const BY_ADDRESS = list((number) => `db${number}=http://10.0.0.${number}:2380`)

const working = (name: string, host: string, cluster: string): Settings => ({
  name,
  'listen-peer-urls': 'http://0.0.0.0:2380',
  'listen-client-urls': 'http://0.0.0.0:2379',
  'initial-advertise-peer-urls': `http://${host}:2380`,
  'advertise-client-urls': `http://${host}:2379`,
  'initial-cluster': cluster,
})

const onHost = (number: number): Settings => working(`db${number}`, `10.0.0.${number}`, BY_ADDRESS)

const asFlags = (settings: Settings, separator = '=') =>
  Object.entries(settings).map(([flag, value]) => `--${flag}${separator}${value}`)
const asVariables = (settings: Settings) =>
  Object.entries(settings).map(([flag, value]) => [
    `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`,
    value,
  ])
const indent = (depth: number, lines: readonly string[]): string =>
  lines.map((line) => ' '.repeat(depth) + line).join('\n')

const IMAGE = 'quay.io/coreos/etcd:v3.5.21'

/** For each format, writes a file in which `spoil` has changed the settings of one or all members. */
const FORMATS: Readonly<Record<string, (spoil: (settings: Settings) => Settings) => string>> = {
  'compose.yml': (spoil) => {
    const services = NUMBERS.map((number) => {
      const settings = working(
        `kv${number}`,
        `kv${number}`,
        list((own) => `kv${own}=http://kv${own}:2380`),
      )
      const variables = asVariables(number === 3 ? spoil(settings) : settings).map(
        ([name, value]) => `${name}: "${value}"`,
      )
      return `  kv${number}:\n    image: ${IMAGE}\n    environment:\n${indent(6, [...variables, 'ROOT_PASSWORD: hunter2'])}\n`
    })
    return `services:\n${services.join('')}`
  },
  'statefulset.yaml': (spoil) => {
    const settings = spoil(
      working(
        '$(POD)',
        '$(POD).kv',
        list((own) => `kv-${own - 1}=http://kv-${own - 1}.kv:2380`),
      ),
    )
    return `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kv }
spec:
  serviceName: kv
  replicas: 3
  template:
    spec:
      containers:
        - image: ${IMAGE}
          command: [etcd]
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - name: ROOT_PASSWORD
              value: hunter2
${indent(
  12,
  asVariables(settings).flatMap(([name, value]) => [`- name: ${name}`, `  value: "${value}"`]),
)}
`
  },
  'pod.json': (spoil) => {
    const containers = [{ image: IMAGE, command: ['etcd', ...asFlags(spoil(onHost(1)))] }]
    return JSON.stringify(
      { apiVersion: 'v1', kind: 'Pod', spec: { hostNetwork: true, containers } },
      null,
      2,
    )
  },
  'etcd.service': (spoil) =>
    `[Service]\nExecStart=${['/usr/bin/etcd', ...asFlags(spoil(onHost(1)), ' ')].join(' \\\n  ')}\n`,
  'etcd.env': (spoil) =>
    asVariables(spoil(onHost(1)))
      .map(([name, value]) => `${name}="${value}"\n`)
      .join(''),
  'etcd.conf.yml': (spoil) =>
    Object.entries(spoil(onHost(1)))
      .map(([flag, value]) => `${flag}: ${value}\n`)
      .join(''),
  'butane.yaml': (spoil) => `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd-member.service
      enabled: true
      dropins:
        - name: 20-cluster.conf
          contents: |
            [Service]
${indent(
  12,
  asVariables(spoil(onHost(1))).map(([name, value]) => `Environment="${name}=${value}"`),
)}
`,
  'cloud-config.yaml': (spoil) => `#cloud-config
coreos:
  etcd2:
${indent(
  4,
  Object.entries(spoil(onHost(1))).map(([flag, value]) => `${flag}: ${value}`),
)}
  units:
    - name: etcd2.service
      command: start
`,
  'scenario.yaml': (spoil) => {
    const machines = NUMBERS.map((number) => {
      const args = asFlags(spoil(onHost(number))).map((arg) =>
        arg.includes(',') ? `"${arg}"` : arg,
      )
      return `  - { name: db${number}, private-ipv4: 10.0.0.${number}, etcd: { flags: [${args.join(', ')}] } }\n`
    })
    return `machines:\n${machines.join('')}duration: 20s\n`
  },
}

const LINE_ENDINGS: readonly ((text: string) => string)[] = [
  (text) => text,
  (text) => text.trimEnd(),
  (text) => text.replaceAll('\n', '\r\n'),
]

const RUNS_PER_FORMAT = 10
const MIN_VERIFIED_EDITS = 4

const misconfiguration = fc.constantFrom(...Object.keys(MISCONFIGURATIONS))
// A second misconfiguration usually hides behind the first, so that the edit fails.
const cases = fc.tuple(
  fc.oneof(
    { arbitrary: fc.tuple(misconfiguration), weight: 2 },
    { arbitrary: fc.tuple(misconfiguration, misconfiguration), weight: 1 },
  ),
  fc.constantFrom(...LINE_ENDINGS),
)

describe.runIf(requirePatch())('no verified edit leaves an unhealthy cluster', () => {
  test.each(Object.entries(FORMATS).map(([file, write], index) => ({ file, write, index })))(
    '$file',
    async ({ file, write, index }) => {
      const seed = (fc.readConfigureGlobal().seed ?? 0) + index
      let verified = 0
      // A case is small already, so it is not shrunk. The search goes on until it has seen edits.
      for (const [run, [names, convert]] of fc
        .sample(cases, { seed, numRuns: 3 * RUNS_PER_FORMAT })
        .entries()) {
        if (run >= RUNS_PER_FORMAT && verified >= MIN_VERIFIED_EDITS) break
        const path = join(mkdtempSync(join(tmpdir(), 'etcdsim-edits-')), file)
        writeFileSync(
          path,
          convert(
            write((settings) =>
              names.reduce((own, name) => MISCONFIGURATIONS[name]?.(own) ?? own, settings),
            ),
          ),
        )
        const { code, out, err } = await etcdsim('diagnose', path)
        const description = `${names.join(', ')}:\n${out}${err}`

        expect(code, description).toBeLessThan(2)
        expect(out + err).not.toContain('hunter2')
        expect(/^\+\+\+ /m.test(out), description).toBe(out.includes('verified'))
        if (!out.includes('verified')) continue
        applyPrintedDiff(out)
        expect((await etcdsim('diagnose', path)).code, description).toBe(0)
        verified += 1
      }

      expect(verified).toBeGreaterThanOrEqual(MIN_VERIFIED_EDITS)
    },
    600_000,
  )
})
