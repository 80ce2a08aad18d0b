import type { FirewallRule } from '../../../sim/network/firewall.ts'
import type { DocumentPath } from '../issues.ts'
import { type ResolveContext, validateHostName } from '../resolve/context.ts'

/** A firewall rule as written in a scenario file. */
export interface FirewallRuleShape {
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly port?: number | undefined
  readonly action?: FirewallRule['action'] | undefined
}

/** Validates the hosts of a rule. Omitted fields match all hosts and all ports. */
export function resolveFirewallRule(
  context: ResolveContext,
  path: DocumentPath,
  shape: FirewallRuleShape,
): FirewallRule {
  const { from = '*', to = '*', port = null, action = 'drop' } = shape
  validateHostName(context, [...path, 'from'], from, ['*'])
  validateHostName(context, [...path, 'to'], to, ['*'])
  return { from, to, port, action }
}

export function serializeFirewallRule({ from, to, port, action }: FirewallRule) {
  return { from, to, ...(port === null ? {} : { port }), action }
}
