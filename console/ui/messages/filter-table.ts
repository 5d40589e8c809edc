// The filters of messages and deliveries, by their names in the API. A test compares this table with
// internal/core/filters.

interface Row {
  flag: string
  // What holds of a selected message, in the sentence "It selects messages that …". The value replaces the %.
  clause: string
  hidden?: string // the clause if the API doesn't keep the value, which can be personal data
  // How the list of messages takes the filter from its URL. A key is a field of a message, and appears as a chip.
  list?: 'choice' | 'key' | 'time'
  words?: string // the label of a chip
}

const table = {
  notices: { flag: 'notices', clause: '' }, // it leaves almost everything selected, so no sentence mentions it
  source: { flag: 'source', clause: 'came from %', list: 'choice' },
  handler: { flag: 'handler', clause: 'were routed to %', list: 'choice' },
  message_type: { flag: 'type', clause: 'have the type %', list: 'choice' },
  message_id: {
    flag: 'message-id',
    clause: 'have the provider’s id %',
    hidden: 'have a given provider’s id',
    words: 'message',
    list: 'key'
  },
  biz_key: {
    flag: 'biz-key',
    clause: 'have the business key %',
    hidden: 'have a given business key',
    words: 'business key',
    list: 'key'
  },
  ordering_key: {
    flag: 'ordering-key',
    clause: 'have the ordering key %',
    hidden: 'have a given ordering key',
    words: 'ordering key',
    list: 'key'
  },
  key: { flag: 'key', clause: 'have the key %', hidden: 'have a given key' },
  tenant: { flag: 'tenant', clause: 'belong to the tenant %', words: 'tenant', list: 'key' },
  error_class: { flag: 'error-class', clause: 'once failed with %' },
  response_status: { flag: 'response-status', clause: 'once got the answer %' },
  last_error_class: { flag: 'last-error-class', clause: 'last failed with %' },
  last_response_status: { flag: 'last-response-status', clause: 'last got the answer %' },
  messages: { flag: 'messages', clause: 'were picked by number (%)', words: 'numbers', list: 'key' },
  except: { flag: 'except', clause: 'weren’t left out by number (%)' },
  from: { flag: 'from', clause: 'were received since %', list: 'time' },
  to: { flag: 'to', clause: 'were received before %', list: 'time' },
  delivered_from: { flag: 'delivered-from', clause: 'were delivered since %', list: 'time' },
  delivered_to: { flag: 'delivered-to', clause: 'were delivered before %', list: 'time' },
  text: { flag: 'text', clause: 'contain %', hidden: 'contain a given text' },
  expression: { flag: 'expression', clause: 'match %', hidden: 'match a given expression' }
} satisfies Record<string, Row>
export type Name = keyof typeof table

export const rows = Object.entries<Row>(table).map(([name, row]) => ({ ...row, name: name as Name }))
export const keys = rows.filter(row => row.list === 'key')
export const listFilters = ['status', ...rows.filter(row => row.list).map(row => row.name)]

// given returns the rows of the filters that are set, with their values as text.
export const given = (filter: Partial<Record<Name, unknown>>) =>
  rows.filter(row => filter[row.name] !== undefined).map(row => ({ ...row, value: String(filter[row.name]) }))
