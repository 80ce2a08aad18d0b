/** One recorded start of etcd 3.4.23. The README next to the recordings describes the fields. */
export interface Vector {
  readonly name: string
  readonly note?: string
  readonly input: {
    readonly argv: readonly string[]
    readonly env: Readonly<Record<string, string>>
    readonly files?: Readonly<Record<string, string>>
    /** A command that ran earlier in the same directory. */
    readonly before?: string
    readonly discoveryServer?: string
  }
  /** Null if the process was still running when the recording stopped. */
  readonly exitCode: number | null
  readonly stdout: string
  readonly stderr: string
  /** Set for unusual flags whose log output is not simulated: only the exit code is compared. */
  readonly compared?: 'exit-code'
}

/** Splits text into lines, ignoring a trailing newline. */
export function splitLines(text: string): readonly string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n')
}
