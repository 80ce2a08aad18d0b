// The law that every way to launch etcd gives the same outcome. Each example of the reference runs
// with the flags that `cluster` generates, and with user-data that gives etcd the same settings.

import { expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { EXAMPLES } from '../../scripts/docs/reference.ts'
import { isNotSimulated } from '../../src/harness/engine/failure.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { runScenario, SimError } from '../../src/index.ts'
import { IS_FULL_SUITE, sampleCases } from '../support/long-suite.ts'

type Settings = readonly (readonly [flag: string, value: string])[]

interface Example {
  readonly 'etcd-version'?: string
  readonly cluster: { readonly size: number; readonly flags?: readonly string[] }
}

/** Flatcar's wrapper allows no other. */
const DATA_DIR = '/var/lib/etcd'

const toFlags = (settings: Settings) =>
  settings.map(([flag, value]) => `--${flag}=${value}`).join(' ')

const toVariables = (settings: Settings, prefix = '') =>
  settings
    .map(([flag, value]) => `${prefix}ETCD_${flag.toUpperCase().replaceAll('-', '_')}=${value}\n`)
    .join('')

const toDropIn = (settings: Settings) => `[Service]\n${toVariables(settings, 'Environment=')}`

const toService = (lines: string) =>
  `[Service]\n${lines}\nRestart=always\nRestartSec=10s\n[Install]\nWantedBy=multi-user.target\n`

const cloudConfig = (unit: object, files: readonly object[] = []) =>
  `#cloud-config\n${stringify({ write_files: files, coreos: { units: [{ ...unit, command: 'start' }] } })}`

const ownUnit = (lines: string, files?: readonly object[]) =>
  cloudConfig({ name: 'kv.service', content: toService(lines) }, files)

const shippedUnit = (name: string, content: string) =>
  cloudConfig({ name, 'drop-ins': [{ name: '30-cluster.conf', content }] })

const butane = (unit: object) =>
  stringify({
    variant: 'flatcar',
    version: '1.0.0',
    systemd: { units: [{ ...unit, enabled: true }] },
  })

/** Returns the user-data for the settings of a machine. */
const LAUNCHES: Readonly<Record<string, (settings: Settings) => string>> = {
  'a unit of another name': (settings) => ownUnit(`ExecStart=/usr/bin/etcd ${toFlags(settings)}`),
  'a drop-in': (settings) => shippedUnit('etcd.service', toDropIn(settings)),
  'an environment file': (settings) =>
    ownUnit('EnvironmentFile=/etc/kv.env\nExecStart=/usr/bin/etcd', [
      { path: '/etc/kv.env', content: toVariables(settings) },
    ]),
  'a container': (settings) =>
    ownUnit(
      `ExecStart=/usr/bin/docker run --net=host quay.io/coreos/etcd etcd ${toFlags(settings)}`,
    ),
  'a configuration file': (settings) =>
    ownUnit('ExecStart=/usr/bin/etcd --config-file=/etc/kv.yaml', [
      { path: '/etc/kv.yaml', content: settings.map((pair) => `${pair.join(': ')}\n`).join('') },
    ]),
  'etcd-member.service': (settings) =>
    butane({
      name: 'etcd-member.service',
      dropins: [{ name: '30-cluster.conf', contents: toDropIn(settings) }],
    }),
  'etcd2.service': (settings) => {
    const flags = toFlags(settings.filter(([flag]) => flag !== 'enable-v2'))
    const lines = `[Service]\nEnvironment=\nExecStart=\nExecStart=/usr/bin/etcd2 ${flags}\n`
    return shippedUnit('etcd2.service', lines)
  },
}

const NEED_V3 = ['a configuration file', 'etcd-member.service', 'etcd2.service']

/** etcd rejects an unknown flag, but ignores an unknown variable or key. */
const HAVE_FLAGS = ['a unit of another name', 'a container', 'etcd2.service']

function listPossibleLaunches(text: string): readonly string[] {
  const { cluster, 'etcd-version': version } = parse(text)
  if (cluster === undefined) return []
  const all = text.includes('--no-such-flag') ? HAVE_FLAGS : Object.keys(LAUNCHES)
  return all.filter((launch) => version !== '0.4' || !NEED_V3.includes(launch))
}

const load = (example: object) =>
  parseScenario(stringify(example), { file: 'example.yaml', read: () => undefined })

/** Gives the example the data directory, and for etcd2 the version and API, that a launch implies. */
function adapt(text: string, launch: string): Example {
  const isEtcd2 = launch === 'etcd2.service'
  const moved = text.replaceAll('m1.etcd', DATA_DIR)
  // An upgrade must not skip a version.
  const example = parse(isEtcd2 ? moved.replaceAll('"3.6"', '"3.5"') : moved)
  const cluster = typeof example.cluster === 'number' ? { size: example.cluster } : example.cluster
  const flags = [...(cluster.flags ?? []), `--data-dir=${DATA_DIR}`]
  return {
    // Flatcar's wrapper would imply an older version than the generated flags run on.
    ...(launch === 'etcd-member.service' && { 'etcd-version': '3.6' }),
    ...example,
    ...(isEtcd2 && { 'etcd-version': '3.4' }),
    cluster: { ...cluster, flags: isEtcd2 ? [...flags, '--enable-v2'] : flags },
  }
}

function withUserData(example: Example, launch: string): object {
  const machines = load(example).machines.map(({ name, etcd }) => {
    const settings = (etcd?.args ?? []).map((arg) => {
      const [, flag = '', value = 'true'] = /^-+([^=]+)(?:=(.*))?$/.exec(arg) ?? []
      return [flag, value] as const
    })
    return { name, 'user-data': LAUNCHES[launch]?.([...new Map(settings)]) }
  })
  return { ...example, cluster: { ...example.cluster, flags: undefined }, machines }
}

/** Leaves out the times and the leader, which depend on how long a boot takes. */
function outcomeOf(example: object) {
  try {
    const run = runScenario(load(example))
    return {
      // etcd 3.4 stands in for etcd 2, and a container has no volume.
      failures: run.failures.filter((one) => !isNotSimulated(one)).map(({ kind }) => kind),
      expectations: run.expectations.map(({ holds }) => holds),
      warnings: run.warnings.map(({ kind }) => kind).filter((kind) => kind !== 'not-simulated'),
      faults: run.evidence?.faults,
    }
  } catch (thrown) {
    if (thrown instanceof SimError) return thrown.issues.map(({ code }) => code)
    throw thrown
  }
}

/** The outcomes with generated flags, which several launches share. */
const baselines = new Map<string, ReturnType<typeof outcomeOf>>()

const TEXTS = { ...EXAMPLES.steps, ...EXAMPLES.assertions, ...EXAMPLES.operators }

/** Each example takes etcd2.service and, in turn, one of the other launches. The full suite has all. */
const CASES = Object.entries(TEXTS).flatMap(([name, text], index) => {
  const possible = listPossibleLaunches(text)
  const others = possible.filter((one) => one !== 'etcd2.service')
  const isChosen = (one: string) => one === 'etcd2.service' || one === others[index % others.length]
  const launches = IS_FULL_SUITE ? possible : possible.filter(isChosen)
  return launches.map((launch) => [name, launch] as const)
})

const SAMPLE = [
  ['kill', 'etcd2.service'],
  ['clock-skew', 'etcd2.service'],
  ['etcdutl', 'etcd2.service'],
  ['delay', 'a unit of another name'],
  ['wipe', 'a drop-in'],
  ['discovery', 'an environment file'],
  ['exit-code', 'a container'],
  ['expire', 'a configuration file'],
  ['move-dir', 'etcd-member.service'],
] as const

test.each(sampleCases(CASES, SAMPLE))(
  'the example of %s has the same outcome with %s',
  (name, launch) => {
    const example = adapt(TEXTS[name] ?? '', launch)
    const key = JSON.stringify(example)
    const baseline = baselines.get(key) ?? outcomeOf(example)
    baselines.set(key, baseline)

    expect(outcomeOf(withUserData(example, launch))).toEqual(baseline)
  },
)
