import type { FirewallRule } from '../../../sim/network/firewall.ts'
import type { DocumentPath } from '../errors/issues.ts'
import { type ResolveContext, validateHostName } from '../resolve/context.ts'

/** A firewall rule as written in a scenario file. */
export interface FirewallRuleShape {
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly port?: number | undefined
  readonly action?: FirewallRule['action'] | undefined
}

/** Applies the defaults: a rule drops, and omitted fields match all hosts and all ports. */
export function toFirewallRule(shape: FirewallRuleShape): FirewallRule {
  const { from = '*', to = '*', port = null, action = 'drop' } = shape
  return { from, to, port, action }
}

/** Resolves a rule of `network.firewall`, and validates its hosts. */
export function resolveFirewallRule(
  context: ResolveContext,
  path: DocumentPath,
  shape: FirewallRuleShape,
): FirewallRule {
  const rule = toFirewallRule(shape)
  validateHostName(context, [...path, 'from'], rule.from, ['*'])
  validateHostName(context, [...path, 'to'], rule.to, ['*'])
  return rule
}

export function serializeFirewallRule({ from, to, port, action }: FirewallRule) {
  return { from, to, ...(port === null ? {} : { port }), action }
}
