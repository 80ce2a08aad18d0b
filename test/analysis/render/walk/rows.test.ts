import { expect, test } from 'vitest'
import { findKeyEvents } from '../../../../src/analysis/render/playback/key-events.ts'
import { buildWalkRows } from '../../../../src/analysis/render/walk/rows.ts'
import { renderWalkthrough } from '../../../../src/harness/view/walk.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../../src/index.ts'
import { loadScenario } from '../../../../src/node.ts'
import { longTest, sampleCases } from '../../../support/long-suite.ts'

const run = (input: Partial<ScenarioInput>) =>
  runScenario(scenario({ cluster: 3, duration: '13s', ...input }))

/** Returns the rows as `m1: text` or `m1 -> m2: text`. */
function rowsOf(input: Partial<ScenarioInput>): readonly string[] {
  const { trace, narration, narratedMessages } = run(input)
  return buildWalkRows([...trace], narration?.bound ?? [], [], narratedMessages()).flatMap(
    (row) => {
      if (row.kind === 'arrow') return [`${row.from} -> ${row.to}: ${row.label[0]}`]
      return row.kind === 'marker' ? [`${row.actor}: ${row.label[0]}`] : []
    },
  )
}

const addMember = (flags: string, isDetailed?: true): Partial<ScenarioInput> => ({
  cluster: 1,
  steps: [{ at: '12s', etcdctl: `member add m2 --peer-urls=http://10.10.10.2:2380${flags}` }],
  narration: [
    {
      step: 1,
      text: 'Add.',
      when: { kind: 'etcdctl.started' },
      ...(isDetailed && { show: ['requests', 'logs', 'members'] }),
    },
  ],
})

test('shows a configuration entry and the new quorum only in a step that asks for them', () => {
  expect(rowsOf(addMember('', true)).slice(-6, -1)).toEqual([
    'operator -> m1: member add',
    expect.stringMatching(/^m1: appends configuration entry \d+$/),
    'm1: members 10.10.10.2, m1; quorum 2',
    expect.stringMatching(/^m1: commits entry \d+$/),
    'm1 -> operator: OK',
  ])
  expect(rowsOf(addMember('')).join()).not.toMatch(/entry|quorum/)
})

test('states no quorum if there is a learner', () => {
  expect(rowsOf(addMember(' --learner', true))).toContainEqual(
    expect.stringMatching(/^m1: members 10.10.10.2, m1$/),
  )
})

longTest('shows a restarted follower of etcd 0.4 entering the term of the new leader', () => {
  const rows = rowsOf({ 'etcd-version': '0.4', steps: [{ at: '8s', reboot: 'm1' }] })
  const term = rows
    .findLast((row) => row.includes('LEADER'))
    ?.split(' ')
    .at(-1)

  expect(term).not.toBe('0')
  expect(rows.findLast((row) => row.startsWith('m1: '))).toBe(`m1: FOLLOWER term ${term}`)
})

test('shows every start of a member that is stopped twice', () => {
  const steps = ['5s', '9s'].map((at) => ({ at, reboot: 'm1' }))

  expect(rowsOf({ cluster: 1, steps }).filter((row) => row === 'm1: up')).toHaveLength(3)
})

test('wraps a long row instead of truncating it, at any width', () => {
  const words = Array.from({ length: 12 }, (_, index) => `word${index}`)
  const steps = ['m1', 'm3'].map((from) => ({
    at: '12s',
    etcdctl: { run: `user get ${words.join(' ')}`, from },
    'allow-failure': true,
  }))
  const finished = run({ steps })

  for (const width of [40, 60, 80]) {
    const text = renderWalkthrough(finished, { width }).join('\n')

    expect(words.filter((word) => text.split(new RegExp(`${word}\\b`)).length < 3)).toEqual([])
  }
})

test('generated captions keep the case of names', () => {
  const { trace } = run({
    cluster: 1,
    steps: [
      { at: '8s', etcdctl: { run: 'get /job', from: 'leader' } },
      { at: '9s', upgrade: { machine: 'm1', to: '3.7' } },
      { at: '12s', pause: 'm1' },
    ],
  })

  expect(findKeyEvents(trace, [{ name: 'm1' }]).map(({ text }) => text)).toEqual(
    expect.arrayContaining([
      'A client reads /job: key not found.',
      'A client reads /job, and waits.',
      'etcd 3.7 is installed on m1.',
      'm1 is paused.',
    ]),
  )
})

