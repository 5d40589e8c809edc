import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createMarkdownRenderer } from 'vitepress'
import { readDocument } from '../src/document.ts'
import { siteFolder } from '../src/folders.ts'
import { stringify } from '../src/markdown.ts'
import { plainMarkdown } from '../src/plain-markdown.ts'

const renderer = await createMarkdownRenderer(siteFolder, plainMarkdown)

for (const [markdown, html] of [
  ['The key is {json:id}', 'The key is {json:id}'],
  ['{{ a }} and `{{ b }}`', '&#123;&#123; a }} and <code>&#123;&#123; b }}</code>'],
  ['Use <name> here<br>now', 'Use &lt;name&gt; here<br>now'],
  ['<a href="x">a</a>', '&lt;a href=&quot;x&quot;&gt;a&lt;/a&gt;'],
  ['<name>', '&lt;name&gt;'],
  ['a:smile:b :x:', 'a:smile:b :x:'],
  ['<!-- Code generated. -->\n\nText', 'Text']
]) {
  test(`${JSON.stringify(markdown)} stays text`, () => {
    assert.equal(renderer.render(stringify(readDocument('page.md', markdown).main.tree)), `<p>${html}</p>\n`)
  })
}

const block = (language: string, text: string) => `\`\`\`${language}\n${text}\n\`\`\`\n\n`

test("a text block directly after an sh block is the command's output", () => {
  const html = renderer.render(block('sh', 'ls') + block('text', '<a> {{ b }}'))
  assert.match(html, /<figcaption>Output<\/figcaption><pre[^>]*><samp>&lt;a&gt; &#123;&#123; b }}<\/samp>/)
  assert.equal(html.match(/class="copy"/g)?.length, 1)
})

for (const [name, markdown] of Object.entries({
  'a text block at the start': block('text', 'a'),
  'a text block after a paragraph': `${block('sh', 'ls')}Then:\n\n${block('text', 'a')}`,
  'a text block after another language': block('yaml', 'a: 1') + block('text', 'a'),
  'a second sh block': block('sh', 'ls') + block('sh', 'ls')
})) {
  test(`${name} is no output`, () => assert.doesNotMatch(renderer.render(markdown), /Output/))
}
