// Runs the tests of the files that the arguments name. e2e/internal/browser starts it.
import { test } from 'node:test'
import { close } from './inboxd.mjs'
import { tests } from './suite.mjs'

for (const file of process.argv.slice(2)) await import('./' + file)

// A test spends much of its time waiting for a page's next poll.
test('the console', { concurrency: 4 }, async t => {
  t.after(close)
  await Promise.all(tests.map(({ name, run }) => t.test(name, { concurrency: 1 }, run)))
})
