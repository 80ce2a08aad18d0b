/** Returns true for etcd server programs such as `etcd` and `etcd2`, and false for `etcdctl`. */
export const isEtcd = (program: string): boolean =>
  program.startsWith('etcd') && program !== 'etcdctl'
