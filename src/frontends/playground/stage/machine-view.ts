import { computed, signal } from '@preact/signals'
import type { Frame } from '../../../analysis/render/playback/frames.ts'
import type { Participant } from '../../../analysis/render/playback/scene.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { currentFrame, cursor, playback } from '../state.ts'
import type { ContactIntervals } from './contact-intervals.ts'

/** The machine from whose point of view the stage is drawn, or null for the global view. */
export const viewpoint = signal<{
  readonly name: string
  readonly contacts: ContactIntervals
} | null>(null)

/**
 * A peer is shown as unreachable after this long without a packet. Matches `contact-intervals.ts`.
 */
const CONTACT_TIMEOUT_US = 1_000_000

/**
 * The frame to draw: the current frame, limited to what the viewpoint machine knows if one is set.
 */
export const visibleFrame = computed((): Frame => {
  const viewpointMachine = viewpoint.value
  if (viewpointMachine === null) return currentFrame.value
  const { name, contacts } = viewpointMachine
  const { actors, t } = currentFrame.value
  const before = playback.value.frames.slice(0, cursor.value + 1)
  const intervals = contacts[name] ?? []
  const observedState = (other: string, actor: Participant): Participant => {
    if (other === name) return actor
    const last = intervals.findLast(({ peer, from }) => peer === other && from <= t)
    // The machine only knows the state that the peer had at their last contact.
    const known = last && before.findLast((frame) => frame.t <= last.to)?.actors[other]
    if (last !== undefined && t - last.to <= CONTACT_TIMEOUT_US) return known ?? actor
    return { state: 'off', status: last === undefined ? 'no contact' : 'silent', term: null }
  }
  return {
    ...currentFrame.value,
    actors: Object.fromEntries(
      Object.entries(actors).map(([other, actor]) => [other, observedState(other, actor)]),
    ),
    // Keep showing this machine's latest message, and ignore traffic between other machines.
    message:
      before.findLast(({ message }) => message?.from === name || message?.to === name)?.message ??
      null,
    registry: registryKnownTo(name, before),
    // A machine cannot observe a partition, only missing responses.
    isolatedGroups: [],
    partitions: [],
  }
})

/** Returns the discovery registry as of the machine's last response from the discovery service. */
function registryKnownTo(name: string, before: readonly Frame[]): Frame['registry'] {
  const read = before.findLast(
    ({ message }) => message?.to === name && isDiscoveryHost(message.from) && !message.isLost,
  )
  return read?.registry ?? {}
}
