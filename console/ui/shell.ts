// Commands that a page shows are pasted into a shell by somebody who trusts them.

// quote makes words one line for a shell. It returns undefined where one has a control character: a terminal acts
// on those before the shell sees any quotation marks. The same holds for what turns text round, which hides what it says.
export function quote(words: string[]): string | undefined {
  if (words.some(w => /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u.test(w))) return undefined
  // A backslash stands outside the marks, too: inside them fish would let it take the closing one for text.
  return words.map(w => (/^[\w./-][\w@%+=:,./-]*$/.test(w) ? w : `'${w.replace(/['\\]/g, "'\\$&'")}'`)).join(' ')
}

// flags leaves out what isn't given. A value that looks like a flag itself is tied to its name.
export const flags = (of: Record<string, string | number | undefined>): string[] =>
  Object.entries(of).flatMap(([name, value]) =>
    value === undefined ? [] : String(value).startsWith('-') ? [`--${name}=${value}`] : ['--' + name, String(value)]
  )
