import { assert } from '../../src/base/assert.ts'
import { cpuSeconds } from './measure.ts'
import { type Client, type Counts, RaftCluster, ZERO_COUNTS } from './raft-cluster.ts'
import { Mulberry32 } from './raft-prng.ts'

const WINDOW = 64
const IDLE_TICKS = 864_000
const SWEEP_TICKS = 600
const FAULT_EVERY = 20
const FAULT_SALT = 0x5bd1e995
const MAX_TICKS = 1_000_000

export interface Work extends Counts {
  readonly cpuSeconds: number
}

const NO_WORK: Work = { ...ZERO_COUNTS, cpuSeconds: 0 }

export function addWork(a: Work, b: Work): Work {
  return {
    messages: a.messages + b.messages,
    proposals: a.proposals + b.proposals,
    ticks: a.ticks + b.ticks,
    virtualTicks: a.virtualTicks + b.virtualTicks,
    cpuSeconds: a.cpuSeconds + b.cpuSeconds,
  }
}

/** Returns the work and CPU time of `act` alone. */
function measured(cluster: RaftCluster, act: () => void): Work {
  const before = { ...cluster.counts }
  const start = cpuSeconds()
  act()
  const { messages, proposals, ticks, virtualTicks } = cluster.counts
  return {
    messages: messages - before.messages,
    proposals: proposals - before.proposals,
    ticks: ticks - before.ticks,
    virtualTicks: virtualTicks - before.virtualTicks,
    cpuSeconds: cpuSeconds() - start,
  }
}

class IdleClient implements Client {
  act(): void {}
  onApplied(): void {}
  onLeader(): void {}
}

const IDLE_CLIENT = new IdleClient()

function elect(cluster: RaftCluster): number {
  for (let count = 0; count < MAX_TICKS; count += 1) {
    const leader = cluster.stableLeader()
    if (leader >= 0) return leader
    cluster.tick()
  }
  throw new Error('No leader was elected.')
}

/** Measures the election of a stable leader in a new cluster, for seeds 1 to `seeds`. */
export function elections(nodes: number, seeds: number): Work {
  let work = NO_WORK
  const start = cpuSeconds()
  for (let seed = 1; seed <= seeds; seed += 1) {
    const cluster = new RaftCluster(nodes, seed, IDLE_CLIENT)
    elect(cluster)
    work = addWork(work, { ...cluster.counts, cpuSeconds: 0 })
  }
  return { ...work, cpuSeconds: cpuSeconds() - start }
}

/** Returns a unique 16-byte payload. */
function payload(serial: number): string {
  return String(serial).padStart(16, '0')
}

/** Keeps up to 64 proposals in flight at the leader until `wanted` have been made. */
class Proposer implements Client {
  leader = -1
  private readonly wanted: number
  private proposed = 0
  private baseIndex = 0

  constructor(wanted: number) {
    this.wanted = wanted
  }

  begin(cluster: RaftCluster, leader: number): void {
    this.leader = leader
    this.baseIndex = cluster.applied(leader)
  }

  act(cluster: RaftCluster): void {
    if (this.leader < 0) return
    const applied = cluster.applied(this.leader) - this.baseIndex
    const until = Math.min(this.wanted, applied + WINDOW)
    for (; this.proposed < until; this.proposed += 1) {
      const isAccepted = cluster.propose(this.leader, payload(this.proposed))
      assert(isAccepted, 'a stable leader accepts proposals')
    }
  }

  isDone(cluster: RaftCluster): boolean {
    for (let node = 0; node < cluster.size; node += 1) {
      if (cluster.applied(node) < this.baseIndex + this.wanted) return false
    }
    return true
  }

  onApplied(): void {}
  onLeader(): void {}
}

function proposeAll(cluster: RaftCluster, client: Proposer): void {
  for (let count = 0; !client.isDone(cluster); count += 1) {
    assert(count < MAX_TICKS, 'all proposals are applied in the end')
    cluster.tick()
  }
  for (let node = 1; node < cluster.size; node += 1) {
    assert(cluster.hashOf(node) === cluster.hashOf(0), 'all nodes have applied the same')
  }
}

/** Measures steady-state replication. The initial election is not measured. */
export function steady(nodes: number, proposals: number): Work {
  const client = new Proposer(proposals)
  const cluster = new RaftCluster(nodes, 42, client)
  client.begin(cluster, elect(cluster))
  return measured(cluster, () => proposeAll(cluster, client))
}

