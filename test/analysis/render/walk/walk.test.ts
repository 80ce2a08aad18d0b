import fc from 'fast-check'
import { expect, test } from 'vitest'
import { stripAnsi } from '../../../../src/analysis/render/ansi.ts'
import { displayWidth } from '../../../../src/analysis/render/display-width.ts'
import type { Narration } from '../../../../src/analysis/render/narration.ts'
import type { WalkOptions } from '../../../../src/analysis/render/walk/options.ts'
import { renderWalk } from '../../../../src/analysis/render/walk/walk.ts'
import { longTest } from '../../../support/long-suite.ts'
import { anyRun } from '../../../world/trace/arbitrary-event.ts'
import { NARRATION, OPTIONS, TIMELINE } from '../timeline.ts'

const textOf = (options: WalkOptions): string =>
  `\n${renderWalk(TIMELINE, NARRATION, options).join('\n')}\n`

test('renders lanes with narration steps as headings', () => {
  expect(textOf(OPTIONS)).toMatchInlineSnapshot(`
    "
    One token, three machines                           etcd 0.4 · seed 42 · 5 steps
             discovery         m1 .1           m2 .2           m3 .3
     1  All three machines get the same cloud-config.
       0.000s    │               ┊ power on      ┊               ┊
       1.200s    │               ● up            ┊               ┊
     2  m1 is up first. It stores its peer address under the token before it asks
        for anything else.
       1.204s    │◀─── PUT .1 ───│               ┊               ┊
       1.204s    │─ registered ─▶│               ┊               ┊
       1.204s    │◀─ PUT _state ─│               ┊               ┊
       1.205s    │─── created ──▶│               ┊               ┊
     3  m1 creates _state and becomes the leader.
       1.205s    │               · creates _state, so it is the initial leader
       1.206s    │               ● bootstraps cluster            ┊
       1.206s    │               ◆ LEADER term 0 ┊               ┊
       4.000s    │               │               ┊ power on      ┊
       5.200s    │               │               ● up            ┊
       5.210s    │◀─────────── PUT .2 ───────────│               ┊
       5.210s    │───────── registered ─────────▶│               ┊
       5.210s    │◀───────── PUT _state ─────────│               ┊
       5.211s    │──────── _state exists ───────▶│               ┊
       5.211s    │◀────────── GET peers ─────────│               ┊
       5.212s    │──────── peers: .1, .2 ───────▶│               ┊
       5.214s    │               │◀──── join ────│               ┊
       5.215s    │               │─── joined ───▶│               ┊
       5.215s    │               │               ○ FOLLOWER term 0
       8.000s    │               │               │               ┊ power on
       9.200s    │               │               │               ● up
       9.210s    │◀─────────────────── PUT .3 ───────────────────│
       9.210s    │───────────────── registered ─────────────────▶│
       9.210s    │◀───────────────── PUT _state ─────────────────│
       9.211s    │──────────────── _state exists ───────────────▶│
       9.211s    │◀────────────────── GET peers ─────────────────│
       9.212s    │────────────── peers: .1, .2, .3 ─────────────▶│
       9.214s    │               │◀──────────── join ────────────│
       9.215s    │               │─────────── joined ───────────▶│
     6  m3 joins the cluster.
       9.215s    │     joins the cluster through 10.10.10.1:7001 ·
     7  It becomes a follower.
       9.215s    │               │               │               ○ FOLLOWER term 0

     checks       ✗ 1 expectation failed   ✗ one-bootstrap-per-token
                  ✓ 2 expectations held   ✓ no other invariant violated
     discovery    .1 TTL 7d   .2 TTL 7d   .3 TTL 7d   _state created
     fingerprint  0123456789abcdef after 12.000s
     try next     etcdsim walk stale-token
                  etcdsim walk new-cluster --explain --seed 42
    "
  `)
})

test('adds the documented and actual behaviour to each step with --explain', () => {
  const lines = renderWalk(TIMELINE, NARRATION, { ...OPTIONS, explain: true })

  expect(`\n${lines.slice(2, 14).join('\n')}\n`).toMatchInlineSnapshot(`
    "
     1  All three machines get the same cloud-config.
        documented  CoreOS cluster discovery, "Overview": Machines that boot with
                    the same sample config and a fresh token form a cluster.
        actual      True for etcd 0.4. Only their names and addresses differ.
       0.000s    │               ┊ power on      ┊               ┊
       1.200s    │               ● up            ┊               ┊
     2  m1 is up first. It stores its peer address under the token before it asks
        for anything else.
        documented  CoreOS cluster discovery, "New Clusters": The first machine asks
                    the discovery URL about the cluster, then submits its peer
                    address.
        actual      False for etcd 0.4. It registers first, with a TTL of 7 days,
    "
  `)
})

