/** Formats a number with a noun that has a regular plural: "1 member", "3 members". */
export const formatCount = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`
