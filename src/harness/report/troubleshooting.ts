import { TROUBLESHOOTING_HEADINGS } from './troubleshooting-headings.ts'

/** An entry of the troubleshooting page. */
export interface TroubleshootingEntry {
  /** The text of etcd's message, as the entry's heading has it. */
  readonly message: string
  /** The fragment that leads to the entry in docs/troubleshooting/README.md. */
  readonly anchor: string
}

const ENTRIES_BY_LENGTH = Object.entries(TROUBLESHOOTING_HEADINGS)
  .map(([message, anchor]) => ({ message, anchor }))
  .sort((a, b) => b.message.length - a.message.length)

/** Returns the entry with the longest message that occurs in a text. */
export const findEntry = (text: string): TroubleshootingEntry | undefined =>
  ENTRIES_BY_LENGTH.find(({ message }) => text.includes(message))
