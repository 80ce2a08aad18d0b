import { isDeepStrictEqual } from 'node:util'
import { AssertionError } from '../../../../src/base/assert.ts'
import type { ConfOperation } from '../../../../src/etcd/raft/conf-change.ts'
import type { RaftConfig } from '../../../../src/etcd/raft/config.ts'
import { createRaft } from '../../../../src/etcd/raft/create.ts'
import { MemoryStorage } from '../../../../src/etcd/raft/log/memory-storage.ts'
import type { Message } from '../../../../src/etcd/raft/message.ts'
import {
  applyConfChange,
  bootstrap,
  propose,
  proposeConfChange,
  readIndex,
  reportSnapshot,
  reportUnreachable,
  step,
  tick,
  transferLeader,
} from '../../../../src/etcd/raft/node.ts'
import { RaftPanic } from '../../../../src/etcd/raft/panic.ts'
import type { Raft } from '../../../../src/etcd/raft/raft.ts'
import { advance, hasReady, ready } from '../../../../src/etcd/raft/raw-node.ts'
import type { Ready, StepError } from '../../../../src/etcd/raft/ready.ts'
import {
  changeOf,
  comparable,
  confStateOf,
  entryOf,
  type HandOut,
  hardStateOf,
  type Line,
  showConfState,
  showReady,
  snapshotOf,
} from './recording.ts'

/** What differs, as `what: expected ..., but got ...`; undefined when nothing does. */
function compare(what: string, expected: unknown, got: unknown): string | undefined {
  if (isDeepStrictEqual(expected, got)) return undefined
  return `${what}: expected ${JSON.stringify(expected)}, but got ${JSON.stringify(got)}`
}

/**
 * One node of a schedule. It is given the recorded inputs, and its storage what was recorded, whatever it
 * does itself: so a node that once went another way is sound again after its next start.
 */
export class RecordedNode {
  private readonly config: RaftConfig
  private storage = new MemoryStorage()
  /** Undefined after a panic or a difference, until the next start. */
  private raft: Raft | undefined
  /** Handed out and not advanced; its changes of the configuration may be applied already. */
  private open: { readonly given: Ready; readonly isApplied: boolean } | undefined
  /** Hand-outs of the present line that are still to come. */
  private expected: HandOut[] = []
  private timeouts: number[] = []
  private drawnTooMany = 0

  constructor(config: RaftConfig) {
    this.config = config
  }

  /** Plays a line; gives the first difference. */
  play(line: Line, messages: ReadonlyMap<number, Message>): string | undefined {
    this.expected = [...(line.ready ?? [])]
    this.timeouts = [...(line.timeouts ?? [])]
    this.drawnTooMany = 0
    const isRunning = line.do === 'start' || this.raft !== undefined
    const difference = isRunning ? this.firstDifference(line, messages) : undefined
    if (!isRunning && line.do === 'compact') this.compact(line)
    if (difference !== undefined || line.panic !== undefined) this.raft = undefined
    for (const handOut of this.expected) this.write(handOut)
    return difference
  }

  private firstDifference(line: Line, messages: ReadonlyMap<number, Message>): string | undefined {
    let panic: string | undefined
    try {
      const raft = line.do === 'start' ? this.start(line) : this.raft
      if (raft === undefined) return undefined
      this.raft = raft
      const told =
        line.do === 'advance' ? this.advance(raft, line) : this.give(raft, line, messages)
      const difference = told ?? this.handOuts(raft)
      if (difference !== undefined) return difference
    } catch (error) {
      if (!(error instanceof AssertionError)) throw error
      panic = error instanceof RaftPanic ? error.reason.kind : error.message
    }
    const draws = this.drawnTooMany - this.timeouts.length
    return compare('panic', line.panic, panic) ?? compare('timeouts drawn too many', 0, draws)
  }

  private start(line: Line & { do: 'start' }): Raft {
    this.open = undefined
    this.storage = line.how === 'restart' ? this.storedUpTo(line) : new MemoryStorage()
    const raft = createRaft(this.config, this.storage, {
      drawElectionTimeout: (electionTicks) => {
        const timeout = this.timeouts.shift()
        if (timeout === undefined) this.drawnTooMany += 1
        return timeout ?? electionTicks
      },
      observe: undefined,
    })
    if (line.how === 'found') {
      bootstrap(
        raft,
        line.peers.map((id) => ({ id, context: '' })),
      )
    }
    return raft
  }

