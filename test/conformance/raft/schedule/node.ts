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
  type Line,
  type RecordedReady,
  toComparableReady,
  toConfChange,
  toConfState,
  toEntry,
  toHardState,
  toRecordedConfState,
  toRecordedReady,
  toSnapshot,
} from './recording.ts'

/** Describes a mismatch, or returns undefined if the values are equal. */
function compare(label: string, expected: unknown, actual: unknown): string | undefined {
  if (isDeepStrictEqual(expected, actual)) return undefined
  return `${label}: expected ${JSON.stringify(expected)}, but got ${JSON.stringify(actual)}`
}

/**
 * One node of a schedule. Its storage is written from the recording rather than from its own
 * output, so a node that diverged is back in sync after its next restart.
 */
export class RecordedNode {
  private readonly config: RaftConfig
  private storage = new MemoryStorage()
  /** Undefined after a panic or a difference, until the node restarts. */
  private raft: Raft | undefined
  /**
   * The Ready that awaits `advance`. `isApplied` is true if its conf changes were already applied.
   */
  private open: { readonly given: Ready; readonly isApplied: boolean } | undefined
  /** The recorded Ready values of the current line that have not been compared yet. */
  private expected: RecordedReady[] = []
  private timeouts: number[] = []
  private extraDraws = 0

  constructor(config: RaftConfig) {
    this.config = config
  }

  /** Replays one line and returns the first difference. */
  play(line: Line, messages: ReadonlyMap<number, Message>): string | undefined {
    this.expected = [...(line.ready ?? [])]
    this.timeouts = [...(line.timeouts ?? [])]
    this.extraDraws = 0
    const isRunning = line.do === 'start' || this.raft !== undefined
    const difference = isRunning ? this.firstDifference(line, messages) : undefined
    if (!isRunning && line.do === 'compact') this.compact(line)
    if (difference !== undefined || line.panic !== undefined) this.raft = undefined
    for (const recorded of this.expected) this.write(recorded)
    return difference
  }

  private firstDifference(line: Line, messages: ReadonlyMap<number, Message>): string | undefined {
    let panic: string | undefined
    try {
      const raft = line.do === 'start' ? this.start(line) : this.raft
      if (raft === undefined) return undefined
      this.raft = raft
      const inputDifference =
        line.do === 'advance' ? this.advance(raft, line) : this.checkInput(raft, line, messages)
      const difference = inputDifference ?? this.processReady(raft)
      if (difference !== undefined) return difference
    } catch (error) {
      if (!(error instanceof AssertionError)) throw error
      panic = error instanceof RaftPanic ? error.reason.kind : error.message
    }
    const draws = this.extraDraws - this.timeouts.length
    return compare('panic', line.panic, panic) ?? compare('extra timeouts drawn', 0, draws)
  }

  private start(line: Line & { do: 'start' }): Raft {
    this.open = undefined
    this.storage = line.how === 'restart' ? this.storedUpTo(line) : new MemoryStorage()
    const raft = createRaft(this.config, this.storage, {
      drawElectionTimeout: (electionTicks) => {
        const timeout = this.timeouts.shift()
        if (timeout === undefined) this.extraDraws += 1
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

  /**
   * Rebuilds the storage that a restarted process sees: the latest snapshot and the entries after
   * it.
   */
  private storedUpTo({ lastIndex, hardState }: Extract<Line, { how: 'restart' }>): MemoryStorage {
    const { storage } = this
    const stored = new MemoryStorage()
    const snapshot = storage.snapshot()
    if (snapshot !== undefined && snapshot.index > 0) stored.applySnapshot(snapshot)
    const { firstIndex } = stored
    if (firstIndex <= lastIndex) {
      stored.append(storage.entries(firstIndex, lastIndex + 1, Number.POSITIVE_INFINITY))
    }
    stored.setHardState(toHardState(hardState))
    return stored
  }

  private checkInput(
    raft: Raft,
    line: Line,
    messages: ReadonlyMap<number, Message>,
  ): string | undefined {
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
        if (message === undefined) throw new Error(`message ${line.message} was never sent`)
        return step(raft, message)
      }
      case 'propose':
        return propose(raft, line.data)
      case 'change': {
        const [kind, node] = line.change.split(' ') as [ConfOperation['kind'], string]
        return proposeConfChange(raft, 'conf-change', toConfChange([kind, Number(node)]))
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
    this.storage.createSnapshot(index, toConfState(confState), '')
    this.storage.compact(keepFrom - 1)
  }

  private processReady(raft: Raft): string | undefined {
    while (this.open === undefined && hasReady(raft)) {
      const given = ready(raft)
      const recorded = this.expected.shift()
      if (recorded === undefined)
        return compare('Ready', undefined, toRecordedReady(given, raft.id))
      this.write(recorded)
      const difference = compare(
        'Ready',
        toComparableReady(recorded),
        toRecordedReady(given, raft.id),
      )
      if (difference !== undefined) return difference
      const { open = false, conf } = recorded
      const isApplied = !open || conf !== undefined
      const change = isApplied ? this.applyChanges(raft, given, conf) : undefined
      if (change !== undefined) return change
      if (open) this.open = { given, isApplied }
      else advance(raft)
    }
    return compare('Ready', this.expected[0], undefined)
  }

  private advance(raft: Raft, { conf }: Line): string | undefined {
    const { open } = this
    if (open === undefined) throw new Error('advance without a pending Ready')
    this.open = undefined
    const difference = open.isApplied ? undefined : this.applyChanges(raft, open.given, conf)
    advance(raft)
    return difference
  }

  private applyChanges(raft: Raft, given: Ready, conf: Line['conf'] = []): string | undefined {
    const changes = given.committedEntries.flatMap(({ change }) => change ?? [])
    const applied = changes.map((change) => toRecordedConfState(applyConfChange(raft, change)))
    return compare('conf', conf, applied)
  }

  private write({ hard, snapshot, entries = [] }: RecordedReady): void {
    if (snapshot !== undefined) this.storage.applySnapshot(toSnapshot(snapshot))
    this.storage.append(entries.map(toEntry))
    if (hard !== undefined) this.storage.setHardState(toHardState(hard))
  }
}
