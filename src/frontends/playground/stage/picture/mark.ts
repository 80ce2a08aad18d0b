// Ties the highlighted words of a caption to the marked thing of its picture.

import { computed, signal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { Subject } from '../../../../analysis/render/playback/subjects.ts'
import { currentFrame, cursor, playback, stepIndex } from '../../state.ts'
import { pictureStep } from '../raft/state.ts'

/** The clause that describes the current frame. */
const clause = computed(() => {
  const { clauses = [], last = 0 } = playback.value.stops[stepIndex.value] ?? {}
  if (cursor.value === 0 || cursor.value > last) return undefined
  return clauses.findLast(({ seq }) => seq <= currentFrame.value.seq)
})

const markedWords = signal<string | undefined>(undefined)

/** The words that the caption highlights. Under a picture, only those whose subject it has marked. */
export const highlight = computed(() =>
  pictureStep.value ? markedWords.value : clause.value?.text,
)

/** Returns the attribute that lets an element be marked. */
export const named = (...subjects: Subject[]) => ({ 'data-subject': subjects.join(' ') })

/** Marks the best subject of the current clause among those that the picture has drawn. */
export function useMark() {
  const picture = useRef<SVGSVGElement>(null)
  const { text, subjects = [] } = clause.value ?? {}
  useLayoutEffect(() => {
    const drawn = [...(picture.current?.querySelectorAll<SVGElement>('[data-subject]') ?? [])]
    const find = (name: Subject) =>
      drawn.filter((one) => one.dataset.subject?.split(' ').includes(name))
    const marked = subjects.map((group) => group.flatMap(find)).find(({ length }) => length > 0)
    for (const one of marked ?? []) one.setAttribute('data-marked', '')
    markedWords.value = marked && text
    return () => {
      for (const one of marked ?? []) one.removeAttribute('data-marked')
    }
  })
  return picture
}
