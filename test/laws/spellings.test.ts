// The law: equivalent spellings of a command give the same result, caption and row. The commands come
// from the parser's tables and from the examples of the reference, so a new one is covered by itself.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { findKeyEvents } from '../../src/analysis/render/playback/key-events.ts'
import { TOOLS, type Tool } from '../../src/etcd/etcdctl/command-line.ts'
import { type FlagKind, GLOBAL_FLAGS } from '../../src/etcd/etcdctl/flags.ts'
import { shellSplit } from '../../src/etcd/etcdctl/shell-split.ts'
import { isAvailable } from '../../src/etcd/etcdctl/versions.ts'
import { renderWalkthrough } from '../../src/harness/view/walk.ts'
import { runScenario, scenario } from '../../src/index.ts'
import { sampleCases } from '../support/long-suite.ts'
import { rowsOf } from '../support/report.ts'

type Words = readonly string[]

/** A command with one flag, whose spelling and position vary. */
interface Case {
  readonly tool: Tool
  readonly name: string
  readonly operands: Words
  readonly flag: string
  readonly kind: FlagKind
  readonly letter: string | undefined
}

/** The arguments with which a command succeeds. Any other gets `/a`, and must fail alike. */
const OPERANDS: Readonly<Record<string, Words>> = {
  put: ['/a', '2'],
  txn: [],
  elect: ['/a', 'me'],
  compaction: ['2'],
  'lease grant': ['60'],
  'lease revoke': ['$lease'],
  'lease timetolive': ['$lease'],
  'lease keep-alive': ['$lease'],
  'member add': ['m2', '--peer-urls=http://10.10.10.2:2380'],
  'member update': ['$m1'],
  'member remove': ['$m1'],
  'move-leader': ['$m1'],
  'snapshot status': ['saved.db'],
  'snapshot restore': ['saved.db', '--data-dir=restored'],
}

const TEXTS: Readonly<Record<string, string>> = {
  consistency: 's',
  endpoints: '10.10.10.1:2379',
  lease: '$lease',
  order: 'DESCEND',
  'peer-urls': 'http://leader:2390',
  'sort-by': 'KEY',
  'write-out': 'simple',
}

/** Equal values of each kind of flag, and a different one. The text `get` looks like a command. */
function listValues({ flag, kind }: Case): { readonly equal: Words; readonly other: string } {
  if (kind === 'switch') return { equal: ['true', '1', 'T'], other: 'false' }
  if (kind === 'switch-on') return { equal: ['false', '0', 'F'], other: 'true' }
  if (kind === 'integer') return { equal: ['2', '0x2', '+02'], other: '7' }
  if (kind === 'duration') return { equal: ['2s', '2000ms'], other: '1us' }
  return { equal: [TEXTS[flag] ?? 'get'], other: 'other' }
}

/** Returns groups of equivalent command lines. */
function listSpellings(one: Case): readonly (readonly Words[])[] {
  const { operands, flag, kind, letter } = one
  const name = one.name.split(' ')
  const { equal, other } = listValues(one)
  const [value = '', ...values] = equal
  const joined = `--${flag}=${value}`
  const isSwitch = kind.startsWith('switch')
  const spaced = kind === 'switch' ? [`--${flag}`] : isSwitch ? [joined] : [`--${flag}`, value]
  const hasDashes = one.name !== 'watch' && !operands.some((word) => word.startsWith('-'))
  const withFlag = [
    [...name, ...operands, joined],
    [...name, ...spaced, ...operands],
    // Before the end of the name, a switch without `=` would take the next word as its value.
    ...name.map((_, at) => [
      ...name.slice(0, at),
      ...(isSwitch ? [joined] : spaced),
      ...name.slice(at),
      ...operands,
    ]),
    ...values.map((text) => [...name, ...operands, `--${flag}=${text}`]),
    ...(kind === 'list' ? [] : [[...name, `--${flag}=${other}`, ...operands, joined]]),
    ...(hasDashes ? [[...name, joined, '--', ...operands]] : []),
    ...(letter ? [[...name, `-${letter}${isSwitch ? '' : value}`, ...operands]] : []),
  ]
  const plain = [...name, ...operands]
  return isSwitch ? [withFlag, [plain, [...plain, `--${flag}=${other}`]]] : [withFlag]
}

