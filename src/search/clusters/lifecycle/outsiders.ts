// Commands in which a machine starts etcd 3.x without becoming a member: it is surplus, a proxy, or
// has a wrong configuration or token.
//
// Source: Flatcar, "Cluster discovery"; etcd v3.5, "Clustering guide" and "Discovery service protocol".

import { nameMachines } from '../../../harness/scenario/resolve/cluster.ts'
import { BOOT, type Command, ELECTION, formatSeconds, type Life, NO_MACHINE } from './life.ts'
import { formatAdd, reconnect, runEtcdctl } from './operator.ts'
import { SPARE_TOKEN } from './setup.ts'

const UNKNOWN_AUTH_TOKEN = '--auth-token=unknown'

const bootWith = (life: Life, machine: string, flags: readonly string[], length = BOOT + 1): void =>
  life.do({ boot: { machine, etcd: { flags: life.flagsOf(machine, ...flags) } } }, length)

const erase = (life: Life, machine: string | string[]): void =>
  life.do({ crash: { machine, disk: 'wiped' } }, 0.1)

/** Starts etcd on an empty disk, where it must exit with an error. */
function failToStart(life: Life, machine: string, flags: readonly string[], error: string): void {
  const start = life.now
  bootWith(life, machine, flags)
  life.expectExit(start, machine, error)
  erase(life, machine)
}

/** A full token admits no other machine, even if all the members are down. */
const bootSurplus: Command = {
  applies: ({ setup }) => setup.hasToken,
  write(life) {
    const { random, setup, running } = life
    const isStale = random.chance(40)
    if (isStale) life.do({ crash: running })
    const flags = [...setup.tokenFlags(), ...(setup.hasProxy ? ['--discovery-fallback=exit'] : [])]
    failToStart(life, life.newMachine(), flags, 'cluster is full')
    life.expect({ registry: [...nameMachines(setup.size)] })
    if (!isStale) return
    for (const machine of running) life.powerOn(machine, { boot: machine })
    life.wait(BOOT + 2 * ELECTION)
  },
}

/** Starts the proxy of `Setup.proxyMode`, which finds the cluster through the token or through one member. */
export function startProxy(life: Life): void {
  const { random, setup, members, now: start } = life
  const [machine, contact] = [life.newMachine(), life.anyServer()]
  const usesToken = setup.proxyMode === 'off' || (setup.hasToken && random.chance(65))
  const cluster = usesToken
    ? setup.tokenFlags()
    : [`--initial-cluster=${contact}=${life.peerUrl(contact)}`]
  bootWith(life, machine, [...cluster, `--proxy=${setup.proxyMode}`])
  life.expectSince(start, { event: { kind: 'proxy.started', machine } })
  life.proxy = { machine, contacts: members }
}

/** etcd refuses settings that contradict each other or the running cluster. */
const misconfigure: Command = {
  applies: ({ isWhole }) => isWhole,
  write(life) {
    const machine = life.newMachine()
    const [own, other] = [life.peerUrl(machine), life.peerUrl(NO_MACHINE)]
    const list = (...entries: string[]) => `--initial-cluster=${entries.join()}`
    const [self, existing] = [`${machine}=${own}`, '--initial-cluster-state=existing']
    const member = life.anyServer()
    const closed = life.peerUrl(member).replace(/\d+$/, '1')
    const misconfigurations = [
      ["couldn't find local name", list(`other=${own}`)],
      ["couldn't find local name", list(`other=${own}`), existing],
      ['has duplicate url', list(self, `other=${own}`)],
      ['has duplicate url', list(self, `other=${own}`), existing],
      ['but missing from --initial-advertise-peer-urls', list(`${machine}=${other}`)],
      [
        'but missing from --initial-cluster',
        list(self),
        `--initial-advertise-peer-urls=${own},${other}`,
      ],
      ['error setting up initial cluster', list(`${machine}=no-url`)],
      ['error querying DNS SRV records', '--discovery-srv=unknown.test'],
      ['cannot fetch cluster info', list(self), existing],
      ['cannot fetch cluster info', list(self, `other=${closed}`), existing],
      // The first peer does not answer, so the member list must come from the second.
      [
        'error validating peerURLs',
        list(self, `other=${closed}`, `${member}=${life.peerUrl(member)}`),
        existing,
      ],
      ['member count is unequal', list(self, life.initialCluster), existing],
      ['cannot assign requested address', list(self), `--listen-peer-urls=${other}`],
      [
        'address already in use',
        list(self),
        `--listen-client-urls=${life.listenPeerUrl(machine).replace('https', 'http')}`,
      ],
      ['error parsing CompactionRetention', list(self), '--auto-compaction-retention=soon'],
      ['invalid auth options', list(self), UNKNOWN_AUTH_TOKEN],
      ...(life.setup.hasProxy
        ? [['error setting up initial cluster', list('other=no-url'), '--proxy=on']]
        : []),
      ...(life.setup.method === 'dns'
        ? [['cannot find local etcd member', '--discovery-srv=example.com']]
        : []),
      ...(life.members.length > 1
        ? [
            [
              'no match found for existing member',
              list(life.initialCluster.replace(`${member}=${life.peerUrl(member)}`, self)),
              existing,
            ],
          ]
        : []),
    ]
    for (const [error = '', ...flags] of life.random.shuffle(misconfigurations).slice(0, 12)) {
      failToStart(life, machine, flags, error)
      if (flags.includes(UNKNOWN_AUTH_TOKEN)) life.skipped.add('--auth-token')
    }
  },
}

