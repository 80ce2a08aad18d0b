// Reduces a playback to what one machine can know. The result has its own frames and steps, because
// the number and the times of the original ones would reveal events on other machines.

import { PLAIN_CAPTION } from '../../../analysis/render/playback/captions.ts'
import { buildLane, type Frame } from '../../../analysis/render/playback/frames.ts'
import type {
  PlaybackMachine,
  PlaybackMessage,
} from '../../../analysis/render/playback/messages.ts'
import type { Playback } from '../../../analysis/render/playback/playback.ts'
import type { Participant } from '../../../analysis/render/playback/scene.ts'
import type { PlaybackStep } from '../../../analysis/render/playback/steps.ts'
import { isSameJson } from '../../../base/json.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { ContactIntervals } from './contact-intervals.ts'

interface Observer {
  readonly name: string
  readonly machines: readonly PlaybackMachine[]
  readonly contacts: ContactIntervals
}

/** A peer is shown as silent after this long without a packet. Matches `contact-intervals.ts`. */
const CONTACT_TIMEOUT_US = 1_000_000
const NO_CONTACT: Participant = { state: 'off', phase: 'unheard', status: 'no contact', term: null }
const SILENT: Participant = { ...NO_CONTACT, status: 'silent' }
/** Later changes of the machine's state all belong to the last step. */
const MAX_STEPS = 20

/** Returns the playback of a run as one machine observes it. */
export function observePlayback(playback: Playback, observer: Observer): Playback {
  const { name, machines } = observer
  const frames = observeFrames(playback, observer)
  const texts = frames.map((frame) => describeOwnState(name, frame))
  const starts = texts.flatMap((text, at) => (text === texts[at - 1] ? [] : at))
  const stops = starts.slice(0, MAX_STEPS).map((first, position, shown) => {
    const text =
      position === MAX_STEPS - 1 ? `The rest of the run, as ${name} sees it.` : texts[first]
    return createPlainStep(position, text ?? '', first, (shown[position + 1] ?? frames.length) - 1)
  })
  // The lane of a peer is empty while the machine does not hear from it.
  const lanes = machines.map(({ name: other }) => [
    other,
    buildLane(other, frames).filter(({ state }) => other === name || state !== 'off'),
  ])
  return {
    ...playback,
    frames,
    stops,
    lanes: Object.fromEntries(lanes),
    boots: {},
    // A machine cannot know whether other terms exist, so its view always shows terms.
    hasTerms: true,
    journal: playback.journal.filter(({ machine }) => machine === name),
    violations: [],
    bugs: [],
    raft: null,
  }
}

/** Creates a step of the cluster view that has only a text. */
export function createPlainStep(
  position: number,
  text: string,
  first: number,
  last: number,
): PlaybackStep {
  return { ...PLAIN_CAPTION, step: position + 1, endSeq: null, text, first, last, view: 'cluster' }
}

/**
 * Returns one frame for each change that the machine observes. Another machine appears once the two
 * have exchanged a message, or once its address or ID is in the machine's journal or in a registry
 * that it has read. Partitions never appear: a machine observes only missing responses.
 */
export function observeFrames(
  { frames, journal, memberMachines }: Pick<Playback, 'frames' | 'journal' | 'memberMachines'>,
  { name, machines, contacts }: Observer,
): readonly Frame[] {
  const intervals = new Map(
    machines.map(({ name: other }) => [
      other,
      contacts[name]?.filter(({ peer }) => peer === other),
    ]),
  )
  const unread = journal.filter(({ machine }) => machine === name).reverse()
  const ownIp = machines.find((machine) => machine.name === name)?.ip
  const isObserved = ({ from, to, isLost }: PlaybackMessage, t: number): boolean => {
    if (from === name || to !== name || isLost) return from === name
    // The trace has a peer's request even if it never arrives.
    const arrives = intervals
      .get(from)
      ?.some((one) => one.from - CONTACT_TIMEOUT_US <= t && t <= one.to)
    return arrives === true || !machines.some((machine) => machine.name === from)
  }
  const observed: Frame[] = []
  let messageSeq = 0
  for (const frame of frames.filter(({ source }) => source === 'trace')) {
    const { t, seq } = frame
    const last = observed.at(-1)
    const { message } = frame
    const isNew = message !== null && message.seq > messageSeq && isObserved(message, t)
    messageSeq = Math.max(messageSeq, message?.seq ?? 0)
    let registry = last?.registry ?? {}
    if (isNew && isDiscoveryHost(message.from)) {
      // The response to a write reveals only the key that was written.
      const [request = ''] = message.request ?? []
      const listed = Object.entries(frame.registry).filter(([, { isExpired }]) => !isExpired)
      const written = listed.filter(
        ([key, { value }]) => request.includes(key) || value.includes(`/${ownIp}:`),
      )
      registry = request.startsWith('PUT')
        ? { ...registry, ...Object.fromEntries(written) }
        : Object.fromEntries(listed)
    }
    const lines = unread.splice(unread.findLastIndex((line) => line.seq > seq) + 1)
    const read = [
      ...lines.map(({ text }) => text),
      ...Object.values(registry).map(({ value }) => value),
    ].join(' ')
    const named = (read.match(/\w+/g) ?? []).map((word) => memberMachines[word])
    const actors = machines.flatMap(({ name: other, ip }) => {
      const contact = intervals.get(other)?.findLast(({ from }) => from <= t)
      const known = last?.actors[other]
      if (other === name || (contact !== undefined && t <= contact.to))
        return [[other, frame.actors[other]]]
      if (contact !== undefined)
        return [[other, t - contact.to > CONTACT_TIMEOUT_US ? SILENT : (known ?? SILENT)]]
      const isNamed =
        read.includes(`/${ip}:`) ||
        named.includes(other) ||
        (isNew && [message.from, message.to].includes(other))
      return known !== undefined || isNamed ? [[other, NO_CONTACT]] : []
    })
    const next = {
      ...frame,
      actors: Object.fromEntries(actors),
      registry,
      focus: name,
      service: 'up' as const,
      partitions: [],
      isolatedGroups: [],
    }
    // Captions split an instant into several frames, which must not show here.
    if (!isNew && t === last?.t && last.seq > 0)
      observed[observed.length - 1] = { ...next, message: last.message }
    else if (isNew || !isSameJson(next.actors, last?.actors) || lines.some((line) => line.t === t))
      observed.push({ ...next, message: isNew ? message : null })
  }
  return observed
}

function describeOwnState(name: string, { actors }: Frame): string {
  const { state, phase, status } = actors[name] ?? NO_CONTACT
  if (state === 'off')
    return phase === 'powered-off' || phase === 'booting' || phase === 'paused'
      ? `${name} is ${status}.`
      : `${name} is not running etcd.`
  const role = {
    running: 'running, but is not a cluster member',
    leader: 'a leader',
    candidate: 'a candidate',
    follower: `a ${status}`,
  }[state]
  const silent = formatNameList(
    Object.keys(actors).filter((other) => actors[other]?.state === 'off'),
  )
  return `${name} is ${role}.${silent && ` It hears nothing from ${silent}.`}`
}
