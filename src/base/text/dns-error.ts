/** Matches the errors with which etcd exits after a lookup that failed or gave a wrong address. */
export const DNS_ERROR = /lookup \S+: |in SRV records|resolved urls: /
