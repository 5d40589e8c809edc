// Tests the built site in Chromium.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, type TestContext, test } from 'node:test'
import { builtFolder, repositoryFolder } from '../src/folders.ts'
import { search, start } from './browser.ts'

const site = await start()
after(site.stop)

const built = readdirSync(builtFolder, { recursive: true, encoding: 'utf8' })

test('the search box finds a page and leads to it', async t => {
  const page = await site.open(t, '/')
  const results = await search(page, 'unrouted messages')
  await results.and(page.locator('[href^="/docs/health.html#"]')).first().click()
  await page.locator('main h1', { hasText: /health/i }).waitFor()
})

test('the search box finds the page that defines a metric', async t => {
  const results = await search(await site.open(t, '/'), 'inboxd_breaker_open')
  const links = await results.evaluateAll(all => all.slice(0, 3).map(link => link.getAttribute('href')))
  assert.match(links.join(' '), /\/docs\/metrics\.html/)
})

/** hits returns the links that a search finds, best first. */
async function hits(t: TestContext, query: string): Promise<Array<string | null>> {
  const results = await search(await site.open(t, '/'), query)
  return results.evaluateAll(all => all.map(link => link.getAttribute('href')))
}

test('the search ignores stop words', async t => {
  assert.deepEqual(await hits(t, 'How do I rotate the secret'), await hits(t, 'rotate secret'))
})

for (const [query, page] of Object.entries({
  stripe: '/docs/providers/stripe.html',
  'how to rotate a secret': '/docs/guides/rotate-a-secret.html', // not the API
  kafka: '/docs/queues.html' // not the design
})) {
  test(`the first hit for "${query}" is on ${page}`, async t => {
    const [first] = await hits(t, query)
    assert.equal(first?.split('#')[0], page)
  })
}

test('each command and each provider has a page', () => {
  const commands = readFileSync(join(repositoryFolder, 'docs/commands.md'), 'utf8').match(/(?<=^### )inboxd .*/gm) ?? []
  const sheets = readdirSync(join(repositoryFolder, 'providers/sheets')).filter(file => file.endsWith('.yaml'))
  assert.ok(commands.length > 0 && sheets.length > 0)
  const wanted = [
    ...commands.map(command => `docs/commands/${command.replaceAll(' ', '-')}.html`),
    ...sheets.map(sheet => `docs/providers/${sheet.replace(/yaml$/, 'html')}`)
  ]
  assert.deepEqual(
    wanted.filter(path => !built.includes(path)),
    []
  )
})

test('all links and anchors of the built pages exist, and no page loads from another host', async t => {
  const page = await site.open(t, '/')
  const problems = await page.evaluate(async files => {
    const pages = new Map<string, Document>()
    for (const file of files.filter(name => name.endsWith('.html'))) {
      pages.set(file, new DOMParser().parseFromString(await (await fetch(`/${file}`)).text(), 'text/html'))
    }
    const found: string[] = []
    for (const [file, html] of pages) {
      for (const element of html.querySelectorAll('[href], [src]')) {
        const url = new URL(element.getAttribute('href') ?? element.getAttribute('src') ?? '', `${origin}/${file}`)
        if (url.protocol === 'data:' || (url.origin !== origin && element.tagName === 'A')) continue
        const target = decodeURIComponent(url.pathname).replace(/\/$/, '/index.html').slice(1)
        const anchor = decodeURIComponent(url.hash.slice(1))
        if (
          url.origin !== origin ||
          !files.includes(target) ||
          (anchor && !pages.get(target)?.getElementById(anchor))
        ) {
          found.push(`${file}: ${url}`)
        }
      }
    }
    return found
  }, built)
  assert.deepEqual(problems, [])
})

test("a command's output is labelled, touches the command, and has no copy button", async t => {
  const page = await site.open(t, '/docs/tutorial.html')
  const output = page.getByRole('figure', { name: 'Output' }).first()
  const command = output.locator('xpath=preceding-sibling::*[1]')
  const [above, below] = [await command.boundingBox(), await output.boundingBox()]
  assert.ok(above && below)
  assert.deepEqual([below.x, below.width, Math.round(below.y - above.y - above.height)], [above.x, above.width, 0])
  assert.deepEqual([await command.locator('button').count(), await output.locator('button').count()], [1, 0])
})

const pictures = process.env.INBOXD_TEST_PICTURES
const samples = {
  start: '/',
  index: '/docs/',
  tutorial: '/docs/tutorial.html',
  command: '/docs/commands/inboxd-listen.html',
  provider: '/docs/providers/stripe.html',
  api: '/api/sources.html'
}

for (const width of [1440, 390]) {
  for (const colorScheme of ['light', 'dark'] as const) {
    test(`pages fit a ${colorScheme} screen of ${width} pixels`, async t => {
      for (const [name, path] of Object.entries({ ...samples, search: '/' })) {
        const page = await site.open(t, path, { viewport: { width, height: 900 }, colorScheme })
        if (name === 'search') await search(page, 'unrouted')
        assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width, `${name} is too wide`)
        const picture = `${pictures}/${name}-${width}-${colorScheme}.png`
        if (pictures) await page.screenshot({ path: picture, animations: 'disabled' })
      }
    })
  }
}