/** A token needs a valid size. With v2 discovery, its registrations need distinct IDs and names. */
const misuseToken: Command = {
  applies: ({ setup }) => setup.hasToken,
  write(life) {
    const { method, service, size, tokenFlags, serviceUrl, registryUrl, detectsDuplicates } =
      life.setup
    const isV3 = method === 'discovery-v3'
    const machine = life.newMachine()
    const unknown = 'a'.repeat(32)
    failToStart(life, machine, tokenFlags(unknown), isV3 ? 'size key not found' : 'discovery')
    if (life.setup.hasProxy && service !== 'public-2019')
      failToStart(life, machine, [...tokenFlags(unknown), '--proxy=on'], 'Key not found')
    if (isV3 || service === 'registry') {
      const key = `${unknown}/_config/size`
      life.do(
        isV3
          ? { etcdctl: `--endpoints=${serviceUrl} put /_etcd/registry/${key} many` }
          : { curl: { url: `${registryUrl}/${key}?value=many`, method: 'PUT' } },
        1,
      )
      failToStart(life, machine, tokenFlags(unknown), 'size key is bad')
    }
    if (isV3) return
    failToStart(
      life,
      machine,
      [`--discovery=${life.clientUrl(life.anyServer())}/no-service`],
      'bad discovery endpoint',
    )
    // Unlike a refused connection, a request that times out is not retried.
    const outageAt = life.now
    life.do({ discovery: 'hanging', duration: formatSeconds(ELECTION) })
    bootWith(life, machine, tokenFlags(SPARE_TOKEN), ELECTION - 1)
    life.expectExit(outageAt + 5, machine, 'deadline exceeded')
    erase(life, machine)
    life.wait(1)
    if (size === 1) return
    const flags = [...tokenFlags(SPARE_TOKEN), '--name=twin']
    bootWith(life, machine, flags)
    erase(life, machine)
    if (detectsDuplicates) failToStart(life, machine, flags, 'registered with discovery service')
    const twins = Array.from({ length: size - 1 }, () => life.newMachine())
    const start = life.now
    for (const twin of twins) bootWith(life, twin, flags)
    for (const twin of twins) life.expectExit(start, twin, 'duplicate')
    erase(life, twins)
  },
}

/** A member that has been added still cannot join with an older etcd, or with a lower limit of learners. */
const joinWithWrongSettings: Command = {
  applies: ({ setup, isWhole }) => setup.previousVersion !== undefined && isWhole,
  write(life) {
    const { previousVersion, maxLearners } = life.setup
    const machine = life.newMachine()
    const learners = maxLearners > 1 ? [machine, life.newMachine()] : [machine]
    reconnect(life)
    for (const learner of learners) runEtcdctl(life, formatAdd(life, learner, true))
    const added = learners.map((name) => `${name}=${life.peerUrl(name)}`)
    const flags = [
      `--initial-cluster=${life.initialCluster},${added}`,
      '--initial-cluster-state=existing',
    ]
    const start = life.now
    if (maxLearners === 1) life.do({ upgrade: { machine, to: `${previousVersion}` } })
    bootWith(life, machine, maxLearners > 1 ? [...flags, '--max-learners=1'] : flags, 2 * ELECTION)
    life.expectExit(
      start,
      machine,
      maxLearners > 1 ? 'too many learner' : 'incompatible with current running cluster',
    )
    erase(life, machine)
    for (const learner of learners) runEtcdctl(life, `member remove $${learner}`)
  },
}

export const OUTSIDERS = [joinWithWrongSettings, bootSurplus, misconfigure, misuseToken]
