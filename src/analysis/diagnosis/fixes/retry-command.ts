import { hostPortOf } from '../../../base/address.ts'
import type { ClientRequest, EtcdctlCommand, RunFacts } from '../facts/facts.ts'
import type { Finding } from '../rule.ts'
import type { Fix, PlannedStep } from './fix.ts'
import type { PlainStep } from './step.ts'

/** The part of a finding that depends on the etcdctl error. */
export type CommandFinding = Pick<
  Finding,
  'name' | 'causeText' | 'fixText' | 'fixParams' | 'problemKey' | 'fixes'
>

/** Runs etcdctl with other arguments, on the machine and endpoints of a failed command. */
export const commandLike = (
  { via, endpoints }: Pick<EtcdctlCommand, 'via' | 'endpoints'>,
  args: readonly string[],
): Extract<PlainStep, { readonly kind: 'etcdctl' }> => ({
  kind: 'etcdctl',
  machine: via,
  args: [
    ...args.filter((arg) => !arg.startsWith('--endpoints=')),
    `--endpoints=${endpoints.join(',')}`,
  ],
})

/** A fix whose steps take the place of the failed request. */
export const insteadOfRequest = (...steps: readonly PlannedStep[]): Fix => ({
  kind: 'now',
  steps,
  replacesRequest: true,
})

const METHODS = ['GET', 'PUT', 'POST', 'DELETE'] as const

/** Builds a fix that sends a failed request to another client URL. */
export function retryAtEndpoint(
  facts: RunFacts,
  { id, via, method, url, requestBody: body }: ClientRequest,
  clientUrl: string,
): readonly Fix[] {
  const command = facts.failedCommands.find((other) => other.id === id)
  if (command !== undefined)
    return [insteadOfRequest(commandLike({ via, endpoints: [clientUrl] }, command.args))]
  const known = METHODS.find((name) => name === method)
  if (known === undefined) return []
  const target = url.replace(hostPortOf(url), hostPortOf(clientUrl))
  return [insteadOfRequest({ kind: 'curl', machine: via, method: known, url: target, body })]
}
