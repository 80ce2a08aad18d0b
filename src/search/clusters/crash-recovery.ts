// Scenarios in which a member loses power at a step of a procedure that writes its data directory, and
// the operator recovers it. Damage can lie hidden, so the cluster then writes past its next snapshot,
// gets another member and restarts. Consecutive seeds go evenly through all steps and recoveries.

import type { Random } from '../../base/random.ts'
import { seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { databaseFile } from '../../etcd/server/files/database.ts'
import { listDiskSteps } from '../../etcd/server/profile.ts'
import { nameMachines } from '../../harness/scenario/resolve/cluster.ts'
import type { ScenarioInput, Step } from '../../harness/scenario/schema.ts'
import { DISK_PROCEDURES, type DiskStep, isFrequentStep } from '../../sim/host/disk-steps.ts'
import { drawLimits } from './cluster.ts'
import type { EvenChoices } from './even-choices.ts'
import { addressOf, BOOT, ELECTION, formatSeconds } from './lifecycle/life.ts'

export const RECOVERIES = ['restart', 'forced-start', 'restore'] as const

/** A scenario under construction. Times and lengths are in seconds. */
class Incident {
  readonly steps: NonNullable<ScenarioInput['steps']> = []
  readonly random: Random
  readonly snapshotCount: number
  members: string[]
  /** The machine that loses power. */
  victim: string
  /** The directory into which the members were restored, if they were. */
  dataDir: string | undefined
  /** The time by which the procedure has reached each of its steps. */
  crashedBy = 0
  now = 0

  constructor(random: Random, size: number) {
    this.random = random
    this.snapshotCount = random.scaled(4, 24)
    this.members = [...nameMachines(size)]
    this.victim = random.pick(this.members)
  }

  get peers(): string[] {
    return this.members.filter((name) => name !== this.victim)
  }

  /** Adds a step, which the crash may keep from succeeding, and then lets time pass. */
  do(step: Step, length = 0): void {
    this.steps.push({ at: formatSeconds(this.now), ...step, 'allow-failure': true })
    this.now += length
  }

  /** @param repeat Default: enough for a snapshot. */
  write(repeat = this.snapshotCount + 1, to = this.random.pick(this.members), length = 2): void {
    const put = { key: `/k${this.steps.length}`, value: 'v', to }
    this.do({ put, repeat, every: this.random.pick(['5ms', '30ms']) }, length)
  }

  /** Boots machines, or reboots them if they are on. */
  start(machine: string[], ...more: string[]): void {
    const flags = this.dataDir ? [`--data-dir=${this.dataDir}`, ...more] : more
    this.do({ crash: machine }, 1)
    this.do({ boot: { machine, flags } }, BOOT + ELECTION)
  }

  losePeers(): void {
    if (this.peers.length > 0) this.do({ crash: this.peers })
    this.members = [this.victim]
  }

  /** Runs `snapshot restore` on every member. */
  restore(source: string, dataDir: string): void {
    const cluster = this.members.map((name) => `${name}=${peerUrlOf(name)}`).join()
    for (const from of this.members) {
      const run = `snapshot restore ${source} --data-dir=${dataDir} --name=${from} --initial-cluster=${cluster} --initial-advertise-peer-urls=${peerUrlOf(from)} --initial-cluster-token=${dataDir}`
      this.do({ etcdutl: { from, run } }, 0.2)
    }
    this.dataDir = dataDir
  }
}

const peerUrlOf = (machine: string): string => `http://${addressOf(machine)}:2380`

/** Makes the victim run through a procedure. It calls `armCrash` when the procedure is about to begin. */
type Procedure = (incident: Incident, armCrash: () => void) => void

function serve(incident: Incident): void {
  incident.now += ELECTION
  incident.write(incident.random.between(2, 2 * incident.snapshotCount))
}

const PROCEDURES: Readonly<Record<keyof typeof DISK_PROCEDURES, Procedure>> = {
  'First start or join'(incident, armCrash) {
    if (incident.random.chance(50)) return armCrash()
    serve(incident)
    incident.victim = `m${incident.members.length + 1}`
    incident.members.push(incident.victim)
    armCrash()
    incident.do({ join: { machine: incident.victim, timeout: '5s' } })
  },
  Running(incident, armCrash) {
    serve(incident)
    armCrash()
    const [leaving, staying] = incident.peers
    if (leaving && staying && incident.random.chance(50)) {
      incident.do({ 'remove-member': leaving })
      incident.members = [incident.victim, staying]
    }
    incident.write()
  },
  'Own snapshot'(incident, armCrash) {
    serve(incident)
    armCrash()
    incident.write()
  },
  'Received snapshot'(incident, armCrash) {
    serve(incident)
    armCrash()
    incident.do({ partition: [[incident.victim], incident.peers], duration: '10s' })
    incident.write(undefined, incident.victim, 7)
    incident.write(incident.snapshotCount + 10, incident.peers[0], 3)
  },
  'Forced start'(incident, armCrash) {
    serve(incident)
    incident.losePeers()
    armCrash()
    incident.start([incident.victim], '--force-new-cluster')
  },
  Restore(incident, armCrash) {
    serve(incident)
    incident.do({ etcdctl: { run: 'snapshot save backup.db', to: incident.victim } }, 1)
    // With `--version`, etcd exits at once, and leaves the machine to etcdutl.
    incident.start(incident.members, '--version')
    armCrash()
    incident.restore('backup.db', 'restored')
    if (incident.peers.length > 0) incident.start(incident.peers)
  },
  Defragmentation(incident, armCrash) {
    serve(incident)
    armCrash()
    incident.write(undefined, undefined, 0.02)
    incident.do({ etcdctl: { run: 'defrag', to: incident.victim } })
  },
}

/** A slow file lets the other files get ahead of it. Without one, a crash at a frequent step is an ordinary one. */
function crashAt(incident: Incident, step: DiskStep): void {
  const { random, victim: machine } = incident
  const file = random.pick(['wal', 'wal', 'database', 'snapshot'] as const)
  const by = `${random.scaled(100, 1600)}ms`
  if (isFrequentStep(step) || random.chance(50))
    incident.do({ 'slow-disk': { machine, file, by }, duration: '10s' })
  incident.do({
    when: { kind: 'disk.step', machine, step },
    ...(isFrequentStep(step) && { nth: random.scaled(1, 4) }),
    within: formatSeconds(2 * ELECTION),
    crash: { machine, disk: random.pick(['kept', 'unsynced-lost', 'torn'] as const) },
  })
  incident.crashedBy = incident.now + 2 * ELECTION
}

function recover(incident: Incident, recovery: (typeof RECOVERIES)[number]): void {
  const { victim, dataDir = `${victim}.etcd` } = incident
  if (recovery !== 'restart') incident.losePeers()
  // A snapshot can cover damage as well as reveal it, so some members go on without taking one.
  const flags = incident.random.chance(30) ? ['--snapshot-count=10000'] : []
  if (recovery === 'forced-start') incident.start([victim], ...flags, '--force-new-cluster')
  if (recovery === 'restore') {
    incident.start([victim], '--version')
    incident.restore(`${databaseFile(dataDir)} --skip-hash-check`, 'recovered')
  }
  incident.start([victim], ...flags)
  // A forced start gives the member a default URL if its log does not list it.
  const run = `member update $${victim} --peer-urls=${peerUrlOf(victim)}`
  if (recovery === 'forced-start') incident.do({ etcdctl: { run, to: victim } }, 1)
}

export function generateCrashRecovery(random: Random, choices: EvenChoices, version: EtcdVersion) {
  // A member takes the frequent steps during every procedure but a restore.
  const points = (Object.keys(PROCEDURES) as (keyof typeof PROCEDURES)[]).flatMap((name) =>
    listDiskSteps(version)
      .filter((one) => one in DISK_PROCEDURES[name] || (isFrequentStep(one) && name !== 'Restore'))
      .map((step) => ({ name, step })),
  )
  const [{ name, step }, recovery] = [choices.pick(points), choices.pick(RECOVERIES)]
  const needsSnapshot = name === 'Received snapshot'
  const size = needsSnapshot ? 3 : random.between(1, 3)
  const incident = new Incident(random, size)
  PROCEDURES[name](incident, () => crashAt(incident, step))
  incident.now = incident.crashedBy
  recover(incident, recovery)
  // A fault that interrupts a disaster recovery would turn the operator's next step into a misuse.
  const isDisaster = recovery !== 'restart' || name === 'Restore' || name === 'Forced start'
  const faultsFrom = seconds(Math.ceil(isDisaster ? incident.now : 0))
  const machine = `m${size + 2}`
  incident.write(incident.snapshotCount + random.scaled(1, 32), incident.victim)
  incident.do({ join: { machine, learner: random.chance(30) } }, 2 * ELECTION)
  incident.write(2)
  const members = [...incident.members, machine].sort()
  incident.do({ crash: members, duration: '1s' }, BOOT + ELECTION)
  const hasShortLog = needsSnapshot || random.chance(50)
  const { 'message-bytes': messageBytes, ...limits } = drawLimits(random) ?? {}
  // A member with an empty log elects itself if it receives only the entry that adds it. etcd's real
  // limit never separates that entry from those of the other initial members.
  const splitsAppends = messageBytes !== undefined && name !== 'First start or join'
  const input: ScenarioInput = {
    'etcd-version': version,
    cluster: { size, spares: 2, flags: [`--snapshot-count=${incident.snapshotCount}`] },
    limits: {
      ...(splitsAppends && { 'message-bytes': messageBytes }),
      ...limits,
      ...(hasShortLog && { 'catch-up-entries': 1, 'inflight-messages': 2 }),
    },
    'allow-etcd-failure': true,
    steps: [...incident.steps, { at: formatSeconds(incident.now), audit: true }],
    duration: formatSeconds(incident.now + 3 * ELECTION),
    'end-with-workload': true,
  }
  return { input, faultsFrom, members }
}
