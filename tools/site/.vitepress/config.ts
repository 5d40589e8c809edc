import { readFileSync } from 'node:fs'
import { defineConfig } from 'vitepress'
import { base, builtFolder, navigationFile, pagesFolder } from '../src/folders.ts'
import type { Navigation } from '../src/navigation.ts'
import { plainMarkdown } from '../src/plain-markdown.ts'
import { boostDocument, fuzzy, prefix, processTerm, tokenize } from '../src/search.ts'

const navigation: Navigation = JSON.parse(readFileSync(navigationFile, 'utf8'))

export default defineConfig({
  title: 'inboxd',
  description: 'A webhook inbox on PostgreSQL',
  lang: 'en',
  base,
  srcDir: pagesFolder,
  srcExclude: ['public/**'],
  outDir: builtFolder,
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  metaChunk: true, // otherwise each page would contain all sidebars
  ignoreDeadLinks: 'localhostLinks',
  markdown: plainMarkdown,
  vite: {
    build: { chunkSizeWarningLimit: 2000 } // the search index is one file, and loads on first use
  },
  themeConfig: {
    ...navigation,
    logo: { src: '/icon.svg', alt: '' },
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: {
          options: { tokenize, processTerm },
          searchOptions: { prefix, fuzzy, boostDocument }
        }
      }
    }
  }
})
