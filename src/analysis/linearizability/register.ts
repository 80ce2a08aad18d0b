/** One client operation on a register, as in a Jepsen history. */
export interface RegisterOperation {
  /** Identifies the register; empty if there is only one. Registers are independent. */
  readonly key: string
  /** The Jepsen process, for messages. */
  readonly process: string
  readonly call: RegisterCall
  /**
   * 0-based positions in the history. Without a response, `endedAt` is infinite and the operation
   * may or may not have taken effect.
   */
  readonly calledAt: number
  readonly endedAt: number
}

/** A register call and its result. Values are strings; the initial value is `null`. */
export type RegisterCall =
  | { readonly kind: 'read'; readonly found: string | null }
  | { readonly kind: 'write'; readonly value: string }
  /** `from` is null for an empty register. `swapped` is null if the outcome is unknown. */
  | {
      readonly kind: 'cas'
      readonly from: string | null
      readonly to: string
      readonly swapped: boolean | null
    }

/** Returns the register's value after a call, or undefined if the call's result is impossible. */
export function applyRegisterCall(
  current: string | null,
  call: RegisterCall,
): string | null | undefined {
  switch (call.kind) {
    case 'read':
      return call.found === current ? current : undefined
    case 'write':
      return call.value
    case 'cas': {
      const matches = current === call.from
      if (call.swapped !== null && call.swapped !== matches) return undefined
      return matches ? call.to : current
    }
  }
}

/** Formats a call for messages: `read "3"`. */
export function formatRegisterCall(call: RegisterCall): string {
  switch (call.kind) {
    case 'read':
      return `read ${formatValue(call.found)}`
    case 'write':
      return `wrote "${call.value}"`
    case 'cas': {
      const how = call.swapped === false ? 'did not swap' : 'swapped'
      return `${how} ${formatValue(call.from)} for "${call.to}"`
    }
  }
}

const formatValue = (value: string | null): string => (value === null ? 'nothing' : `"${value}"`)
