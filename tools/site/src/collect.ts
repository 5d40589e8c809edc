import { posix } from 'node:path'
import { visit } from 'unist-util-visit'
import { apiSource } from './api.ts'
import { type Document, indexPage, pagesOf, readDocument, startPage } from './document.ts'
import { Files } from './files.ts'
import { stringify } from './markdown.ts'
import { type Navigation, navigationOf } from './navigation.ts'
import type { Repository } from './repository.ts'

const designPages = /^(docs\/design\/.*|e2e\/chaos\/README)\.md$/

/** Site is the input of VitePress. */
export interface Site {
  files: Map<string, string | Buffer>
  navigation: Navigation
}

/**
 * collect starts at the README, the other documents beside it, the manual's index and the design documents, and follows
 * all their links. It throws an error that lists the dead links.
 */
export function collect(repository: Repository, api: Document[]): Site {
  const documents = new Map(api.map(document => [document.source, document]))
  const files = new Files(repository)

  function load(source: string): Document {
    const document = documents.get(source) ?? readDocument(source, repository.read(source).toString())
    documents.set(source, document)
    return document
  }

  /** resolve returns a link's URL on the site, or undefined if the link is dead. */
  function resolve(from: Document, url: string): string | undefined {
    if (/^([a-z][a-z\d+.-]*:|\/\/)/i.test(url)) return url
    const [path, anchor] = url.split('#').map(decodeURIComponent)
    const folder = path.startsWith('/') ? '.' : posix.dirname(from.source)
    let source = path === '' ? from.source : posix.join(folder, path).replace(/\/$/, '')
    if (source === apiSource && !api.includes(from)) source = api[0].source
    if (documents.has(source) || (source.endsWith('.md') && repository.files.includes(source))) {
      const document = load(source)
      return anchor ? document.anchors.get(anchor) : `/${document.main.path}`
    }
    return anchor ? undefined : files.publish(source)
  }

  const loadAll = (pattern: RegExp) => repository.files.filter(file => pattern.test(file)).map(load)
  const start = load(startPage)
  const index = load(indexPage)
  const project = loadAll(/^[^/]+\.md$/).filter(document => document !== start)
  const design = loadAll(designPages).sort((a, b) => a.main.title.localeCompare(b.main.title, 'en'))

  const dead = new Set<string>()
  const output: Site['files'] = new Map()
  // The loop also visits the documents that resolve adds.
  for (const document of documents.values()) {
    for (const { path, tree } of pagesOf(document)) {
      visit(tree, node => {
        if (!('url' in node)) return
        const url = resolve(document, node.url)
        if (url === undefined) dead.add(`${document.source}:${node.position?.start.line}: dead link to ${node.url}`)
        else node.url = url
      })
      output.set(path, stringify(tree))
    }
  }
  if (dead.size > 0) throw new Error([...dead].join('\n'))

  const settings = '---\nsearch: false\naside: false\nprev: false\nnext: false\n---\n\n'
  for (const { path, tree } of files.pages.values()) output.set(path, settings + stringify(tree))
  for (const [path, content] of files.copies) output.set(`public/${path}`, content)
  return {
    files: output,
    navigation: navigationOf({ index, documents: [...documents.values()], api, project, design })
  }
}
