import { expect, test } from 'vitest'
import { longTest } from '../../../support/long-suite.ts'
import { etcdsim, runCli, TWO_REGIONS, writeTempFile } from '../run-cli.ts'

const regions = writeTempFile('two-regions.yaml', TWO_REGIONS)

test('private addresses are unreachable across regions, and firewall rules apply to dials', async () => {
  const { code, out } = await etcdsim('run', regions)

  expect({ code, out }).toMatchObject({ code: 0, out: expect.stringMatching(/^ok /) })
})

longTest('prints the reachability matrix with the reason for each failure', async () => {
  const { code, out, err } = await etcdsim('inspect', 'reach', regions, '--at', '18s')

  expect({ code, err }).toEqual({ code: 0, err: '' })
  expect(out).toMatchInlineSnapshot(`
    "two-regions at 18s, seed 1
                      curl from  m1       m2       m3
     m1 peer 10.0.0.1:7001       ok       ok       timeout
     m1 client 10.0.0.1:4001     ok       ok       timeout
     m2 peer 203.0.113.2:7001    ok       ok       ok
     m2 client 203.0.113.2:4001  refused  ok       refused

     refused  203.0.113.2 port 4001 from m1, m3: blocked by a firewall rule
     timeout  10.0.0.1 port 7001, 4001 from m3: no route to a private address in
              another region
    8 of 12 requests got a response.
    "
  `)
})

longTest(
  'defaults to the end of the run, honors --port and skips powered-off sources',
  async () => {
    const { out } = await etcdsim('inspect', 'reach', 'stale-token', '--port', '7001')

    expect(out).toMatchInlineSnapshot(`
    "stale-token at 1m23s, seed 1
                   curl from  m1       m2       m3       m4
     m1 port 10.10.10.1:7001  -        -        -        timeout
     m2 port 10.10.10.2:7001  -        -        -        timeout
     m3 port 10.10.10.3:7001  -        -        -        timeout
     m4 port 10.10.10.4:7001  -        -        -        refused

     -        m1 sends no requests: the source machine is off
     -        m2 sends no requests: the source machine is off
     -        m3 sends no requests: the source machine is off
     timeout  10.10.10.1 port 7001 from m4: the machine is off
     timeout  10.10.10.2 port 7001 from m4: the machine is off
     timeout  10.10.10.3 port 7001 from m4: the machine is off
     refused  10.10.10.4 port 7001 from m4: no process listens on this port
    0 of 4 requests got a response.
    "
  `)
  },
)

test('prints only the reasons when the table is too wide', async () => {
  const terminal = { isTerminal: true, columns: 40, env: { LANG: 'C' } }
  const { out } = await runCli(
    ['inspect', 'reach', regions, '--at', '18s', '--color', 'never'],
    terminal,
  )

  expect(out.split('\n').every((line) => line.length <= 40)).toBe(true)
  expect(out).not.toContain('curl from')
})

test('--json lists every pair', async () => {
  const { out } = await etcdsim('inspect', 'reach', regions, '--at', '18s', '--json')
  const { pairs, ...rest } = JSON.parse(out)

  expect(rest).toMatchObject({ scenario: 'two-regions', seed: '1', atUs: 18_000_000 })
  expect(pairs).toHaveLength(12)
  expect(
    pairs.filter(({ reason }: { reason: string | null }) => reason === 'no-route'),
  ).toMatchInlineSnapshot(`
    [
      {
        "from": "m3",
        "host": "10.0.0.1",
        "outcome": "timeout",
        "port": 7001,
        "reason": "no-route",
        "role": "peer",
        "to": "m1",
      },
      {
        "from": "m3",
        "host": "10.0.0.1",
        "outcome": "timeout",
        "port": 4001,
        "reason": "no-route",
        "role": "client",
        "to": "m1",
      },
    ]
  `)
})

longTest('probing does not change the fingerprint', async () => {
  const { Simulation, seconds } = await import('../../../../src/index.ts')
  const { probeReachability } = await import('../../../../src/harness/view/reach.ts')
  const { loadScenario } = await import('../../../../src/node.ts')
  const scenario = loadScenario('scenarios/leader-partition.yaml')
  const probed = Simulation.start(scenario)
  const untouched = Simulation.start(scenario)

  probed.runUntil(seconds(20))
  probeReachability(probed)
  probed.runUntil(seconds(36))
  untouched.runUntil(seconds(36))

  expect(probed.fingerprint).toBe(untouched.fingerprint)
})

test('rejects invalid arguments with a hint', async () => {
  const outcomes = [
    await etcdsim('inspect', 'reach', 'new-cluster', '--at', '1h'),
    await etcdsim('inspect', 'reach', 'new-cluster', '--port', '70010'),
  ]

  expect(outcomes.map(({ code }) => code)).toEqual([2, 2])
  expect(outcomes.map(({ err }) => err).join('')).toMatchInlineSnapshot(`
    "The scenario new-cluster ends at 20s, before 1h. Use an earlier time, such as \`--at 20s\`. [CLI_TIME_OUT_OF_RANGE]
    error: option '--port <PORT>' argument '70010' is invalid. Expected an integer from 1 to 65535, such as 7001. [CLI_BAD_COMMAND]
    Example: \`etcdsim inspect reach leader-partition --at 20s\`. See \`etcdsim inspect reach --help\` for all options.
    "
  `)
})

longTest(
  'mentions the first blocked connection if everything is reachable at the end',
  async () => {
    const { out } = await etcdsim('inspect', 'reach', 'firewall')

    expect(out.split('\n').slice(-3)).toMatchInlineSnapshot(`
    [
      "18 of 18 requests got a response.",
      "Earlier, at 4.975s, m2 could not reach m1. Use --at 4.975s for details.",
      "",
    ]
  `)
    expect((await etcdsim('inspect', 'reach', 'firewall', '--at', '70s')).out).not.toContain(
      'Earlier',
    )
  },
)
