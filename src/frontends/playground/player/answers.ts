// The reader's answers to questions. They last as long as the browser's tab, like its edits.

import { signal } from '@preact/signals'
import { runSpec } from '../state.ts'
import { readStored, writeStored } from '../storage.ts'

/** The text of the chosen answer, by the name of the scenario and the text of the question. */
const answers = signal(readStored<Readonly<Record<string, string>>>('answers') ?? {})

const keyOf = (ask: string): string => `${runSpec.value.scenarioName} ${ask}`

export const findAnswer = (ask: string): string | undefined => answers.value[keyOf(ask)]

export function storeAnswer(ask: string, answer: string): void {
  answers.value = { ...answers.value, [keyOf(ask)]: answer }
  writeStored('answers', answers.value)
}
