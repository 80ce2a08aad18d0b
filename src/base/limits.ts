// Limits on the size of input that several front ends share. docs/reference/limits.md is generated
// from these, and from the limits that belong to one module (scripts/docs/limits.ts).

export const MEBIBYTE = 1_048_576

/** A larger file cannot be a scenario or user-data, so it is not read. */
export const MAX_DOCUMENT_BYTES = 4 * MEBIBYTE
/** A steps file or the body of a request. */
export const MAX_DATA_FILE_BYTES = 128 * MEBIBYTE
/** What gzip data in user-data may expand to. */
export const MAX_DECOMPRESSED_BYTES = 8 * MEBIBYTE
/** A report, resume file or gzipped trace, which is read at once. V8 has no strings beyond 512 MiB. */
export const MAX_RESULT_FILE_BYTES = 500 * MEBIBYTE
/** The header is the longest line, since it holds the scenario's files. */
export const MAX_TRACE_LINE_BYTES = 256 * MEBIBYTE
/** The playground keeps the whole text of a file. */
export const MAX_PAGE_FILE_BYTES = 128 * MEBIBYTE
/** Each added step is validated against all earlier ones. */
export const MAX_LINK_STEPS = 1000
/** The files in a chain of `extends`. A system follows at most 32 to 40 links in one path. */
export const MAX_BASES = 30
/** The key `hosts`, whose machines share one subnet. */
export const MAX_LISTED_HOSTS = 254
/** `repeat` with `every: 0s`. More requests would look like a loop in which time is stuck. */
export const MAX_SIMULTANEOUS_REQUESTS = 10_000

export const formatMebibytes = (bytes: number): string => `${bytes / MEBIBYTE} MiB`
