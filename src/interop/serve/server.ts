import { inspect } from 'node:util'
import { isIpAddress, isWildcardHost, joinHostPort } from '../../base/address.ts'
import {
  BOOLEAN,
  CHECKED_LATER,
  either,
  FUNCTION,
  integer,
  NUMBER,
  OBJECT,
  type OptionRules,
  oneOf,
  STRING,
  validateOptions,
} from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { requireDuration } from '../../base/text/duration.ts'
import { type SimTime, seconds } from '../../base/time.ts'
import { parseSteps, rejectExtraArguments } from '../../harness/scenario/parse-steps.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { latestBootOf } from '../../world/config.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import { Bridge, type BridgeOptions } from './bridge.ts'
import { addClientHosts, listServedMachines } from './clients.ts'
import { createControlServer } from './control.ts'
import { Controller } from './controller.ts'
import { listen } from './listeners.ts'
import { relocateToLoopback } from './loopback-addresses.ts'
import { serializeSession } from './recording.ts'
import type { ServedCluster, ServeOptions, TlsOptions } from './served-cluster.ts'
import { toSpeed } from './speed.ts'

const LOOPBACK = '127.0.0.1'
/** Time allowed after the last boot for the cluster to bootstrap. */
const BOOTSTRAP_US = seconds(15)

export const MAX_CLIENTS = 100

const OPTIONS: OptionRules<ServeOptions> = {
  speed: either(NUMBER, oneOf('manual')),
  at: CHECKED_LATER,
  port: NUMBER,
  listenHost: STRING,
  advertiseHost: STRING,
  ipPrefix: STRING,
  controlPort: NUMBER,
  controlHost: STRING,
  tls: OBJECT,
  clients: integer(0, MAX_CLIENTS),
  record: BOOLEAN,
  onError: FUNCTION,
}

const TLS_OPTIONS: OptionRules<TlsOptions> = { cert: STRING, key: STRING, trustedCa: STRING }

/** @throws {SimError} BAD_ARGUMENT if the first argument of `serve` has one of its options. */
export function rejectOptionsInScenario(cluster: unknown): void {
  const name = Object.keys(Object(cluster)).find((key) => Object.hasOwn(OPTIONS, key))
  if (name === undefined) return
  throwIssue({
    code: 'BAD_ARGUMENT',
    message: `"${name}" is an option of serve, but its first argument is the scenario.`,
    hint: `Pass the options second: serve(3, { ${name}: ... }).`,
  })
}

/**
 * Starts a simulated cluster on real ports, with its control API. This implements `serve`.
 * @param isChecked Whether `close` checks the steps and expectations.
 * @param warn Receives each warning of that check.
 */
