import type { Scenario } from './scenario.ts'

/** The part of `ParseOptions` that says where files come from. */
interface FileAccess {
  readonly file: string
  readonly read: (path: string) => string | undefined
}

/** The text that a scenario was parsed from, so that a fix can edit it and parse it again. */
export class ScenarioSource {
  /** The path of the scenario file. */
  readonly file: string
  /** The scenario file and every text file that it has included, by path. */
  readonly texts = new Map<string, string>()
  private readonly options: FileAccess

  constructor(text: string, options: FileAccess) {
    this.file = options.file
    this.options = options
    this.texts.set(options.file, text)
  }

  /** Returns the path of a file that the scenario names relative to its own directory. */
  pathOf(name: string): string {
    if (name.startsWith('/')) return name
    const parts: string[] = []
    for (const part of [...this.file.split('/').slice(0, -1), ...name.split('/')]) {
      if (part === '..' && !['..', '', undefined].includes(parts.at(-1))) parts.pop()
      else if (part !== '.') parts.push(part)
    }
    return parts.join('/')
  }

  /** Like `ParseOptions.read`, and remembers the text. */
  readonly read = (name: string): string | undefined => {
    const text = this.options.read(name)
    if (text !== undefined) this.texts.set(this.pathOf(name), text)
    return text
  }

  /**
   * Returns the arguments for `parseScenario` that read the scenario with some files replaced.
   * @param patched The new text of each replaced file, by path.
   */
  withFiles(patched: ReadonlyMap<string, string>): readonly [text: string, options: FileAccess] {
    const textOf = (path: string) => patched.get(path) ?? this.texts.get(path)
    return [textOf(this.file) ?? '', { ...this.options, read: (name) => textOf(this.pathOf(name)) }]
  }
}

/**
 * The source of each scenario that `parseScenario` returned. The source is not a field of `Scenario`,
 * because a changed copy, such as a shrunk scenario, no longer corresponds to the text.
 */
export const SCENARIO_SOURCES = new WeakMap<Scenario, ScenarioSource>()
