/**
 * Maximum input length in characters (1 MiB). In its own file so that importing it does not load
 * the YAML parser.
 */
export const MAX_TEXT_LENGTH = 1_048_576
