/** Formats a number with a noun that has a regular plural: "1 member", "3 members". */
export const formatCount = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`

/** Formats `3 of 10`, or just `3` if the total is infinite. */
export const formatShare = (done: number, total: number): string =>
  total === Infinity ? `${done}` : `${done} of ${total}`
