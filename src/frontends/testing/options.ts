import { throwIssue } from '../../base/errors.ts'
import { findClosestName } from '../../base/text/suggest.ts'

/** The keys of an options type. The compiler checks that none is missing. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>

/**
 * Rejects unknown options. In a JavaScript test, a misspelt option would otherwise be ignored
 * silently.
 * @param callee The function that takes the options, for the error message.
 * @throws {SimError} TESTING_BAD_OPTION.
 */
export function validateOptions<Options extends object>(
  callee: string,
  options: Options,
  known: OptionNames<NoInfer<Options>>,
): void {
  const names = Object.keys(known)
  if (typeof options !== 'object' || options === null) {
    throwIssue({
      code: 'TESTING_BAD_OPTION',
      message: `The options of ${callee} are not an object.`,
      hint: `Pass {} or an object with some of ${names.join(', ')}.`,
    })
  }
  const unknown = Object.keys(options).find((name) => !names.includes(name))
  if (unknown === undefined) return
  const suggestion = findClosestName(unknown, names)
  throwIssue({
    code: 'TESTING_BAD_OPTION',
    message: `Unknown option "${unknown}" of ${callee}.`,
    hint: suggestion ? `Did you mean "${suggestion}"?` : `Use one of ${names.join(', ')}.`,
  })
}
