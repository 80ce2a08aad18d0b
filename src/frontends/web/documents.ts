/** Name of the story's own text among the texts that can be edited. */
export const STORY = 'story'
