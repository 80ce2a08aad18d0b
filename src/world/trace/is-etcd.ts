/** Whether a program is a server that clusters: `etcd`, `etcd2` or the like, and not its client. */
export const isEtcd = (program: string): boolean =>
  program.startsWith('etcd') && program !== 'etcdctl'
