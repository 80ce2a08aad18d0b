/**
 * A Butane config with the output of a normal and a strict run. See the README next to the
 * recordings.
 */
export interface DocumentVector {
  readonly name: string
  readonly input: string
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
  readonly strict: {
    readonly exitCode: number
    readonly stderr: string
    readonly stdoutEmpty: boolean
  }
}

/** A table of systemd parsing cases. The type of each case is identified by its fields. */
export interface TableVector {
  readonly name: string
  /** The environment as `NAME=value` strings. Only in `systemd-expand`. */
  readonly input?: { readonly env: readonly string[] }
  readonly cases: readonly Case[]
}

export type Case = ExpandCase | WordsCase | EnvironmentCase | VerifyCase

export interface ExpandCase {
  readonly argv: readonly string[]
  readonly result: readonly string[]
}

export interface WordsCase {
  readonly line: string
  /** Absent if systemd rejects the line. */
  readonly words?: readonly string[]
}

export interface EnvironmentCase {
  readonly content: string
  /** The parsed variables as `NAME=value` strings. */
  readonly variables: readonly string[]
}

export interface VerifyCase {
  readonly case: string
  readonly dropin: string
  readonly messages: readonly string[]
  readonly unitRefused: boolean
}

export type Vector = DocumentVector | TableVector
