import type { Action } from '../../../world/actions/action.ts'
import { locateNames, validateHostName } from '../resolve/context.ts'
import { machineNamesSchema } from '../schema-primitives.ts'
import { defineFaultStep, defineInstantStep, type StepContext } from './define-step.ts'

/** A step type whose only argument is one or more host names. */
const hostStep = <K extends 'reset-connections' | 'half-open' | 'idle-drop'>(
  kind: K,
  description: string,
) => ({
  schema: machineNamesSchema.describe(description),
  resolve: ({ context, path }: StepContext, names: string | readonly string[]) =>
    locateNames(path, names).map(([at, host]): Action => {
      validateHostName(context, at, host)
      return { kind, host }
    }),
  serialize: ({ host }: { readonly kind: K; readonly host: string }) => host,
})

/** Faults of established connections. New connections are not affected. */
export const CONNECTION_STEPS = {
  'reset-connections': defineInstantStep(
    hostStep(
      'reset-connections',
      'Resets the connections from and to these hosts. Requests and watches on them fail, and clients can reconnect at once.',
    ),
  ),
  'half-open': defineInstantStep(
    hostStep(
      'half-open',
      "Closes the server's end of the connections from and to these hosts, silently. A client finds out only when it next sends, so a watch without keepalive waits for ever. etcdctl pings every 10s.",
    ),
  ),
  'idle-drop': defineFaultStep(
    hostStep(
      'idle-drop',
      'A middlebox, such as a NAT gateway, forgets the connections from and to these hosts that have been idle for 1s. It drops their packets while the fault lasts, and afterwards resets a connection when the client sends.',
    ),
  ),
}
