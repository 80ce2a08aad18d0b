/** Stories that belong together. */
export interface Lesson {
  readonly title: string
  readonly stories: readonly { readonly name: string; readonly title: string }[]
}