/** Measures `part` of an idle day. The initial election is not measured. */
export function idle(nodes: number, part: number): Work {
  const cluster = new RaftCluster(nodes, 7, IDLE_CLIENT)
  const leader = elect(cluster)
  const term = cluster.termOf(leader)
  const work = measured(cluster, () => {
    for (let count = 0; count < IDLE_TICKS * part; count += 1) cluster.tick()
  })
  assert(cluster.stableLeader() === leader, 'an idle cluster keeps its leader')
  assert(cluster.termOf(leader) === term, 'an idle cluster keeps its term')
  return work
}

/**
 * Proposes once per tick, injects partitions and crashes, and checks election and state machine
 * safety.
 */
class FaultClient implements Client {
  private readonly prng: Mulberry32
  private readonly leaders = new Map<number, number>()
  private readonly hashes: number[] = []
  private proposedAt = 0
  private healsAt = 0
  private restartsAt = 0
  private down = -1

  constructor(seed: number) {
    this.prng = new Mulberry32(seed ^ FAULT_SALT)
  }

  act(cluster: RaftCluster): void {
    if (this.proposedAt === cluster.now) return
    this.proposedAt = cluster.now
    const leader = cluster.leader()
    if (leader >= 0) cluster.propose(leader, payload(cluster.now))
  }

  /** Heals expired faults and periodically injects a new one. */
  beforeTick(cluster: RaftCluster, next: number): void {
    if (this.healsAt === next) {
      this.healsAt = 0
      for (let node = 0; node < cluster.size; node += 1) cluster.moveTo(node, 0)
    }
    if (this.restartsAt === next) {
      this.restartsAt = 0
      cluster.restart(this.down)
    }
    if (next % FAULT_EVERY === 0) this.inject(cluster, next)
  }

  private inject(cluster: RaftCluster, next: number): void {
    const durationTicks = 10 + this.prng.below(31)
    const choice = this.prng.below(4)
    if (choice <= 1 && this.healsAt === 0) {
      this.healsAt = next + durationTicks
      for (let node = 0; node < cluster.size; node += 1) cluster.moveTo(node, this.prng.below(2))
    }
    if (choice === 2 && this.restartsAt === 0) {
      this.restartsAt = next + durationTicks
      this.down = this.prng.below(cluster.size)
      cluster.crash(this.down)
    }
  }

  onApplied(index: number, hash: number): void {
    const known = this.hashes[index]
    if (known === undefined) this.hashes[index] = hash
    else assert(known === hash, 'all nodes apply the same entry at an index')
  }

  onLeader(node: number, term: number): void {
    const known = this.leaders.get(term) ?? node
    assert(known === node, 'a term has one leader')
    this.leaders.set(term, node)
  }
}

/** Measures one minute of faults from a cold start, for seeds 1 to `seeds`. */
export function faultSweep(nodes: number, seeds: number): Work {
  let work = NO_WORK
  const start = cpuSeconds()
  for (let seed = 1; seed <= seeds; seed += 1) {
    const client = new FaultClient(seed)
    const cluster = new RaftCluster(nodes, seed, client)
    for (let next = 1; next <= SWEEP_TICKS; next += 1) {
      client.beforeTick(cluster, next)
      cluster.tick()
    }
    work = addWork(work, { ...cluster.counts, cpuSeconds: 0 })
  }
  return { ...work, cpuSeconds: cpuSeconds() - start }
}

/** Measures the election and the replication separately, for `seeds` seeds starting at 11. */
export function scale(
  nodes: number,
  { seeds, proposals }: { readonly seeds: number; readonly proposals: number },
): { readonly elections: Work; readonly proposals: Work } {
  let elected = NO_WORK
  let proposed = NO_WORK
  for (let seed = 11; seed < 11 + seeds; seed += 1) {
    const client = new Proposer(proposals)
    const start = cpuSeconds()
    const cluster = new RaftCluster(nodes, seed, client)
    client.begin(cluster, elect(cluster))
    elected = addWork(elected, { ...cluster.counts, cpuSeconds: cpuSeconds() - start })
    proposed = addWork(
      proposed,
      measured(cluster, () => proposeAll(cluster, client)),
    )
  }
  return { elections: elected, proposals: proposed }
}
