import type { V2StoreAdapter } from '../../shared/store-events.ts'
import { renderStoreEvent } from '../../v2store/render.ts'

/** etcd 0.4 exposes the whole store to clients, with no namespace prefix. */
export const STORE_ADAPTER: V2StoreAdapter = {
  namespace: '',
  render: (event) => renderStoreEvent(event),
}
