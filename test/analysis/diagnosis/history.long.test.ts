// Runs whose diagnosis once told of events that had not happened.
import { expect, test } from 'vitest'
import { loadScenario } from '../../../src/frontends/files/load-scenario.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

const run = (name: string) => runScenario(loadScenario(`test/fixtures/diagnosis/${name}.yaml`))
const explain = (input: ScenarioInput) => runScenario(scenario(input)).explain()
const matching = (pattern: RegExp) => expect.stringMatching(pattern)

test('a partial restore names the original cluster, and says which side has the newest write', () => {
  expect(run('partial-restore').explain()).toMatchObject([
    {
      cause: matching(
        /^The restore .* at 13 s made a new cluster, which runs on m1 and m2\. m3 to m5 run the original/,
      ),
      fix: {
        kind: 'advice',
        text: matching(
          /m3 to m5 would discard the write of "a" at 10 s\. .*m1 and m2 would discard no write/,
        ),
      },
    },
  ])
})

test('a wiped machine that computes a removed ID again is not said to have its old data', () => {
  expect(run('removed-and-wiped').explain()).toMatchObject([
    {
      cause: matching(/^m3 lost its disk at 13 s, .* --initial-cluster-state=new\./),
      effects: [matching(/permanently removed/)],
      fix: { text: matching(/--initial-cluster-state=existing/) },
    },
  ])
})

test('a lease within its TTL has no diagnosis', () => {
  expect(run('lease-within-ttl').explain()).toEqual([])
})

test('a quorum that needs a removed member is the first problem', () => {
  expect(run('removal-forgotten').explain()[0]).toMatchObject({
    name: 'quorum-lost',
    cause: matching(/removed at 11 s, but .* still need its vote/),
  })
})

test('a learner that --force-new-cluster leaves behind is named as a known bug', () => {
  expect(run('forced-with-learner').explain()).toMatchObject([
    { cause: matching(/left the learner m4 .*etcd issue 20893/) },
  ])
})

test('a token that is no longer used is marked as resolved, after the present cause', () => {
  const diagnoses = run('stale-token-replaced').explain()

  expect(diagnoses[0]).toMatchObject({ name: 'wrong-data-dir', machine: 'm3', resolvedAt: null })
  expect(diagnoses[0]?.cause).toMatch(/^m3 joined .* at 61\.3 s through .* token 506f/)
  expect(diagnoses.filter(({ name }) => name === 'stale-token')).toMatchObject([
    { resolvedAt: expect.any(Number) },
  ])
})

test('an outage of the discovery service that has ended is not the present obstacle', () => {
  const diagnoses = explain({
    'etcd-version': '0.4',
    cluster: { size: 2, bootstrap: 'discovery', 'boot-at': ['0s', '6s'] },
    steps: [
      { at: '5s', discovery: 'refusing', duration: '5s' },
      { at: '11s', crash: 'm1' },
    ],
    duration: '40s',
  })

  expect(diagnoses.filter(({ resolvedAt }) => resolvedAt === null)).toMatchObject([
    { name: 'stale-token' },
  ])
})

test('a proxy that cannot restart is explained by its directories', () => {
  expect(
    runScenario(loadScenario('scenarios/upstream/proxy-cannot-restart.yaml')).explain(),
  ).toMatchObject([
    { cause: matching(/both a member and a proxy directory.*proxy-cannot-restart/) },
  ])
})

test('a request to a removed member is explained by the removal, also if its machine was off', () => {
  const steps: NonNullable<ScenarioInput['steps']> = [
    { at: '8s', crash: 'm3' },
    { at: '10s', etcdctl: { run: 'member remove $m3', to: 'm1' } },
    { at: '12s', etcdctl: { run: 'put a 1', to: 'm3', timeout: '1s' } },
  ]

  expect(explain({ cluster: 3, steps, duration: '15s' })).toMatchObject([
    {
      cause: matching(/^m3 was removed from the cluster at 10 s, and a removed member serves no/),
      fix: { text: 'Send requests to another member.' },
    },
  ])
})

test('a wrong peer URL is dated by the update that set it', () => {
  const update = 'member update $m3 --peer-urls=http://10.10.10.33:2380'

  expect(
    explain({ cluster: 3, steps: [{ at: '8s', etcdctl: update }], duration: '10s' }),
  ).toMatchObject([
    {
      cause: matching(/was set to http:\/\/10.10.10.33:2380 at 8 s/),
      effects: [matching(/since 8 s$/)],
    },
  ])
})

test('a quorum that a mistake and a crash have cost is not blamed on the mistake alone', () => {
  const steps: NonNullable<ScenarioInput['steps']> = [
    { at: '7s', reboot: { machine: 'm3', flags: ['--data-dir=/other'] } },
    { at: '12s', crash: 'm1' },
  ]

  expect(explain({ cluster: 3, steps, duration: '18s' })).toMatchObject([
    { name: 'wrong-data-dir', cause: matching(/in addition m1 has been down since 12 s/) },
  ])
})

