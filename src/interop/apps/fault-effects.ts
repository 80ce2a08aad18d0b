// The effects of steps on applications. Every step runs in the simulation, whatever its source. The
// applications and their connections are outside the simulation, so this file watches the actions
// that the simulation applies, and applies their effects to the applications. Power, clocks and
// links need nothing here: hosts.ts and network.ts read them from the simulation.

import { formatAction, formatHealedFault } from '../../analysis/render/format-action.ts'
import { readCommand } from '../../etcd/etcdctl/command-line.ts'
import { MIN_IDLE_US } from '../../sim/network/connection-faults.ts'
import type { Action, Fault } from '../../world/actions/action.ts'
import { hasProperty } from '../../world/actions/action-properties.ts'
import { APP_PROGRAM } from '../../world/app-call.ts'
import type { Apps } from './runtime/apps.ts'
import type { Runtime } from './runtime/process.ts'

/** Makes the steps of a simulation affect applications, and records them in the timeline. */
export function extendStepsToApps(runtime: Runtime, apps: Apps): void {
  const { scheduler, timeline } = runtime
  /** For each active fault, by its number, the function that undoes its effect, if it has one. */
  const active = new Map<number, (() => void) | undefined>()
  const updateFaults = (): void => {
    const { activeFaults } = scheduler.simulation.world
    for (const [number, undo] of active) {
      if (activeFaults.some((fault) => fault.number === number)) continue
      active.delete(number)
      undo?.()
    }
    for (const { number, action } of activeFaults) {
      if (!active.has(number)) active.set(number, startFault(runtime, apps, action))
    }
  }
  // An action is recorded before it takes effect, so its consequences are read in a later task.
  scheduler.on('action.applied', ({ event: { action } }) => {
    if (isShownInTimeline(action)) timeline.add('fault', '', formatAction(action))
    if (hasProperty(action, 'traffic')) return
    const { effects } = scheduler.lagging.world
    effects.countFor(
      action,
      countTargets(runtime, apps, action),
      explainStoppedApp(runtime, apps, action),
    )
    scheduler.after(0, () => {
      applyInstantly(runtime, apps, action)
      updateFaults()
    })
  })
  scheduler.on('fault.healed', ({ event }) => {
    timeline.add('fault', '', formatHealedFault(event.action))
    scheduler.after(0, updateFaults)
  })
}

function isShownInTimeline(action: Action): boolean {
  if (action.kind === 'etcdctl')
    return ['compaction', 'member remove'].includes(readCommand(action).name ?? '')
  return (
    action.kind !== 'boot' && !hasProperty(action, 'traffic') && !hasProperty(action, 'reactive')
  )
}

/** Returns the number of application processes or connections that an action is about to touch. */
function countTargets(runtime: Runtime, apps: Apps, action: Action): number {
  const { network } = runtime
  switch (action.kind) {
    case 'reset-connections':
      return (
        network.connectionsOf(action.host).length +
        network.halfOpenConnectionsOf(action.host).length
      )
    case 'half-open':
      return network.connectionsOf(action.host).length
    case 'idle-drop':
      return idleConnectionsOf(runtime, action.host).length
    case 'kill':
    case 'pause-program':
      return action.program === APP_PROGRAM ? apps.processesOn(action.machine).length : 0
    case 'clock-skew':
      return apps.processesOn(action.machine).length
    case 'crash':
    case 'stop':
    case 'reboot':
    case 'pause':
      // An application that is waiting for its restart is affected too.
      return isUp(runtime, action.machine)
        ? apps.on(action.machine).filter(({ isStopped }) => !isStopped).length
        : 0
    default:
      return 0
  }
}

const isUp = ({ network, hosts }: Runtime, host: string): boolean =>
  network.isPowered(host) && !hosts.isPaused(host)

/** Returns why a fault finds no application on its host, if `runApp` has stopped the last one there. */
function explainStoppedApp(runtime: Runtime, apps: Apps, action: Action): string | undefined {
  const isForApps =
    action.kind === 'kill' || action.kind === 'pause-program'
      ? action.program === APP_PROGRAM
      : ['crash', 'stop', 'reboot', 'pause'].includes(action.kind)
  if (!isForApps || !('machine' in action) || !isUp(runtime, action.machine)) return undefined
  const last = apps.started.findLast(({ spec }) => spec.host === action.machine)
  return last?.hasOutlastedRun
    ? `the application on ${action.machine} had returned with timers or sockets still open, and runApp stopped it after its "duration". Start a service with world.start()`
    : undefined
}

function applyInstantly({ network }: Runtime, apps: Apps, action: Action): void {
  if (action.kind === 'reset-connections') {
    for (const client of network.halfOpenConnectionsOf(action.host)) client.fail('ECONNRESET')
    for (const server of network.connectionsOf(action.host)) server.fail('ECONNRESET', true)
  } else if (action.kind === 'half-open') {
    for (const server of network.connectionsOf(action.host)) server.fail('ETIMEDOUT')
  } else if (action.kind === 'kill' && action.program === APP_PROGRAM) {
    for (const process of apps.processesOn(action.machine)) process.kill(action.signal)
  }
}

/**
 * Applies a fault to the applications. Returns a function that undoes it, or undefined if the fault
 * does not affect applications directly.
 */
function startFault(runtime: Runtime, apps: Apps, fault: Fault): (() => void) | undefined {
  switch (fault.kind) {
    case 'idle-drop':
      return forgetIdleConnections(runtime, fault.host)
    case 'pause-program':
      return apps.pause(fault.machine)
    case 'tamper-response':
      return runtime.network.calls.tamper(fault)
    default:
      return undefined
  }
}

const idleConnectionsOf = ({ network, scheduler }: Runtime, host: string) =>
  network
    .connectionsOf(host)
    .filter(({ lastActiveAt }) => scheduler.now - lastActiveAt >= MIN_IDLE_US)

function forgetIdleConnections(runtime: Runtime, host: string): () => void {
  const { scheduler } = runtime
  const idle = idleConnectionsOf(runtime, host).flatMap((server) => [server, server.peer ?? server])
  for (const socket of idle) socket.forgottenUntil = Number.POSITIVE_INFINITY
  return () => {
    for (const socket of idle) socket.forgottenUntil = scheduler.now
  }
}