test('generated captions describe a fault and its end without its ID', () => {
  const { trace } = run({
    cluster: 2,
    steps: [
      { at: '8s', partition: [['m1'], ['m2']], as: 'some-id' },
      { at: '8.1s', heal: 'some-id' },
      { at: '9s', 'full-disk': 'm1', as: 'other-id', duration: '1ms' },
    ],
  })
  const texts = findKeyEvents(trace, [{ name: 'm1' }, { name: 'm2' }]).map(({ text }) => text)

  expect(texts).toContain('The partition heals: m1 | m2.')
  expect(texts).toContain('Healed: the disk of m1 is full.')
  expect(texts.join(' ')).not.toContain('-id')
})

longTest('draws each Raft message at its real time, so a commit follows an acknowledgement', () => {
  const rows = rowsOf({
    steps: [{ at: '12s', etcdctl: { run: 'put /a 1', to: 'leader', from: 'operator' } }],
    narration: [
      { step: 1, text: 'Write.', when: { kind: 'etcdctl.started' }, show: ['logs', 'appends'] },
    ],
  })
  const verbs = rows.flatMap((row) => /: (append|ack|commits) /.exec(row)?.[1] ?? [])

  expect(verbs).toEqual(['append', 'append', 'ack', 'commits', 'ack'])
})

test.each(sampleCases(['1', '2', '3']))(
  'the narration names the machine of an alias with seed %s',
  (seed) => {
    const { trace, narration } = run({
      seed,
      steps: [{ at: '10s', crash: 'leader', as: 'old' }],
      narration: [
        {
          step: 1,
          text: '$old fails, not $older.',
          when: { kind: 'machine.crashed', machine: 'old' },
        },
      ],
    })
    const crash = [...trace].find(({ event }) => event.kind === 'machine.crashed')

    expect(narration?.bound.map(({ text }) => text)).toEqual([
      `${crash?.machine} fails, not $older.`,
    ])
  },
)

test('rejects a role in the narration, which needs an alias', () => {
  const when = { kind: 'raft.applied', machine: 'leader' }

  expect(() => run({ narration: [{ step: 1, text: 'Apply.', when }] })).toThrow(
    'The role "leader" cannot be used with "narration"',
  )
})

longTest(
  'shows the first failure of each request and one row for the retries, unless expanded',
  () => {
    const finished = runScenario(loadScenario('scenarios/stale-token.yaml'))
    const count = (pattern: RegExp, expandHint: string | null) =>
      renderWalkthrough(finished, { expandHint }).filter((line) => pattern.test(line)).length

    expect([count(/✗─.*timeout/, '--all'), count(/m4 fails [69] more times/, '--all')]).toEqual([
      3, 1,
    ])
    expect([count(/✗─.*timeout/, null), count(/more times/, null)]).toEqual([18, 0])
  },
)

test("shows only the first and last of a member's consecutive campaigns, unless expanded", () => {
  const finished = run({
    cluster: { size: 3, flags: ['--pre-vote=false'] },
    steps: [{ at: '10s', isolate: 'follower' }],
    duration: '16s',
  })
  const termsOf = (expandHint: string | null) =>
    renderWalkthrough(finished, { expandHint }).flatMap(
      (line) => /^ +1\d\.\d+s.*CANDIDATE term (\d+)/.exec(line)?.[1] ?? [],
    )

  expect(termsOf('--all')).toEqual(['3', '5'])
  expect(termsOf(null)).toEqual(['3', '4', '5'])
})

test('shows the pre-votes of an isolated member, which never becomes a candidate', () => {
  const finished = run({
    'etcd-version': '3.6',
    cluster: 3,
    steps: [{ at: '10s', isolate: 'follower' }],
    duration: '16s',
  })
  const roles = renderWalkthrough(finished, { expandHint: '--all' }).flatMap(
    (line) => /^ +1\d\.\d+s.*◇ (\S+)/.exec(line)?.[1] ?? [],
  )

  expect(roles).toEqual(['PRE-CANDIDATE'])
})

test('names the machine of a member that is removed before it has started', () => {
  const rows = rowsOf({
    cluster: { size: 1, spares: 1 },
    steps: [
      { at: '3s', etcdctl: 'member add m2 --learner --peer-urls=http://10.10.10.2:2380' },
      { at: '4s', etcdctl: 'member remove $m2' },
    ],
    duration: '5s',
  })

  expect(rows.join('\n')).toContain('removes m2')
})
