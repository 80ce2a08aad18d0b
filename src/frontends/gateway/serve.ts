import type { Server } from 'node:http'
import type { SimTime } from '../../base/time.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { createControlServer } from './control.ts'
import { defaultReadyTime, listEndpoints, type ServedEndpoints } from './endpoints.ts'
import { Gateway } from './gateway.ts'
import { relocateToLoopback } from './loopback-addresses.ts'
import { listen } from './ports.ts'
import type { Speed } from './speed.ts'

export interface ServeOptions {
  readonly speed: Speed
  /** The first three octets of the loopback addresses, such as 127.0.0. */
  readonly ipPrefix: string
  /** Port of the control API on 127.0.0.1, or 0 for any free port. */
  readonly control: number
  /** Virtual time to run to before accepting requests. Default: `defaultReadyTime`. */
  readonly at?: SimTime | undefined
  readonly isRecording: boolean
  readonly usesDefaultEndpoint?: boolean
  /** Called for non-fatal errors. */
  readonly onError: (error: Error) => void
}

export interface RunningServer {
  readonly gateway: Gateway
  readonly endpoints: ServedEndpoints
  readonly close: () => void
}

/**
 * Serves a scenario on loopback addresses until `close` is called.
 * @throws {SimError} GATEWAY_BAD_IP_PREFIX, GATEWAY_TOO_MANY_MACHINES, GATEWAY_ADDRESS_IN_USE,
 *   GATEWAY_ADDRESS_NOT_AVAILABLE, GATEWAY_CANNOT_LISTEN. No port is left open after an error.
 */
export async function serveScenario(
  scenario: Scenario,
  options: ServeOptions,
): Promise<RunningServer> {
  const {
    speed,
    ipPrefix,
    control: port,
    isRecording,
    usesDefaultEndpoint = false,
    onError,
  } = options
  const local = relocateToLoopback(scenario, ipPrefix)
  const from = options.at ?? defaultReadyTime(local)
  const gateway = await Gateway.open(local, {
    speed,
    from,
    isRecording,
    usesDefaultEndpoint,
    onError,
  })
  const control = createControlServer(gateway)
  try {
    const url = `http://127.0.0.1:${await listen(control, '127.0.0.1', port)}`
    return {
      gateway,
      endpoints: listEndpoints(gateway, url),
      close: () => closeAll(gateway, control),
    }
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
