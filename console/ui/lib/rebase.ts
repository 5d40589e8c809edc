// Keeping a colleague's changes to a list that the user has edited.

// rebasedList applies to the current list what the user has added to the opened one, and removed from it.
export function rebasedList(opened: string[], typed: string[], current: string[]): string[] {
  const isRemoved = (item: string) => opened.includes(item) && !typed.includes(item)
  const added = typed.filter(item => !opened.includes(item))
  return [...new Set([...current.filter(item => !isRemoved(item)), ...added])]
}
