import { visitAs } from './every-page.mjs'
import { test } from './suite.mjs'

test('every page, as an admin', t => visitAs(t, ['admin']))