test('a lease that was never granted is not said to have expired', () => {
  expect(
    explain({ cluster: 1, steps: [{ at: '4s', etcdctl: 'put a 1 --lease=1234' }], duration: '5s' }),
  ).toMatchObject([{ cause: matching(/a lease that the cluster did not have/) }])
})

test('a lease that has expired is dated by its expiry', () => {
  const steps: NonNullable<ScenarioInput['steps']> = [
    { at: '3s', etcdctl: 'lease grant 2', as: 'lease' },
    { at: '9s', etcdctl: 'put a 1 --lease=$lease' },
  ]

  expect(explain({ cluster: 1, steps, duration: '10s' })).toMatchObject([
    { cause: matching(/expired at 5(\.\d)? s/) },
  ])
})

test('a stock unit that requires etcd starts it', () => {
  const result = run('started-by-locksmithd')

  expect([result.verdict.kind, result.explain()]).toEqual(['passed', []])
  expect([...result.trace].filter(({ event }) => event.kind === 'config.warning')).toEqual([])
})

test('a Container Linux Config is refused as a format that is not simulated', () => {
  expect(() =>
    scenario({ cluster: { size: 1, 'user-data': 'etcd:\n  name: one\n' }, duration: '5s' }),
  ).toThrow(/Container Linux Config.*transpiled/s)
})

test('a joiner that resumes its old cluster is the one that has to rejoin', () => {
  expect(run('joiner-with-old-cluster').explain()).toMatchObject([
    {
      cause: matching(/^m4 did not join the existing cluster: its data directory/),
      fix: { runbook: 'rejoin-after-split-brain', machine: 'm4' },
      resolvedAt: null,
    },
  ])
})

test.each(['firewall-and-pause', 'firewall-and-partition'])(
  'a firewall does not explain a quorum that another fault has cost: %s',
  (name) => {
    expect(
      run(name)
        .explain()
        .filter(({ resolvedAt }) => resolvedAt === null),
    ).toMatchObject([{ name: 'quorum-lost', cause: matching(/paused|partition/) }])
  },
)

test('a problem that was repaired has past effects and no advice', () => {
  expect(run('quorum-regained').explain().at(-1)).toMatchObject({
    cause: matching(/This was resolved later in the run\.$/),
    effects: ['no write or membership change had been committed since 7 s'],
    fix: null,
  })
})

test('advice says which write the survivor lacks', () => {
  expect(run('survivor-lacks-write').explain()).toMatchObject([
    {
      fix: {
        text: matching(/m1 as the survivor\. That does not recover the write of "a" at 12 s/),
      },
    },
  ])
})

test('a full disk is not said to keep a running etcd from starting', () => {
  expect(run('disk-fills-up').explain()).toMatchObject([
    { cause: 'The disk on m2 was full, so etcd could not write its files.' },
  ])
})

test('an alarm that outlasts its quota is not explained by the present size', () => {
  expect(run('quota-raised').explain()).toMatchObject([
    { cause: matching(/^The database of m\d has reached .* even if there is room again\.$/) },
  ])
})

test('the details of one machine are not attributed to others that share its problem', () => {
  const url = 'https://discovery.etcd.io/bf394045f45fe54b65f6182dc077cbca'
  const diagnoses = explain({
    'etcd-version': '0.4',
    discovery: { url },
    cluster: { size: 3, bootstrap: 'discovery', 'boot-at': ['5s', '6s', '7s'] },
    steps: [{ at: '1s', curl: { url: `${url}/_state?value=started`, method: 'PUT' } }],
    duration: '30s',
  })

  expect(diagnoses).toMatchObject([
    { cause: matching(/no other peer .*\. This problem also affects m2 and m3\.$/) },
  ])
})

test('a cluster without a quorum is told apart from another one that commits', () => {
  const diagnoses = explain({
    cluster: { size: 2, spares: 1 },
    steps: [
      { at: '10s', join: 'm3' },
      { at: '18s', crash: ['m1', 'm2', 'm3'] },
      { at: '21s', wipe: ['m2', 'm3'] },
      {
        at: '22s',
        boot: {
          machine: ['m2', 'm3'],
          flags: [
            '--initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380',
            '--initial-cluster-state=new',
          ],
        },
      },
      { at: '29s', put: { key: '/b', to: 'm2' } },
      { at: '30s', boot: 'm1' },
    ],
    duration: '42s',
  })

  expect(diagnoses[0]?.effects).toEqual([matching(/committed in this cluster since 18 s$/)])
})
