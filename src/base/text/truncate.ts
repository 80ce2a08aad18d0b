/** Shortens a text to at most `length` characters. A shortened text ends with an ellipsis. */
export const truncate = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length - 1)}…` : text
