import { parse } from 'yaml'
import { isScenario } from '../../harness/scenario/build.ts'
import { serializeScenario } from '../../harness/scenario/serialize/serialize.ts'
import { hasPrivateUserData } from '../../harness/scenario/user-data-reference.ts'

/** A resolved scenario has its user-data in several places, so it is shown as it would be written. */
export const asWritten = <T>(value: T): T =>
  isScenario(value) && hasPrivateUserData(value.userDataOrigins)
    ? parse(serializeScenario(value).yaml)
    : value
