// The rules of the search. VitePress sends these functions to the browser as text, so they can't use outer names.

/** tokenize keeps a name such as inboxd_breaker_open as one word, because each of its parts is on many pages. */
export const tokenize = (text: string): string[] => text.split(/[^\p{L}\p{N}_]+/u)

/** processTerm drops stop words. Otherwise a long section would come first because it has all words of a question. */
export const processTerm = (term: string): string | null => {
  const stopWords =
    'a an and are as at be by can do does for from how i if in is it its my of on or that the this to was what when ' +
    'where which who why will with you your'
  const word = term.toLowerCase()
  return stopWords.split(' ').includes(word) ? null : word
}

/** prefix lets only the last word be unfinished. A short word would otherwise match all words that begin with it. */
export const prefix = (_word: string, index: number, words: string[]): boolean => index === words.length - 1

/** fuzzy lets only a long word be misspelt. */
export const fuzzy = (word: string): number | false => (word.length > 4 ? 0.2 : false)

/** boostDocument returns the weight of a section in which word was found. url begins with the site's base. */
export const boostDocument = (url: string, word: string): number => {
  // A provider's name is the first word of its page's name. Three sheets are named after ordinary words.
  const provider = /\/docs\/providers\/([a-z\d]+)/.exec(url)?.[1]
  if (provider === word && !['none', 'queue', 'token'].includes(word)) return 2
  if (url.includes('/docs/guides/')) return 1.5
  if (/\/docs\/[a-z-]+\.html/.test(url)) return 1
  if (/\/docs\/(providers|commands)\//.test(url)) return 0.7
  return 0.3
}
