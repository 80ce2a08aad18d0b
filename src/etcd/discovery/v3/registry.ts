// The keys of v3 discovery. The service is any etcd with the v3 API:
//
//   /_etcd/registry/TOKEN/_config/size      3
//   /_etcd/registry/TOKEN/members/HEX_ID    NAME=PEER_URL[,NAME=PEER_URL...]
//
// The operator writes the size. The keys have no lease, and etcd never deletes them.

export const V3_REGISTRY_ROOT = '/_etcd/registry'

export const v3SizeKey = (token: string): string => `${V3_REGISTRY_ROOT}/${token}/_config/size`

export const v3MembersPrefix = (token: string): string => `${V3_REGISTRY_ROOT}/${token}/members`
