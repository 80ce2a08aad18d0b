/** The effect of a firewall rule on a matching connection attempt. */
export type FirewallAction = 'accept' | 'drop' | 'reject'

/** A rule for new connections between two hosts. `*` matches any host. */
export interface FirewallRule {
  /** The host that opens the connection. */
  readonly from: string
  /** The host that the connection is opened to. */
  readonly to: string
  /** Null matches any port. */
  readonly port: number | null
  /** The effect on a matching connection attempt. */
  readonly action: FirewallAction
}

/** A connection attempt between two hosts, which are given by name. */
interface Dial {
  readonly from: string
  readonly to: string
  readonly port: number
}

/**
 * Returns the action of the last rule that matches a dial; by default the dial is allowed. Rules do
 * not apply to established connections or to connections from a host to itself.
 */
export function evaluateFirewall(rules: readonly FirewallRule[], dial: Dial): FirewallAction {
  if (dial.from === dial.to) return 'accept'
  return rules.findLast((rule) => matchesDial(rule, dial))?.action ?? 'accept'
}

export const matchesDial = ({ from, to, port }: FirewallRule, dial: Dial): boolean =>
  (from === '*' || from === dial.from) &&
  (to === '*' || to === dial.to) &&
  (port === null || port === dial.port)
