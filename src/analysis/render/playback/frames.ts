import { partitionPoint } from '../../../base/sorted.ts'
import type { SimTime } from '../../../base/time.ts'
import type { SceneHistory } from '../../../world/scene-observer.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { FaultTimeline } from '../fault-timeline.ts'
import type { PlaybackMachine } from './messages.ts'
import { findIsolatedGroups } from './partitions.ts'
import { isPoweredOff, type Participant, type Scene, SceneBuilder } from './scene.ts'

/** One playback frame: all changes that happen at the same instant or during one message. */
export interface Frame extends Scene {
  /** Sequence number of the last event in this frame. */
  readonly seq: number
  /**
   * The reason for the frame: a trace event (`trace`), an assertion or a failure (`check`), Raft
   * activity that the trace does not record (`raft`), the messages of an idle cluster (`heartbeat`)
   * or an election timer (`timer`). The last three occur only if a `RaftObserver` was attached. Only
   * a `trace` frame has an event of its own, so several frames can share a `seq`.
   */
  readonly source: 'trace' | 'check' | 'raft' | 'heartbeat' | 'timer'
  /** The machine whose journal is shown. */
  readonly focus: string
  /** Groups of machines that are partitioned from the main side. */
  readonly isolatedGroups: readonly (readonly string[])[]
}

/**
 * Builds the frames of a run. The first frame shows the state before any event.
 *
 * @param boundaries - Sequence numbers of events that start a new frame even if nothing visible
 *   changes.
 * @param checkTimes - Times that get a frame, which shows the state after all events of that time.
 */
export function buildFrames(
  events: readonly TraceRecord[],
  machines: readonly PlaybackMachine[],
  history: SceneHistory,
  boundaries: ReadonlySet<number>,
  checkTimes: readonly SimTime[] = [],
): readonly Frame[] {
  const builder = new SceneBuilder(machines, history, new FaultTimeline(events))
  const names = new Set(machines.map(({ name }) => name))
  let scene = SceneBuilder.first(machines)
  let acting = machines[0]?.name ?? ''
  let last = createFrame(scene, 0, acting, [])
  const frames = [last]
  const pendingChecks = checkTimes.toSorted((a, b) => a - b)
  let previousSeq = 0
  /** The frame of the latest check. Merging a later event into it would change its time. */
  let checked: Frame | undefined
  /** The time of the latest boundary, which its frame must keep too. */
  let boundaryAt = -1
  const addChecksBefore = (end: SimTime): void => {
    for (let t = pendingChecks[0]; t !== undefined && t < end; t = pendingChecks[0]) {
      pendingChecks.shift()
      if (last.t < t) {
        last = { ...last, t, seq: previousSeq, source: 'check', message: null }
        frames.push(last)
      }
      checked = last
    }
  }
  for (const recorded of events) {
    const { seq, t, machine } = recorded
    addChecksBefore(t)
    previousSeq = seq
    if (machine !== null && names.has(machine)) acting = machine
    const before = scene
    scene = builder.next(before, recorded)
    const isNew = boundaries.has(seq)
    if (scene === before && !isNew) {
      if (last.t === t && last.seq > 0) last = replaceLast(frames, { ...last, seq })
      continue
    }
    // Also recompute when a machine changes: one that bridged two sides may have been powered off.
    const isSameTopology = scene.partitions === before.partitions && scene.actors === before.actors
    const isolatedGroups = isSameTopology
      ? last.isolatedGroups
      : findIsolatedGroups(scene.partitions, scene.actors)
    const next = createFrame({ ...scene, t }, seq, acting, isolatedGroups)
    const isHeld = last === checked || (last.t === boundaryAt && t > boundaryAt)
    const isSame = last.seq > 0 && !isNew && !isHeld && canMergeFrames(last, next)
    if (isNew) boundaryAt = t
    last = next
    if (isSame) replaceLast(frames, next)
    else frames.push(next)
  }
  addChecksBefore(Number.POSITIVE_INFINITY)
  return frames
}

function replaceLast(frames: Frame[], frame: Frame): Frame {
  frames[frames.length - 1] = frame
  return frame
}

function createFrame(
  { t, actors, message, registry, service, partitions }: Scene,
  seq: number,
  acting: string,
  isolatedGroups: Frame['isolatedGroups'],
): Frame {
  const requester = message === null ? acting : message.request === null ? message.from : message.to
  return {
    t,
    seq,
    source: 'trace',
    actors,
    message,
    registry,
    service,
    partitions,
    isolatedGroups,
    focus: requester in actors ? requester : acting,
  }
}

function canMergeFrames(last: Frame, next: Frame): boolean {
  if (last.partitions !== next.partitions || last.service !== next.service) return false
  const isSameMessage =
    last.message === next.message ||
    (last.t === next.t &&
      last.message?.from === next.message?.from &&
      last.message?.to === next.message?.to)
  return isSameMessage && (last.t === next.t || last.actors === next.actors)
}

/** Returns the index of the first frame that shows the event with sequence number `seq`. */
export function frameIndexOf(frames: readonly Frame[], seq: number): number {
  return Math.max(
    0,
    Math.min(
      partitionPoint(frames, (frame) => frame.seq < seq),
      frames.length - 1,
    ),
  )
}

/** A point in a run. `seq` is the sequence number of its event, or null if it has only a time. */
export interface RunPoint {
  readonly at: SimTime
  readonly seq: number | null
}

/** Returns the index of the last frame at or before time `t`. */
export const frameIndexAt = (frames: readonly Frame[], t: SimTime): number =>
  frames.findLastIndex((frame) => frame.t <= t)

/** Returns the index of the frame that shows a point. */
export const frameIndexOfPoint = (frames: readonly Frame[], { at, seq }: RunPoint): number =>
  seq === null ? frameIndexAt(frames, at) : frameIndexOf(frames, seq)

/** A range of frames in which a machine's state does not change. */
export interface LaneSegment extends Participant {
  /** Frame indexes; `to` is exclusive. */
  readonly from: number
  readonly to: number
}

/** Builds a machine's timeline lane. */
export function buildLane(name: string, frames: readonly Frame[]): readonly LaneSegment[] {
  const segments: LaneSegment[] = []
  for (const [at, { actors }] of frames.entries()) {
    const actor = actors[name]
    const open = segments.at(-1)
    if (actor === undefined) continue
    const continues =
      open !== undefined &&
      open.state === actor.state &&
      (open.term === actor.term || actor.state !== 'leader') &&
      isPoweredOff(open) === isPoweredOff(actor)
    if (continues) segments[segments.length - 1] = { ...open, to: at + 1 }
    else segments.push({ ...actor, from: at, to: at + 1 })
  }
  return segments
}
