import type { Link, List, PhrasingContent, Root, RootContent } from 'mdast'
import { toString as textOf } from 'mdast-util-to-string'
import { remark } from 'remark'
import remarkGfm from 'remark-gfm'
import { SKIP, visit } from 'unist-util-visit'

const processor = remark().use(remarkGfm, { tablePipeAlign: false })

export const parse = (text: string): Root => processor.parse(text)

export const stringify = (tree: Root): string => processor.stringify(tree)

export const text = (value: string): PhrasingContent => ({ type: 'text', value })

export const link = (url: string, label: string): Link => ({ type: 'link', url, children: [text(label)] })

export const heading = (title: string): RootContent => ({ type: 'heading', depth: 1, children: [text(title)] })

export const list = (items: PhrasingContent[][]): List => ({
  type: 'list',
  spread: false,
  children: items.map(children => ({ type: 'listItem', children: [{ type: 'paragraph', children }] }))
})

/** titleOf returns the text of the first heading. */
export const titleOf = (tree: Root): string => textOf(tree.children.find(node => node.type === 'heading'))

/**
 * escapeHtml removes comments, and turns all other HTML into text, except <br>. Vue would read <name> as an element.
 */
export function escapeHtml(tree: Root): void {
  visit(tree, 'html', (node, index, parent) => {
    if (parent === undefined || index === undefined || node.value === '<br>') return
    const value = node.value.replace(/<!--.*?-->/gs, '').trim()
    if (value === '') {
      parent.children.splice(index, 1)
      return [SKIP, index]
    }
    const isBlock = ['root', 'listItem', 'blockquote'].includes(parent.type)
    parent.children[index] = isBlock ? { type: 'paragraph', children: [text(value)] } : text(value)
  })
}
