/** Returns true for etcd server programs such as `etcd` and `etcd2`, and false for its tools. */
export const isEtcd = (program: string): boolean =>
  program.startsWith('etcd') && program !== 'etcdctl' && program !== 'etcdutl'
