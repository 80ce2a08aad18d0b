import { formatEventText } from '../../src/harness/report/format-report.ts'
import type { Report } from '../../src/harness/report/report.ts'

/** Returns the events that a report shows by default, each as its actor and its text. */
export const rowsOf = ({ events, at }: Report): string[] =>
  events.flatMap((event) => (event.isMinor ? [] : `${event.actor} ${formatEventText(event, at)}`))
