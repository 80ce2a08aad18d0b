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

/** Returns the last value of a flag that is not boolean, or else that of its variable. */
export function readSetting(
  flag: string,
  args: readonly string[],
  environment: ReadonlyMap<string, string>,
): string | undefined {
  const index = args.findLastIndex((arg) => flagOfArgument(arg) === flag)
  const arg = args[index]
  if (arg === undefined) return environment.get(variableOf(flag))
  return arg.includes('=') ? arg.slice(arg.indexOf('=') + 1) : args[index + 1]
}