export async function startServer(
  original: Scenario,
  options: ServeOptions,
  isChecked: boolean,
  warn: (message: string) => unknown,
): Promise<ServedCluster> {
  validateOptions('serve', options, OPTIONS)
  validateOptions('tls', options.tls ?? {}, TLS_OPTIONS)
  const { ipPrefix, controlHost = LOOPBACK, controlPort = 0, advertiseHost } = options
  const withClients = addClientHosts(original, options.clients ?? 0)
  const scenario = ipPrefix === undefined ? withClients : relocateToLoopback(withClients, ipPrefix)
  validatePort('control port', controlPort)
  let firstError: Error | undefined
  const keepFirstError = (error: Error): void => {
    firstError ??= error
  }
  const bridge = await Bridge.open(scenario, {
    speed: toSpeed(options.speed ?? 1),
    from: options.at === undefined ? defaultReadyTime(scenario) : requireDuration(options.at, 'at'),
    isRecording: options.record ?? false,
    binding: toBinding(options),
    tls: options.tls,
    onError: options.onError ?? keepFirstError,
  })
  const controller = new Controller(bridge)
  const remoteNames = [controlHost, advertiseHost ?? LOOPBACK]
  const server = createControlServer(controller, controlHost === LOOPBACK ? {} : { remoteNames })
  const port = await listen(server, { address: controlHost, port: controlPort }).catch(
    async (thrown) => {
      await bridge.close()
      throw thrown
    },
  )
  let needsCheck = isChecked
  const close = async (): Promise<void> => {
    controller.close()
    server.close()
    server.closeAllConnections()
    await bridge.close()
    if (firstError !== undefined) throw firstError
    if (!needsCheck) return
    needsCheck = false
    for (const warning of await controller.requireSuccess()) warn(warning)
  }
  const apply = async (step: unknown, ...extra: unknown[]) => {
    rejectExtraArguments(extra)
    // Awaited here, so that the stack of an error includes the caller.
    return await controller.apply((scope) => parseSteps(step, scope), new Error())
  }
  const controlName = isWildcardHost(controlHost) ? (advertiseHost ?? LOOPBACK) : controlHost
  return {
    ...describeEndpoints(bridge),
    control: `http://${joinHostPort(controlName, port)}`,
    get simulation() {
      return bridge.session.run
    },
    apply: apply as ServedCluster['apply'],
    async advance(duration) {
      await controller.advance(
        { kind: 'by', us: requireDuration(duration, 'duration') },
        () => false,
      )
    },
    fork: () => controller.fork(),
    reset: (to) =>
      typeof to === 'object' ? controller.reset(undefined, to?.seed ?? null) : controller.reset(to),
    setSpeed: (speed) => controller.setSpeed(speed),
    recording() {
      if (options.record === true) return serializeSession(bridge.session)
      return throwIssue({
        code: 'RUN_NOT_SERIALIZABLE',
        message: 'This session is not being recorded.',
        hint: 'Start it with `serve(3, { record: true })`.',
      })
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}

/** Returns the time by which a healthy cluster has bootstrapped. */
export const bootstrapTimeOf = ({ machines }: Scenario): SimTime =>
  Math.max(0, ...machines.map(latestBootOf)) + BOOTSTRAP_US

const defaultReadyTime = (scenario: Scenario): SimTime =>
  Math.min(bootstrapTimeOf(scenario), scenario.endsAt)

function toBinding(options: ServeOptions): BridgeOptions['binding'] {
  const { ipPrefix, port, listenHost, advertiseHost } = options
  if (ipPrefix !== undefined) {
    if ((port ?? listenHost ?? advertiseHost) === undefined) return { kind: 'loopback', ipPrefix }
    throwBadOption(
      'An IP prefix cannot be combined with a port, a listen host or an advertised host.',
      'With an IP prefix, machines keep their own ports. Omit one of the options.',
    )
  }
  validatePort('port', port ?? 0)
  const address = listenHost ?? LOOPBACK
  const advertised = advertiseHost ?? (isWildcardHost(address) ? LOOPBACK : address)
  if (!/^[\w.-]+$/.test(advertised) && !isIpAddress(advertised)) {
    throwBadOption(
      `Invalid host "${advertised}".`,
      'Use a name or an address without a scheme or port, such as etcd or 192.0.2.1.',
    )
  }
  return { kind: 'ports', first: { address, port: port ?? 0 }, advertiseHost: advertised }
}

function validatePort(name: string, port: number): void {
  if (Number.isInteger(port) && port >= 0 && port <= 65_535) return
  throwBadOption(
    `Invalid ${name} ${inspect(port)}.`,
    'Use a number up to 65535, or 0 for any free port.',
  )
}

function throwBadOption(message: string, hint: string): never {
  throwIssue({ code: 'SERVE_BAD_OPTION', message, hint })
}

export function describeEndpoints({ session, router, clientRouters, tls }: Bridge) {
  const { run } = session
  const { discovery, token } = run.scenario
  const served = listServedMachines(run.scenario)
  const machines = run
    .machines()
    .filter(({ name }) => served.includes(name))
    .map(({ name, ip }) => {
      return {
        name,
        ip,
        client: router.clientUrl(run, name),
        isListening: router.isListening(run, name),
      }
    })
  const path =
    discovery?.service?.kind === 'registry' ? `/v2/keys${discovery.service.directory}` : ''
  const listening = machines.filter(({ isListening }) => isListening)
  return {
    endpoints: listening.map(({ client }) => client),
    clients: [...clientRouters].map(([host, own]) => ({
      host,
      endpoints: listening.map(({ name }) => own.clientUrl(run, name)),
    })),
    machines,
    discovery:
      discovery === null || token === null
        ? null
        : `${router.clientUrl(run, DISCOVERY_HOST)}${path}/${token}`,
    certificate: machines.some(({ client }) => client.startsWith('https:'))
      ? tls.certificate
      : null,
  }
}
