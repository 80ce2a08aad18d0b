/** An error returned by a datadriven command. Its message is part of the expected output. */
export class CommandError extends Error {
  constructor(text: string) {
    super(text)
    this.name = 'CommandError'
  }
}
