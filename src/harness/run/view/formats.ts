// Names that a command line knows before anything is simulated: this file loads nothing.

/** Formats of other programs in which a run can be told. */
export const EXPORTS = ['plantuml', 'shiviz', 'perfetto', 'svg', 'jepsen'] as const
