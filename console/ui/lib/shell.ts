// Shell quoting for the commands that pages show. Users paste these commands without checking them.

// quote joins words into one shell command. It returns undefined if a word contains a control character, because a
// terminal interprets those before the shell sees any quotes. It also refuses bidirectional overrides, which disguise
// text.
export function quote(words: string[]): string | undefined {
  if (words.some(w => /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u.test(w))) return undefined
  // A backslash also goes outside the quotes. Inside them, fish would let it escape the closing quote.
  return words.map(w => (/^[\w./-][\w@%+=:,./-]*$/.test(w) ? w : `'${w.replace(/['\\]/g, "'\\$&'")}'`)).join(' ')
}

// flags omits undefined values. A value that starts with "-" is joined to its flag with "=".
export const flags = (of: Record<string, string | number | undefined>): string[] =>
  Object.entries(of).flatMap(([name, value]) =>
    value === undefined ? [] : String(value).startsWith('-') ? [`--${name}=${value}`] : ['--' + name, String(value)]
  )
