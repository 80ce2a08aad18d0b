/** Whether a value is one of the options. The compiler rejects an option that the value's type does not have. */
export const isOneOf = <T>(value: T, ...options: readonly NoInfer<T>[]): boolean =>
  options.includes(value)