test('prints one line per event on a narrow terminal', () => {
  expect(textOf({ ...OPTIONS, width: 44, ascii: true })).toMatchInlineSnapshot(`
    "
    One token, three machines
    etcd 0.4 - seed 42 - 5 steps
     1  All three machines get the same
        cloud-config.
       0.000s m1 : power on
       1.200s m1 o up
     2  m1 is up first. It stores its peer
        address under the token before it asks
        for anything else.
       1.204s m1 -> discovery PUT 10.10.10.1
       1.204s discovery -> m1 registered
       1.204s m1 -> discovery PUT _state
       1.205s discovery -> m1 _state created
     3  m1 creates _state and becomes the
        leader.
       1.205s m1 - creates _state, so it is the
              initial leader
       1.206s m1 o bootstraps cluster
       1.206s m1 * LEADER term 0
       4.000s m2 : power on
       5.200s m2 o up
       5.210s m2 -> discovery PUT 10.10.10.2
       5.210s discovery -> m2 registered
       5.210s m2 -> discovery PUT _state
       5.211s discovery -> m2 _state exists
       5.211s m2 -> discovery GET peers
       5.212s discovery -> m2 peers: .1, .2
       5.214s m2 -> m1 join
       5.215s m1 -> m2 joined
       5.215s m2 o FOLLOWER term 0
       8.000s m3 : power on
       9.200s m3 o up
       9.210s m3 -> discovery PUT 10.10.10.3
       9.210s discovery -> m3 registered
       9.210s m3 -> discovery PUT _state
       9.211s discovery -> m3 _state exists
       9.211s m3 -> discovery GET peers
       9.212s discovery -> m3 peers: .1, .2, .3
       9.214s m3 -> m1 join
       9.215s m1 -> m3 joined
     6  m3 joins the cluster.
       9.215s m3 - joins the cluster through
              10.10.10.1:7001
     7  It becomes a follower.
       9.215s m3 o FOLLOWER term 0

     checks       x 1 expectation failed
                  x one-bootstrap-per-token
                  + 2 expectations held
                  + no other invariant violated
     discovery    .1 TTL 7d   .2 TTL 7d
                  .3 TTL 7d   _state created
     fingerprint  0123456789abcdef after 12.000s
     try next     etcdsim walk stale-token
                  etcdsim walk new-cluster --explain --seed 42
    "
  `)
})

test('shows a violation, an explanation and an unmatched step', () => {
  const narration: Narration = {
    ...NARRATION,
    steps: [{ step: 9, text: 'Nothing.', when: { kind: 'machine.wiped', machine: 'm1' } }],
  }
  const violation = {
    invariant: 'one-bootstrap-per-token',
    message: 'm2 also bootstraps.',
    at: 0,
    seq: 1,
    causes: [1],
  }
  const explanation = ['At 12.000s, there are 2 clusters: m1; m2.']
  const summary = { ...OPTIONS.summary, violations: [violation], explanation }

  const lines = renderWalk(TIMELINE.slice(0, 2), narration, { ...OPTIONS, summary })

  expect(`\n${lines.join('\n')}\n`).toMatchInlineSnapshot(`
    "
    One token, three machines                            etcd 0.4 · seed 42 · 1 step
             discovery         m1 .1           m2 .2           m3 .3
       0.000s    │               ┊ power on      ┊               ┊
       0.000s  ✗ one-bootstrap-per-token is violated: m2 also bootstraps.
       1.200s    │               ● up            ┊               ┊

     narration    ✗ step 9 never happened: no event machine.wiped on "m1"
                  ("Nothing.")
     checks       ✗ 1 expectation failed   ✗ one-bootstrap-per-token
                  ✓ 2 expectations held   ✓ no other invariant violated
     discovery    .1 TTL 7d   .2 TTL 7d   .3 TTL 7d   _state created

    At 12.000s, there are 2 clusters: m1; m2.

     fingerprint  0123456789abcdef after 12.000s
     try next     etcdsim walk stale-token
                  etcdsim walk new-cluster --explain --seed 42
    "
  `)
})

const anyOptions: fc.Arbitrary<WalkOptions> = fc
  .record({
    width: fc.oneof(fc.integer({ min: 20, max: 200 }), fc.constantFrom(59, 60, 100)),
    ascii: fc.boolean(),
    explain: fc.boolean(),
    discovery: fc.boolean(),
    count: fc.nat({ max: 8 }),
  })
  .map(({ count, ...chosen }) => ({
    ...OPTIONS,
    ...chosen,
    machines: Array.from({ length: count }, (_, position) => ({
      name: `m${position + 1}`,
      ip: `10.10.10.${position + 1}`,
    })),
  }))

longTest('never exceeds the line width, except with a command', () => {
  fc.assert(
    fc.property(anyRun, anyOptions, (events, options) => {
      const widths = renderWalk(events, NARRATION, options)
        .filter((line) => !options.summary?.next.some((command) => line.endsWith(command)))
        .map((line) => displayWidth(line))

      expect(Math.max(...widths)).toBeLessThanOrEqual(options.width)
    }),
  )
})

longTest('prints only printable ASCII with --ascii', () => {
  fc.assert(
    fc.property(anyRun, anyOptions, (events, options) => {
      const text = renderWalk(events, NARRATION, { ...options, ascii: true }).join('')

      expect(/^[ -~]*$/.test(text)).toBe(true)
    }),
  )
})

longTest('renders the same text with and without colour', () => {
  fc.assert(
    fc.property(anyRun, anyOptions, (events, options) => {
      const colored = renderWalk(events, NARRATION, { ...options, color: true })

      expect(colored.map(stripAnsi)).toEqual(renderWalk(events, NARRATION, options))
    }),
  )
})

test('omits the last octet from the headers of lanes that share it', () => {
  const machines = [
    { name: 'm1', ip: '10.10.10.1' },
    { name: 'm2', ip: '10.10.10.2' },
    { name: 'app', ip: '10.10.20.1' },
  ]

  expect(textOf({ ...OPTIONS, machines })).toMatch(/ m1 +m2 \.2 +app$/m)
})
