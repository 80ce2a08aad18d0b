/** One operation of a client on a register, as a history of Jepsen has it. */
export interface RegisterOperation {
  /** Registers are independent of each other; empty where there is one only. */
  readonly key: string
  /** Who asked, for messages. */
  readonly process: string
  readonly asks: RegisterCall
  /** Places in the history, from 0; without an answer it ends never, and may have happened or not. */
  readonly calledAt: number
  readonly endedAt: number
}

/** What was asked, and what came of it. Values are texts; the first value is `null`. */
export type RegisterCall =
  | { readonly kind: 'read'; readonly found: string | null }
  | { readonly kind: 'write'; readonly value: string }
  /** `from`: null for nothing held. `swapped`: null when nobody knows. */
  | {
      readonly kind: 'cas'
      readonly from: string | null
      readonly to: string
      readonly swapped: boolean | null
    }

/** What a register holds after a call; undefined when the call cannot have had this outcome. */
export function afterCall(held: string | null, call: RegisterCall): string | null | undefined {
  switch (call.kind) {
    case 'read':
      return call.found === held ? held : undefined
    case 'write':
      return call.value
    case 'cas': {
      const fits = held === call.from
      if (call.swapped !== null && call.swapped !== fits) return undefined
      return fits ? call.to : held
    }
  }
}

/** An operation in a few words: `read "3"`. */
export function sayCall(call: RegisterCall): string {
  switch (call.kind) {
    case 'read':
      return `read ${sayHeld(call.found)}`
    case 'write':
      return `wrote "${call.value}"`
    case 'cas': {
      const how = call.swapped === false ? 'did not swap' : 'swapped'
      return `${how} ${sayHeld(call.from)} for "${call.to}"`
    }
  }
}

const sayHeld = (value: string | null): string => (value === null ? 'nothing' : `"${value}"`)