  /** What a process finds that starts anew: the latest snapshot, and what comes after it. */
  private storedUpTo({ lastIndex, hardState }: Extract<Line, { how: 'restart' }>): MemoryStorage {
    const { storage } = this
    const stored = new MemoryStorage()
    const snapshot = storage.snapshot()
    if (snapshot !== undefined && snapshot.index > 0) stored.applySnapshot(snapshot)
    const { firstIndex } = stored
    if (firstIndex <= lastIndex) {
      stored.append(storage.entries(firstIndex, lastIndex + 1, Number.POSITIVE_INFINITY))
    }
    stored.setHardState(hardStateOf(hardState))
    return stored
  }

  private give(raft: Raft, line: Line, messages: ReadonlyMap<number, Message>): string | undefined {
    return compare('refused', line.refused, this.input(raft, line, messages))
  }

  private input(
    raft: Raft,
    line: Line,
    messages: ReadonlyMap<number, Message>,
  ): StepError | undefined {
    switch (line.do) {
      case 'tick':
        for (let passed = 0; passed < (line.count ?? 1); passed += 1) tick(raft, 1)
        return undefined
      case 'step': {
        const message = messages.get(line.message)
        if (message === undefined) throw new Error(`nobody has sent message ${line.message}`)
        return step(raft, message)
      }
      case 'propose':
        return propose(raft, line.data)
      case 'change': {
        const [kind, node] = line.change.split(' ') as [ConfOperation['kind'], string]
        return proposeConfChange(raft, 'conf-change', changeOf([kind, Number(node)]))
      }
      case 'read':
        readIndex(raft, line.data)
        return undefined
      case 'transfer':
        transferLeader(raft, line.peer)
        return undefined
      case 'unreachable':
        reportUnreachable(raft, line.peer)
        return undefined
      case 'snapshot-status':
        reportSnapshot(raft, line.peer, line.failed ? 'failed' : 'finished')
        return undefined
      case 'compact':
        this.compact(line)
        return undefined
      default:
        return undefined
    }
  }

  private compact({ index, keepFrom, confState }: Line & { do: 'compact' }): void {
    this.storage.createSnapshot(index, confStateOf(confState), '')
    this.storage.compact(keepFrom - 1)
  }

  private handOuts(raft: Raft): string | undefined {
    while (this.open === undefined && hasReady(raft)) {
      const given = ready(raft)
      const handOut = this.expected.shift()
      if (handOut === undefined) return compare('hand-out', undefined, showReady(given, raft.id))
      this.write(handOut)
      const difference = compare('hand-out', comparable(handOut), showReady(given, raft.id))
      if (difference !== undefined) return difference
      const { open = false, conf } = handOut
      const isApplied = !open || conf !== undefined
      const change = isApplied ? this.applyChanges(raft, given, conf) : undefined
      if (change !== undefined) return change
      if (open) this.open = { given, isApplied }
      else advance(raft)
    }
    return compare('hand-out', this.expected[0], undefined)
  }

  private advance(raft: Raft, { conf }: Line): string | undefined {
    const { open } = this
    if (open === undefined) throw new Error('no hand-out is open')
    this.open = undefined
    const difference = open.isApplied ? undefined : this.applyChanges(raft, open.given, conf)
    advance(raft)
    return difference
  }

  private applyChanges(raft: Raft, given: Ready, conf: Line['conf'] = []): string | undefined {
    const changes = given.committedEntries.flatMap(({ change }) => change ?? [])
    const applied = changes.map((change) => showConfState(applyConfChange(raft, change)))
    return compare('conf', conf, applied)
  }

  private write({ hard, snapshot, entries = [] }: HandOut): void {
    if (snapshot !== undefined) this.storage.applySnapshot(snapshotOf(snapshot))
    this.storage.append(entries.map(entryOf))
    if (hard !== undefined) this.storage.setHardState(hardStateOf(hard))
  }
}
