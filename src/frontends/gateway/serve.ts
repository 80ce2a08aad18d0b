import type { Server } from 'node:http'
import type { SimTime } from '../../base/time.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { controlServer } from './control.ts'
import { readyAt, type Served, servedBy } from './endpoints.ts'
import { Gateway } from './gateway.ts'
import { relocate } from './loopback-addresses.ts'
import type { Pace } from './pace.ts'
import { listen } from './ports.ts'

/** How a scenario is served. */
export interface ServeOptions {
  readonly pace: Pace
  /** First three numbers of the addresses, such as 127.0.0. */
  readonly base: string
  /** Port of the control server on 127.0.0.1; 0 for any that is free. */
  readonly control: number
  /** Virtual time of the first request; when the machines are up if left out. */
  readonly at?: SimTime | undefined
  readonly isRecording: boolean
  readonly isAtUsualPlace?: boolean
  /** Told of trouble that does not end the server. */
  readonly onTrouble: (trouble: Error) => void
}

/** A scenario that is served. */
export interface Serving {
  readonly gateway: Gateway
  readonly served: Served
  readonly close: () => void
}

/**
 * Serves a scenario on the loopback until it is closed.
 *
 * @throws {SimError} GATEWAY_BAD_BASE, GATEWAY_TOO_MANY_MACHINES, GATEWAY_PORT_TAKEN,
 * GATEWAY_NO_ADDRESS, GATEWAY_CANNOT_LISTEN; nothing is left open then.
 */
export async function serveScenario(scenario: Scenario, options: ServeOptions): Promise<Serving> {
  const { pace, base, control: port, isRecording, isAtUsualPlace = false, onTrouble } = options
  const local = relocate(scenario, base)
  const from = options.at ?? readyAt(local)
  const gateway = await Gateway.open(local, {
    ...{ pace, from, isRecording, isAtUsualPlace, onTrouble },
  })
  const control = controlServer(gateway)
  try {
    const url = `http://127.0.0.1:${await listen(control, '127.0.0.1', port)}`
    return { gateway, served: servedBy(gateway, url), close: () => closeAll(gateway, control) }
  } catch (thrown) {
    gateway.close()
    throw thrown
  }
}

function closeAll(gateway: Gateway, control: Server): void {
  control.close()
  control.closeAllConnections()
  gateway.close()
}
