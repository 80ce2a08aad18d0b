/** A group of related scenarios in the scenario menu. */
export interface Lesson {
  readonly title: string
  readonly scenarios: readonly {
    readonly name: string
    readonly title: string
    /** Its opening question, which the page shows while it simulates. */
    readonly description?: string | undefined
    readonly etcdVersion?: string
  }[]
}
