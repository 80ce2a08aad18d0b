/** A group of related scenarios in the scenario menu. */
export interface Lesson {
  readonly title: string
  readonly scenarios: readonly {
    readonly name: string
    readonly title: string
    readonly etcdVersion?: string
  }[]
}
