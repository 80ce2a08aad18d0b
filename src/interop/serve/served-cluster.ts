/// <reference lib="esnext.disposable" preserve="true" />

import type { Duration } from '../../base/text/duration.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import type { ApplyArgument, ApplyResult } from '../../harness/run/step-runner.ts'
import type { SerializedScenario } from '../../harness/scenario/serialize/serialize.ts'

/**
 * Options for {@link serve}.
 *
 * @experimental
 */
export interface ServeOptions {
  /**
   * Virtual seconds per real second, or `manual`: time then advances only to serve a request or a step, and
   * through {@link ServedCluster.advance}. Default: 1.
   */
  readonly speed?: number | 'manual' | undefined
  /**
   * The time since power-on at which serving starts, such as `'20s'`. Default: 15 s after the last
   * machine has booted, or the scenario's `duration` if that is earlier.
   */
  readonly at?: Duration | undefined
  /**
   * The first machine's port. Each following machine's port is 10 higher. Default: 0, for any free
   * ports.
   */
  readonly port?: number | undefined
  /** The address that client ports listen on, such as 0.0.0.0. Default: 127.0.0.1. */
  readonly listenHost?: string | undefined
  /**
   * The host in the URLs that are advertised to clients. Default: `listenHost`, or 127.0.0.1 if
   * that is a wildcard.
   */
  readonly advertiseHost?: string | undefined
  /**
   * Gives each machine its own loopback address instead of a port, with all its ports open: with
   * "127.0.4", machine n is at 127.0.4.(10+n). Cannot be combined with `port`, `listenHost` or
   * `advertiseHost`. Requires a system that routes all of 127.0.0.0/8 to loopback, as Linux does.
   */
  readonly ipPrefix?: string | undefined
  /** The port of the control API. Default: 0, for any free port. */
  readonly controlPort?: number | undefined
  /** The address of the control API, which has no authentication. Default: 127.0.0.1. */
  readonly controlHost?: string | undefined
  /**
   * Serves all client ports with TLS. Default: a port uses TLS only if the scenario gives it an
   * https URL.
   */
  readonly tls?: TlsOptions | undefined
  /**
   * Gives this many clients their own endpoints, in {@link ServedCluster.clients}. Requests to those
   * come from the hosts `client-1`, `client-2` and so on, instead of `operator`. Default: 0.
   */
  readonly clients?: number | undefined
  /** Retains every request and step for {@link ServedCluster.recording}. Default: false. */
  readonly record?: boolean | undefined
  /**
   * Called for each error after startup, such as a defect in the simulation. By default, `close`
   * rejects with the first such error.
   */
  readonly onError?: ((error: Error) => void) | undefined
}

/** The TLS settings of the client ports. All values are in PEM format. */
export interface TlsOptions {
  /** The server's certificate chain. Default: a new self-signed certificate. */
  readonly cert?: string | undefined
  /** The private key of `cert`. */
  readonly key?: string | undefined
  /** Requires clients to present a certificate signed by one of these certificate authorities. */
  readonly trustedCa?: string | undefined
}

/** A machine of a {@link ServedCluster}. */
export interface ServedMachine {
  /** The machine's name, as used in steps. */
  readonly name: string
  /** The machine's private IP address inside the simulation. */
  readonly ip: string
  /** The real URL of the machine's client port. */
  readonly client: string
  /** Whether the client port was open when serving started. */
  readonly isListening: boolean
}

/**
 * A simulated cluster on real ports. Close it, or declare it with `await using`.
 *
 * @experimental
 */
export interface ServedCluster extends AsyncDisposable {
  /** The client URLs of the machines that were listening when serving started. */
  readonly endpoints: string[]
  /** The hosts of {@link ServeOptions.clients}, each with its own URLs of the same machines. */
  readonly clients: readonly { readonly host: string; readonly endpoints: string[] }[]
  /** All machines, in scenario order. */
  readonly machines: readonly ServedMachine[]
  /** The base URL of the control API, through which other processes can inject faults. */
  readonly control: string
  /** The discovery URL, or null if the scenario has no discovery service. */
  readonly discovery: string | null
  /** The server certificate in PEM format, for clients to trust. Null if no port uses TLS. */
  readonly certificate: string | null
  /** The current simulation, for inspection. A reset replaces it. */
  readonly simulation: Simulation
  /**
   * Applies a step or a list of steps, written as in a scenario, exactly as `World.apply` does.
   *
   * Resolves once the step has taken effect. A request resolves with its result when it has ended,
   * but after five minutes of virtual time at the latest. A step with `when`, or with an `at`
   * (counted from power-on), is only scheduled, and is checked by `close`.
   * @throws {SimError} A `SCENARIO_*` code if a step is invalid; no step is then applied.
   *   CONTROL_ABORTED if the cluster is reset or closed first.
   * @throws {Error} If a request fails or a step has no effect, unless it has `allow-failure`.
   * @example
   * ```ts
   * await etcd.apply({ crash: 'follower', duration: '10s' })
   * const { value } = await etcd.apply({ get: { key: '/job' } })
   * ```
   */
  apply<Given>(step: ApplyArgument<Given>): Promise<ApplyResult<Given>>
  /**
   * Lets virtual time pass, as fast as it can be simulated. The timers of real clients do not
   * advance with it.
   * @param duration Such as `'250ms'` or `'30s'`.
   * @throws {SimError} BAD_DURATION, or CONTROL_ABORTED if the cluster is reset or closed first.
   */
  advance(duration: Duration): Promise<void>
  /**
   * Saves the current state and returns its ID, for `reset`.
   * @throws {SimError} CONTROL_TOO_MANY_FORKS.
   */
  fork(): Promise<number>
  /**
   * Returns to the state in which serving started, or to a fork. The ports stay the same, and the
   * connections of unfinished calls are reset.
   * @param to A fork, or the seed with which the scenario restarts from now on.
   * @throws {SimError} CONTROL_UNKNOWN_FORK, CONTROL_BAD_SEED.
   */
  reset(to?: number | { readonly seed: number | string }): Promise<void>
  /**
   * Changes {@link ServeOptions.speed} from now on.
   * @throws {SimError} SERVE_BAD_OPTION.
   */
  setSpeed(speed: number | 'manual'): Promise<void>
  /**
   * Returns the session so far as a scenario that replays it, with the steps as they were written.
   * Also works after `close`.
   * @throws {SimError} RUN_NOT_SERIALIZABLE without the option `record`.
   */
  recording(): SerializedScenario
  /**
   * Closes all ports and connections. Can be called more than once. Afterwards `apply`, `advance`,
   * `fork` and `reset` reject with SERVE_CLOSED.
   *
   * The first call also simulates the rest of the scenario, without clients, and checks it.
   * @throws {Error} If an expectation fails, or if a step fails and `apply` has not already
   * reported that failure.
   */
  close(): Promise<void>
}
