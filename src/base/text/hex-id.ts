/** Formats a decimal ID in hex, as `etcdctl` prints it. */
export const formatHexId = (decimal: string): string =>
  BigInt.asUintN(64, BigInt(decimal)).toString(16)

/** Formats a decimal lease ID as 16 zero-padded hex digits. */
export const formatLeaseId = (decimal: string): string => formatHexId(decimal).padStart(16, '0')
