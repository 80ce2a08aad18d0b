/** Values of the substitution variables, keyed by name without the `$`. */
export interface Addresses {
  readonly public_ipv4: string
  readonly private_ipv4: string
  readonly public_ipv6: string
  readonly private_ipv6: string
}

/** The sources of the addresses. The datasource takes precedence over the environment. */
export interface AddressSources {
  /** Null if the datasource supplies no address. */
  readonly publicIpv4: string | null
  readonly privateIpv4: string | null
  readonly environment: ReadonlyMap<string, string>
}

/**
 * Resolves the four address variables. An unknown address silently becomes an empty string.
 *
 * Source: coreos-cloudinit 1.14, initialize/env.go, NewEnvironment.
 */
export function resolveAddresses(sources: AddressSources): Addresses {
  const { publicIpv4, privateIpv4, environment } = sources
  return {
    public_ipv4: publicIpv4 || environment.get('COREOS_PUBLIC_IPV4') || '',
    private_ipv4: privateIpv4 || environment.get('COREOS_PRIVATE_IPV4') || '',
    public_ipv6: environment.get('COREOS_PUBLIC_IPV6') ?? '',
    private_ipv6: environment.get('COREOS_PRIVATE_IPV6') ?? '',
  }
}

/**
 * Substitutes the address variables in the whole text, including comments and scripts.
 *
 * A backslash before the `$` escapes the variable and is removed. Upstream's pattern consumes the
 * character before a variable, so only the first of two adjacent variables is replaced. There is no
 * word boundary: `$private_ipv4_x` becomes `10.0.0.1_x`.
 *
 * Source: coreos-cloudinit 1.14, initialize/env.go, Apply.
 */
export function substituteAddresses(text: string, addresses: Addresses): string {
  let result = text
  for (const [name, value] of VARIABLES.map((name) => [name, addresses[name]] as const)) {
    result = replaceVariable(result, `$${name}`, value).replaceAll(`\\$${name}`, `$${name}`)
  }
  return result
}

const VARIABLES = ['public_ipv4', 'private_ipv4', 'public_ipv6', 'private_ipv6'] as const

function replaceVariable(text: string, variable: string, value: string): string {
  let result = ''
  let copied = 0
  // The first offset not consumed by a previous match.
  let searchFrom = 0
  for (;;) {
    const at = text.indexOf(variable, searchFrom)
    if (at === -1) return result + text.slice(copied)
    const hasBefore = at === 0 || (at > searchFrom && text.charAt(at - 1) !== '\\')
    if (!hasBefore) {
      searchFrom = at + 1
      continue
    }
    result += text.slice(copied, at) + value
    copied = at + variable.length
    searchFrom = copied
  }
}
