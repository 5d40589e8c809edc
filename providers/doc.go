// Package providers verifies a webhook request and extracts its messages. A sheet (sheets/*.yaml, embedded) describes
// one vendor. A source names a sheet, and Catalog.Configure compiles the sheet with the source's secrets and settings
// into a Verifier.
//
// # Places
//
// A place is the location of a text in a request. A place has no value if its text is missing, empty or repeated.
//
// A document may begin with a byte order mark (RFC 8259, section 8.1), which stays in the message's body. Bodies in
// gzip or zlib, and JSON in UTF-16, are decoded before places are read. The exception is the place body under signed
// and require, which means the received bytes.
//
//	header:Stripe-Signature         a header
//	header:svix-id|webhook-id       the first of these headers that the request has
//	headers:X-Sig-                  every header with this prefix; only for signatures
//	headers_except:Date|X-B3-*      a hash of all headers that match none of these globs; only in a list under apart
//	headers_listed:h                the values of the headers that the pair h lists, joined by dots; only in signed
//	query:token                     a query parameter
//	form:sign                       a field of a URL-encoded or multipart body
//	form_sorted                     all fields sorted by name; names and values without separators
//	form_joined:sign|sign_type      all fields except these, sorted by name, as a=1&b=2 with decoded values
//	form_texts:sign                 only the values of the same fields, as 1|2
//	form_listed:keys|secret         like form_joined, for the comma-separated fields that the field keys lists, and
//	                                secret=… with the secret being tried; only in signed of the scheme digest
//	json:data.object.id             members joined by dots; [2] is an element; json:$ is the whole document;
//	                                \ escapes a dot or bracket in a name
//	cloudevent:id                   an attribute of a CloudEvent in structured mode, which is a JSON object with a
//	                                specversion in a request without the header Ce-Id
//	payload:notification.kind       like json, in the document that the key payload extracts; for XML, elements from
//	                                the root, with @ before an attribute: order.item@number; * is a root of any name
//	opened:email                    like json, in a token's claims or a decrypted message
//	pair:t  item:0                  a pair or a list element in the signature's place
//	body  method  path              the raw body; the HTTP method; the URL's path
//	url                             the source's public URL with the request's query
//	url:with_port                   the URL with its port, by default 443 or 80
//	url:without_port                the URL without its port
//	url:decoded                     the URL with the characters :/?@!$'()*,; unescaped
//	config:name                     a value that the source sets under config
//	topic                           the Kafka topic that the source reads; only in conditions
//	secret                          the secret being tried; only in signed of the scheme digest
//	sha256:PLACE  crc32:PLACE       a checksum, in lower-case hex and in decimal respectively
//	trim:PLACE  lower:PLACE         the text without surrounding white space; the text in lower case
//	basename:PLACE                  the text after the last slash, such as the id in a URL; in ids, types and keys
//	root:PLACE                      the name of a JSON object's only member or of an XML root; not in ids and keys
//	hmac:PLACE                      the source's HMAC of the text, in hex; only in a handshake's answer
//	fresh                           a new random text for each request; only in ids
//
// form_joined and form_listed have no value if a field's value contains &name= with a name that could be the next
// field, because an attacker may have merged two fields. The suffix ;free_text=a|b exempts the fields a and b.
//
// # Templates
//
// A template is a text with places in braces: "{pair:t}.{body}". It has no value if one of its places has none. A part
// in double brackets is optional: in "[[id:{query:id};]]ts:{pair:ts}", the first half is omitted if there is no id.
// {{ and }} are literal braces.
//
// If a key takes a list of templates, the first one that has a value is used. The templates for a message's id, type,
// keys and time may also be written as {text: TEMPLATE, when: CONDITIONS}. Such a template has no value in a request
// that fails the conditions.
//
// In an id or a key, null, white space, {} and [] count as missing. Other content is unusable but not missing: an
// array, an object, a repeated name, an unpaired surrogate, a line feed under fields, or more than 512 bytes. Its raw
// bytes still distinguish messages, which later templates may not. An id is therefore derived from both. A key is
// stored with a hash if the place has a single text, and is omitted otherwise.
//
// # Conditions
//
// A condition has a value, which is a template or a list of templates, and one of these keys:
//
//	equals      a template
//	among       a list, config:name or secret:name; a config that isn't set allows any text
//	not_among   a list
//	matches     a regular expression for the whole text
//	without     a text that the value must not contain
//	outside     a template whose text must not contain the value, in any case and without the value's quotes
//	present     true or false; white space counts as absent
//
// With the key when, a list of conditions, the condition applies only to requests that meet those.
//
// # Sheets
//
// A sheet has these keys:
//
//	name, about       the provider's name, and one or two lines on how an operator sets it up
//	facts             shown in docs/providers.md: vendor, timeout, retries (in whole sentences), missed (what becomes
//	                  of an event after the last retry, or how to get it), pitfalls, sources, category (payment,
//	                  subscription, logistics, platform, generic), sure (verified, partly, unverified), checked (date
//	                  and against: when the sheet was read against all of the vendor's notifications, and the documents
//	                  and libraries that were read). details are lesser pitfalls, which that page omits. Without a
//	                  default, its command names example_variant. With no_retries: true, a source warns of settings
//	                  that refuse requests
//	variants          for each name, the keys in which this signature scheme differs from the sheet. A variant with
//	                  replaces: NAME overrides that earlier variant. NAME still works, but is no longer listed
//	default           the variant of a new source that names none; no other variant should replace it. A source has
//	                  exactly one variant; no other is tried
//	unnamed           the variant of sources that were stored without one while the default was different. It keeps
//	                  the ids and types that their handlers know
//	settings          the dotted keys that a source may set. Every source may set biz_key, config, duplicate,
//	                  items.split, keep_query, ordering_key, timestamp.tolerance, url_check, and the rule under answer
//	secrets           for each name, what the secret is and where to find it. The first secret is entered as is.
//	                  Another is entered as name=secret and read as secret:name. Instead of the text, an object may have:
//	                    about        the text
//	                    begins       the prefix of all secrets that the vendor generates, or a list of prefixes
//	                    not          values that users enter by mistake, each a regular expression for a whole word
//	                  Set begins and not only if the vendor's documentation is clear about them
//	config            for each name, {about, required, default, example}: a text or list that the source provides
//	signature           scheme       see below
//	                    algorithm    for hmac and digest
//	                    key          how a secret of hmac, digest or token becomes the key: utf8, hex, whsec-base64,
//	                                 userpass, md5, … For hmac, a list: every secret must fit the first format, which
//	                                 signs samples, and is also tried in each other format that it fits
//	                    in           the signature's place, or a list of possible places
//	                    prefix       the text before the signature, or a list of possible prefixes
//	                    encoding     hex, hex-lower, hex-upper, base64, base64url
//	                    pairs        between and within (separators), name (of the signatures; * for all), strict
//	                    list         between (separator), from (the index of the first signature)
//	                    repeated     several lines of the header are accepted
//	                    several      the vendor's libraries accept several pairs or list elements, of which one matches.
//	                                 During a rotation, handlers with as_provider then get a signature for each secret
//	                    query_order  any: the vendor may sign a query of up to 5 parameters in a different order
//	                    each         the json place of an array whose elements are signed individually; json places
//	                                 then refer to the element
//	                    unsigned     conditions that identify an element that the vendor never signs; it becomes an
//	                                 unverified message without keys
//	                    key_id       a place; only the secret entered as "ID SECRET" with this id is tried
//	                    jwks         the https URL of the vendor's keys, for sources without keys
//	signed            the template of the signed bytes, or a list of possible templates; it must contain {body}
//	body_unsigned     true if the vendor doesn't sign the body
//	unsigned_places   unsigned places on which an id, type or key deliberately depends; body means the whole body.
//	                  CheckWarnings reports places that are missing from this list
//	warnings          texts on how messages can be forged or missed, and how to prevent it. Sources show them
//	path_token        true if others than the vendor can get a valid signature, so that each new source needs a secret
//	                  URL. One that accepts unsigned requests gets it anyway. inboxd connect also gives one for an
//	                  unsigned body, id, type or key, and without this key if a warning has the words "path token"
//	also_unsigned     true if the vendor also sends unsigned requests, so that a few of them don't make a source fail.
//	                  It applies to all variants. The default is that of the built-in sheet of the same name, or false.
//	                  An object also accepts one kind of them at a secret URL: when (conditions) and message_type
//	                  (templates). Such a message has a random id, no keys, and "unverified." before its type
//	decisions         about: the requests whose answer the vendor acts on, so that inboxd can't answer for the app.
//	                  connect and doctor warn of them. With types (globs), doctor does so only after one has arrived
//	advice            what an unchanged app may need, with the command for it. connect prints these texts, with the
//	                  names in place of $source and $handler. Put $run before a final command; the console omits that
//	caveats           like advice, but for every app, such as repeats that inboxd can't recognise. Each new handler
//	                  shows them
//	setup               url_as       how the app gives the vendor its URL, such as "each order's notifyUrl". connect
//	                                 and the provider's page then say so
//	                    or_dashboard true if the URL can also be entered at the vendor
//	                    keep_query   what connect stores as a new source's keep_query
//	                    order_needs  the additional secret without which messages have no ordering key
//	                    config       for each config with fixed values: among (the values), in_tests (further ones),
//	                                 all (a word that is stored as the list among). A new value must include one of them
//	url_without       words in lower case that the vendor refuses in a URL
//	timestamp           in           a signed place, or a place in the token
//	                    unit         s, ms, s-or-ms, date (UTC by default), utc+3, utc+5:30, utc+6, utc+7, utc+8
//	                    tolerance    a duration that applies in both directions, or off
//	                    ahead        ignore: accept timestamps in the future
//	                    optional     accept requests without a timestamp
//	                  For a jwt with an expiry time, set only tolerance and ahead
//	sent_at           the place of a time of sending that inboxd doesn't check. as_provider replaces it
//	other_signatures  signatures with the same secret that inboxd doesn't check, and that as_provider makes too. Each has
//	                  its own signature, signed, timestamp and require. With when, only some requests have it
//	require           conditions that an authentic request must meet
//	payload           an embedded document: in (a place), encoding (plain, base64, base64url), format (json, xml)
//	message_id        templates for the message's id, preferably from signed places. {fields: [PLACE, …]} hashes the
//	                  texts of several places; a place that ends in ? is optional. Next to text or fields, the
//	                  template apart adds a suffix after ~ that distinguishes messages with the same id. It may
//	                  also be a list like fields, in which sha256:PLACE is allowed too
//	message_type      templates for the type
//	ordering_key      templates for the ordering key
//	parent_key        templates for the ordering key of a message's parent, such as a refund's payment. If one has a
//	                  value, the message is stored with that key. Lateness and the word ordering_key under object still
//	                  use the message's own key. A source that sets ordering_key has no parent key
//	ordering_spans    repository, channel or account, if the ordering key next to it stands for a whole one
//	object            rules for the object whose state a message carries: types (globs) and from (templates for its id,
//	                  or the word ordering_key). The first rule with the message's type applies. The value of
//	                  tenant_key is part of the object. In a sheet of your own, the default is the ordering key
//	states            the events that an app can get twice without harm; {} in a variant removes them:
//	                    types        the types that carry only a state. Each needs an object and an event time
//	                    first, last  the types that create and end the object, which decide at equal event times
//	                    belongs_to   templates for the id of such an object in any event about it, such as an invoice
//	                    customer     templates for the customer, whose value must also be that of a lookup key
//	                    status       templates; an object's events with the same time and status are one change
//	per_tenant        the places with ids that the vendor counts for each tenant. Ordering and business keys that read
//	                  one are compared only within a tenant. Lanes are separate unless the source replaces tenant_key
//	partly_per_tenant the same for places where most ids are unique. It applies only with the suggested tenant key,
//	                  and tenants then share their lanes
//	biz_key           types (globs of the message types to deliver once per key), from (templates for the key),
//	                  scope (sources with the same scope share their keys). A sheet only suggests types and from:
//	                  a source has business keys only if its settings list types
//	lookup_keys       templates for the values that people search for. They apply to every source, which can add its
//	                  own in its field lookup_keys
//	event_time        from (templates), unit (or a list; the first that can parse the text is used). A time before
//	                  1971 or more than a day after the request is ignored
//	tenant_key        the template that a new source gets as its tenant key
//	duplicate         the rule for a known id with a different body: own_message (true, or conditions: it is a separate
//	                  message), without (json places, URL-encoded fields or query parameters that the comparison ignores)
//	items             in (the json place of an array; json:$ if the body is the array), split (true: each element is a
//	                  message, and places in the body refer to the element), and any of the keys above that differ
//	                  for an element. A request with an empty array is one message. With optional: true, so is a request
//	                  without the array. Without split, a request is also routed by the type of each element: the one
//	                  that the request would have with that element first. If message_type doesn't read the first
//	                  element, it is the type that the element would have with split
//	handshake         a list of:
//	                    when         conditions that identify the handshake
//	                    signed       it is signed like a message
//	                    require      conditions that it must meet
//	                    confirm      an operator must confirm it at the provider
//	                    grants       the name of a secret with ID:SECRET pairs. The handshake is an OAuth 2.0 token
//	                                 endpoint, which gives these clients a token derived from the source's
//	                    answer       status, content_type, and templates under headers, body or json
//	keep_query        the names of query parameters that are stored although they look like credentials
//	url_check         true: GET and HEAD get 200 unless a handshake matches, and nothing is stored
//	answer            the response that the provider expects: status, content_type, headers, body;
//	                  deadline (a little less than the provider's timeout); refused (the response to a wrong signature)
//	                  The rule for the body of an app's 200 has these keys, which docs/sheets.md explains: accepted,
//	                  accepted_for and failed (conditions); accepted_text and failed_text
//	body_limit        the size of the vendor's largest body in bytes, if it may exceed a server's default limit
//	sample            a test request: message_type, content_type, headers, query, opened, payload, body. Placeholders:
//	                  $id, $type, $time (RFC 3339), $beijing, $unix, $unix_ms, $path, $config.name; $payload,
//	                  $signature and $sealed in a body; the body's $sha256 in query and opened. objects is a list of
//	                  types (globs) and object; the first match replaces $object in a body
//	ping              the request that tests a handler with as_provider, with the keys of sample. It is signed, so it
//	                  must be the vendor's own test event, or report nothing that an app could act on. Its
//	                  message_type is inboxd.ping by default
//	events            the vendor's list of past events, which Catalog.EventList reads. docs/sheets.md lists its keys
//	                  and places. Neither a variant nor a source's settings can change it
//
// Headers are read as RFC 9110 allows them to be written. The scheme name in Authorization is case-insensitive. A proxy
// may have split a signature at its commas and joined it again. Identical lines of a header count as one.
//
// # Schemes
//
//	hmac, digest                      a hash of the signed bytes with a secret
//	rsa, ecdsa, ed25519               a signature of the signed bytes with the vendor's private key: RSA (PKCS #1 v1.5)
//	                                  or ECDSA on P-256, both with SHA-256, or Ed25519
//	jwt-rs256, jwt-es256, jwt-hs256   a token (RFC 7519) with exactly this algorithm. It authenticates the sender, and
//	                                  require must check its claims
//	token                             the secret itself
//	paytm                             a salted hash of the signed bytes, encrypted with the secret
//	paypal, sns                       rsa with the certificate whose URL is the key_id
//	wechatpay                         rsa, with an encrypted message
//	app-store                         Apple's token, which includes its certificates
//	none                              nothing is verified
//
// Public keys may be entered in any form that keys.Parse reads. A source with the private key can sign samples.
//
// A source's settings are the same keys, in JSON. The settings override the variant, and the variant overrides the
// sheet.
//
// It is a part of the server, and promises nothing to other programs. They use the package program.
package providers
