// Converts between the name of an etcd flag and the environment variable that sets it.

/** Returns `ETCD_DATA_DIR` for `data-dir`. */
export const variableOf = (flag: string): string =>
  `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`

/** Returns `data-dir` for `ETCD_DATA_DIR` and for `DATA_DIR`. */
export const flagOfVariable = (variable: string): string =>
  variable
    .replace(/^ETCD_/, '')
    .toLowerCase()
    .replaceAll('_', '-')

/** Returns the name in `--name`, `-name` or `--name=value`, and '' for any other argument. */
export const flagOfArgument = (arg: string): string => /^--?([^=]+)/.exec(arg)?.[1] ?? ''
