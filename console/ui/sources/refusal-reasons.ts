// The reasons for which a request is refused.

const words: Record<string, string> = {
  no_signature: 'Not signed',
  malformed_signature: 'Malformed signature',
  signed_part_missing: 'A signed part is missing',
  signature_mismatch: 'Signed with another secret',
  unknown_key: 'Signed with an unknown key',
  key_unavailable: 'The vendor’s key can’t be fetched',
  timestamp_missing: 'No timestamp',
  timestamp_malformed: 'Malformed timestamp',
  timestamp_too_old: 'Timestamp too old',
  timestamp_too_new: 'Timestamp in the future',
  malformed_body: 'The body can’t be read',
  no_message_id: 'No message id',
  too_large: 'Too large after decompression',
  too_many_items: 'Too many items for the server’s memory',
  requirement_failed: 'For another account',
  handshake_refused: 'A handshake for another account',
  address: 'Address not allowed',
  basic_auth: 'Wrong user or password',
  needs_confirmation: 'Needs confirmation',
  different_body: 'Known id with a different body, query, path or type',
  source_disabled: 'The source was disabled',
  repeated: 'Probably a retry of an accepted request',
  source_deleted: 'The source was deleted',
  refused: 'Can’t be stored'
}

export const reasonLabel = (reason: string): string => (Object.hasOwn(words, reason) ? words[reason]! : reason)

// reasonInBrief words a finding's reason. A finding also counts requests that never reach the quarantine. Most of their
// reasons have no label, and too_large then also means the body limit.
export function reasonInBrief(reason: string): string {
  const hasLabel = Object.hasOwn(words, reason) && reason !== 'too_large'
  const label = hasLabel ? words[reason]! : reason.replaceAll('_', ' ')
  return label.charAt(0).toLowerCase() + label.slice(1)
}

// secretReasons are the refusal reasons that a different secret can fix.
export const secretReasons = ['signature_mismatch', 'unknown_key']