function toCases(tool: Tool, name: string, operands: Words, globals: Words): readonly Case[] {
  const { flags = {}, shortFlags = {} } = TOOLS[tool].get(name) ?? {}
  const letters = Object.entries({ ...shortFlags, w: 'write-out' })
  return Object.entries({ ...flags, ...GLOBAL_FLAGS })
    .filter(([flag]) => flag in flags || globals.includes(flag))
    .map(([flag, kind]) => ({
      tool,
      name,
      operands: operands.filter((word) => !word.startsWith(`--${flag}=`)),
      flag,
      kind,
      letter: letters.find(([, long]) => long === flag)?.[0],
    }))
}

/** Each command with each of its flags. The global flags take turns. */
function listTableCases(tool: Tool): readonly Case[] {
  const globals = tool === 'etcdutl' ? ['write-out'] : Object.keys(GLOBAL_FLAGS)
  return [...TOOLS[tool].keys()]
    .filter((name) => tool === 'etcdutl' || isAvailable(name, '3.6'))
    .flatMap((name, index) =>
      toCases(tool, name, OPERANDS[name] ?? ['/a'], [globals[index % globals.length] ?? '']),
    )
}

/** Each etcdctl command in the examples of the reference, with a timeout. */
function listExampleCases(): readonly Case[] {
  const text = readFileSync(new URL('../../scripts/docs/examples.yaml', import.meta.url), 'utf8')
  const lines = Object.values<Record<string, string>>(parse(text))
    .flatMap((section) => Object.values(section))
    .flatMap((example) => parse(example).steps ?? [])
    .flatMap(({ etcdctl }) => etcdctl?.run ?? etcdctl ?? [])
  return [...new Set<string>(lines)].flatMap((line) => {
    const words = shellSplit(line.replace(/\$m\d/, '$m1').replace(/\$(?!m1)\w+/, '$lease')) ?? []
    const length = TOOLS.etcdctl.has(words[0] ?? '') ? 1 : 2
    const name = words.slice(0, length).join(' ')
    return toCases('etcdctl', name, words.slice(length), ['command-timeout']).slice(-1)
  })
}

/** Runs a command, and returns what the user sees. The assertion fails, so that the report cites it. */
function observe(tool: Tool, words: Words) {
  const command = { run: [...words], from: 'm1' }
  const run = runScenario(
    scenario({
      'etcd-version': '3.6',
      cluster: 1,
      steps: [
        { at: '2.5s', etcdctl: 'put /a 1' },
        { at: '2.6s', etcdctl: 'lease grant 60', as: 'lease' },
        { at: '2.7s', etcdctl: 'snapshot save saved.db' },
        {
          at: '3s',
          as: 'command',
          ...(tool === 'etcdutl'
            ? { etcdutl: command }
            : { etcdctl: { ...command, input: '\nput /a 3\n\n\n' } }),
        },
      ],
      expect: [{ at: '3.5s', response: 'command', output: 'something else' }],
      duration: '3.5s',
    }),
  )
  const report = run.report()
  return {
    results: [...run.trace.from(1)].flatMap(({ event }) =>
      event.kind === 'etcdctl.exited' || event.kind === 'etcdctl.output' ? event : [],
    ),
    captions: findKeyEvents(run.trace, [{ name: 'm1' }]).map(({ text }) => text),
    reportRows: report && rowsOf(report),
    // The fingerprint covers the arguments as they were written.
    walk: renderWalkthrough(run).filter((line) => !line.includes('fingerprint')),
  }
}

const CASES = [
  ...listTableCases('etcdctl'),
  ...listTableCases('etcdutl'),
  ...listExampleCases(),
].map((one) => [`${[one.tool, one.name, ...one.operands].join(' ')} --${one.flag}`, one] as const)

const SAMPLE = CASES.filter(([title]) =>
  /^etcdctl (get .*--consistency|del .*--prefix|member update .*--peer-urls)$/.test(title),
)

test.each(sampleCases(CASES, SAMPLE))('%s means the same in each spelling', (_, one) => {
  for (const [first = [], ...others] of listSpellings(one)) {
    const expected = observe(one.tool, first)
    for (const words of others) expect(observe(one.tool, words), words.join(' ')).toEqual(expected)
  }
})
