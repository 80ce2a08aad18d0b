// This file has no imports, so the CLI can list the formats without loading the simulator.

export const EXPORT_FORMATS = ['plantuml', 'shiviz', 'perfetto', 'svg', 'jepsen'] as const
