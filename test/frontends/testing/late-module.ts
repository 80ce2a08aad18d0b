// A module that only the body of a test imports. It imports nothing itself: in the longer suites, that
// would go through tsx, for which virtual time does not wait.

export const isLoaded = true
