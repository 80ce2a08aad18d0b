import type { ClientRow } from '../../harness/report/calls.ts'

/** Something that an application did or saw, or the start or end of a fault. */
export type TimelineRow = Omit<ClientRow, 'kind'> & { readonly kind: ClientRow['kind'] | 'fault' }
