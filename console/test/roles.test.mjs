import { visitAs } from './every-page.mjs'
import { test } from './suite.mjs'

test('every page, as the other roles', t => visitAs(t, ['operate', 'read']))
