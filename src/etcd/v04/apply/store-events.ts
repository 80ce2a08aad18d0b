import type { Face } from '../../shared/store-events.ts'
import { renderEvent } from '../../v2store/render.ts'

/** Clients see the whole key space as it is. */
export const KEYS: Face = { namespace: '', render: (event) => renderEvent(event) }
