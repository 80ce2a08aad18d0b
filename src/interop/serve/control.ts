import type { Server } from 'node:http'
import type { RequestResult } from '../../analysis/requests/result.ts'
import { throwIssue } from '../../base/errors.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { createReport } from '../../harness/report/report.ts'
import { parseStepsText } from '../../harness/scenario/parse-steps.ts'
import { captureState, captureTime } from '../../harness/view/state.ts'
import { parseAdvanceRequest } from './control/advance.ts'
import { parseJsonFields } from './control/body.ts'
import { type ControlResponse, jsonResponse } from './control/response.ts'
import {
  type ControlRequest,
  createLocalServer,
  type Route,
  type ServerOptions,
} from './control/server.ts'
import { parseTraceQuery, streamTrace } from './control/trace.ts'
import type { Controller, ControlTarget } from './controller.ts'
import { formatSpeed } from './speed.ts'

/** Creates the HTTP server of the control API. `GET /_sim/` lists its routes. */
export function createControlServer(controller: Controller, options: ServerOptions): Server {
  return createLocalServer(createRoutes(controller), options)
}

function createRoutes(controller: Controller): readonly Route[] {
  const { bridge } = controller
  const { session } = bridge
  return [
    { method: 'GET', path: '/_sim/', handle: handleHelp },
    {
      method: 'GET',
      path: '/_sim/state',
      handle: () => jsonResponse(buildStateResponse(session.run, bridge)),
    },
    {
      method: 'GET',
      path: '/_sim/trace',
      handle({ query, isDisconnected }) {
        const body = streamTrace(() => session.run, parseTraceQuery(query), isDisconnected)
        return { status: 200, type: 'application/x-ndjson', body }
      },
    },
    {
      method: 'POST',
      path: '/_sim/advance',
      async handle({ body, isDisconnected }) {
        await controller.advance(parseAdvanceRequest(body), isDisconnected)
        return jsonResponse(captureTime(session.run))
      },
    },
    {
      method: 'POST',
      path: '/_sim/faults',
      async handle({ body }) {
        const result = await applyBody(controller, body)
        return jsonResponse({ ...captureTime(session.run), result })
      },
    },
    {
      method: 'POST',
      path: '/_sim/fork',
      handle: async () => jsonResponse({ fork: await controller.fork() }),
    },
    {
      method: 'POST',
      path: '/_sim/reset',
      async handle({ body }) {
        const { to, seed } = parseJsonFields(body, ['to', 'seed'], '{"to": 1}')
        await controller.reset(to, seed)
        return jsonResponse(captureTime(session.run))
      },
    },
    {
      method: 'POST',
      path: '/_sim/speed',
      async handle({ body }) {
        await controller.setSpeed(parseJsonFields(body, ['speed'], '{"speed": 10}').speed)
        return jsonResponse(captureTime(session.run))
      },
    },
  ]
}

/** @throws {SimError} CONTROL_STEP_FAILED, or the codes of `parseStepsText`. */
async function applyBody(controller: Controller, body: string): Promise<RequestResult | undefined> {
  const failure = new Error()
  try {
    return await controller.apply((scope) => parseStepsText(body, 'body', scope), failure)
  } catch (thrown) {
    if (thrown !== failure) throw thrown
    return throwIssue({
      code: 'CONTROL_STEP_FAILED',
      message: failure.message,
      hint: 'The steps have been applied, so do not send them again.',
    })
  }
}

/** Handles `GET /_sim/`: lists the routes as curl commands. */
function handleHelp({ origin }: ControlRequest): ControlResponse {
  const body = `This is the control API of an etcdsim simulation.

Show machines, members, ports, the discovery registry, invariant violations and the report:
  curl ${origin}/_sim/state

Stream the trace, one event per line (from, only and follow are optional):
  curl -N '${origin}/_sim/trace?from=1&only=raft.*,client.responded&follow'

Apply a scenario step or a list of steps, in JSON or YAML:
  curl -d '{"partition": [["m1"], ["m2", "m3"]]}' ${origin}/_sim/faults
  curl -d '{"get": {"key": "colour"}}' ${origin}/_sim/faults
  curl -d 'heal: true' ${origin}/_sim/faults
  curl --data-binary @steps.yaml ${origin}/_sim/faults

Advance virtual time, or change its speed:
  curl -d '{"by": "5s"}' ${origin}/_sim/advance
  curl -d '{"until": "2014-08-10T00:01:00Z"}' ${origin}/_sim/advance
  curl -d '{"speed": "manual"}' ${origin}/_sim/speed

Fork the simulation, restore a fork, or restart the scenario:
  curl -X POST ${origin}/_sim/fork
  curl -d '{"to": 1}' ${origin}/_sim/reset
  curl -X POST ${origin}/_sim/reset
  curl -d '{"seed": 7}' ${origin}/_sim/reset
`
  return { status: 200, type: 'text/plain', body }
}

/** Builds the body of `GET /_sim/state`, with its fields in a fixed order. */
function buildStateResponse(
  run: Simulation,
  { speed, portsInUse, clients }: ControlTarget,
): object {
  const { scenario, etcdVersion, seed, time, date, machines, members, registry } = captureState(run)
  return {
    scenario,
    etcdVersion,
    seed,
    speed: formatSpeed(speed),
    time,
    date,
    events: run.eventCount,
    lastSeq: run.trace.length,
    fingerprint: run.fingerprint,
    machines,
    members,
    ports: run.world.openPorts().map(({ host, addresses, port, mode }) => {
      const isInUse = addresses.some((address) => portsInUse.has(`${address}:${port}`))
      return { host, port, addresses, mode: isInUse ? 'in-use' : mode }
    }),
    clients: clients.hosts.map((host) => ({
      host,
      connections: clients
        .connectionsOf(host)
        .map(({ server, socket }) => ({ to: server, fromPort: socket.remotePort })),
    })),
    registry,
    violations: run.violations(),
    report: createReport(run),
  }
}
