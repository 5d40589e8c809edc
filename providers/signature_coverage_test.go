package providers_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Each built-in sheet takes ids, types and keys from signed places, or declares the others.
func TestUnsignedPlacesAreDeclared(t *testing.T) {
	files, err := filepath.Glob("sheets/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("Glob = %q, %v", files, err)
	}
	for _, file := range files {
		warnings, err := providers.CheckWarnings(file)
		if err != nil || len(warnings) > 0 {
			t.Errorf("CheckWarnings(%s) = %v:\n%s", file, err, strings.Join(warnings, "\n"))
		}
	}
}

func TestCheckWarnings(t *testing.T) {
	const (
		hmac   = "signature: {scheme: hmac, algorithm: sha256, key: utf8, in: header:Sig, encoding: hex}\n"
		body   = hmac + "signed: '{body}'\n"
		id     = "message_id: '{json:id}'\n"
		field  = hmac + "signed: '{json:id}'\n"
		listed = "signature: {scheme: digest, algorithm: md5, in: form:sig, encoding: hex}\n" +
			"signed: '{form_listed:keys|secret}'\nmessage_id: '{form:id}'\n"
		digest = hmac + "require: [{value: '{header:Digest}', equals: '{sha256:body}'}]\n" + id
	)
	for _, tt := range []struct{ name, sheet, want string }{
		{"all in the signed body", body + id + "message_type: '{json:type}'", ""},
		{"id in a header", body + "message_id: '{header:Id}'", "message_id: the signature doesn't cover header:Id"},
		{"id in a signed header", hmac + "signed: '{header:Id}.{body}'\nmessage_id: '{header:Id}'", ""},
		{"declared", body + "message_id: '{header:Id}'\nunsigned_places: [header:id]", ""},
		{"declared without need", body + id + "unsigned_places: [header:Id]", "header:Id is signed, or no id"},
		{"type in the query", body + id + "message_type: '{lower:query:type}'", "message_type: the signature doesn't"},
		{"type in a signed URL", hmac + "signed: '{url}{body}'\n" + id + "message_type: '{query:type}'", ""},
		{"ordering key", body + id + "ordering_key: '{header:Key}'", "ordering_key: the signature doesn't"},
		{"business key", body + id + "biz_key: {from: '{header:Key}'}", "biz_key: the signature doesn't"},
		{"a fallback", body + "message_id: ['{json:id}', '{header:Id}']", "header:Id"},
		{"among fields", body + "message_id: {fields: ['json:id', 'header:Id?']}", "header:Id"},
		{"in apart", body + "message_id: {text: '{json:id}', apart: '{header:Id}'}", "header:Id"},
		{
			"in a condition",
			body + id + "message_type: {text: paid, when: [{value: '{header:Paid}', present: true}]}", "header:Paid",
		},
		{"of an item", body + id + "items: {in: 'json:all', message_type: '{header:Type}'}", "header:Type"},
		{"signed in one of two texts", hmac + "signed: ['{header:Id}.{body}', '{body}']\nmessage_id: '{header:Id}'", "Id"},
		{"signed in lower case", hmac + "signed: '{lower:header:Id}.{body}'\nmessage_id: '{header:Id}'", "header:Id"},
		{"another field", field + id + "message_type: '{json:type}'", "json:type"},
		{"hash of a body that is signed in part", field + "message_id: '{sha256:body}'", "cover body"},
		{"another body is its own message", field + id + "duplicate: {own_message: true}", "cover body"},
		{"payload of a signed field", hmac + "signed: '{form:p}'\npayload: {in: form:p}\nmessage_id: '{payload:id}'", ""},
		{"payload of a header", body + "payload: {in: header:P}\nmessage_id: '{payload:id}'", "payload:id"},
		{"left out of a form", hmac + "signed: '{form_joined:sig|id}'\nmessage_id: '{form:id}'", "form:id"},
		{"not necessarily listed", listed, "form:id"},
		{"necessarily listed", listed + "require: [{value: '{form:keys}', matches: '(.*,)?id(,.*)?'}]", ""},
		{"only a CRC", hmac + "signed: '{crc32:body}'\n" + id, "json:id"},
		{"body bound by a signed hash", digest + "signed: '{header:Digest}'", ""},
		{"body bound by an unsigned hash", digest + "signed: '{header:Time}'", "json:id"},
		{"body declared as unsigned", hmac + "signed: '{header:Time}'\nbody_unsigned: true\n" + id, ""},
		{"a token signs nothing", "signature: {scheme: token, in: header:Token}\nmessage_id: '{header:Id}'", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			folder := t.TempDir()
			file := filepath.Join(folder, "own.yaml")
			if err := os.WriteFile(file, []byte("name: own\nabout: A test.\n"+tt.sheet), 0o600); err != nil {
				t.Fatal(err)
			}
			warnings, err := providers.CheckWarnings(file)
			if err != nil || len(warnings) != min(len(tt.want), 1) || !strings.Contains(strings.Join(warnings, ""), tt.want) {
				t.Errorf("CheckWarnings = %q, %v, want %q", warnings, err, tt.want)
			}
			if _, err := providers.Load(folder); err != nil {
				t.Errorf("Load = %v, but a warning must not refuse a sheet", err)
			}
		})
	}
}

func TestSourceWarnings(t *testing.T) {
	for _, tt := range []struct{ provider, variant, settings, want string }{
		{"stripe", "", "", ""},
		{"plaid", "", "", ""},
		{"twilio", "body-sha256", "", ""},
		{"stripe", "", `{"ordering_key": "{header:Shop}"}`, "header:Shop (used for the ordering key)"},
		{"stripe", "", `{"biz_key": {"types": ["*"], "from": "{query:key}"}}`, "query:key (used for the business key)"},
		{"hmac", "", `{"signature": {"in": "header:Sig"}, "message_id": "{header:Id}"}`, "header:Id"},
		{"github", "", "", "header:X-Github-Event (used for the type)"},
		{"adyen", "", "", "some types without a signature"},
		{"mailgun", "", "", "doesn't protect the body"},
		{"google-pubsub", "", "", "doesn't protect the body"},
		{"shipengine", "", "", "doesn't identify the account"},
		{"shipstation", "", "", "doesn't identify the account"},
		{"shipstation", "url-token", "", ""},
		{"wise", "", "", "all customers"},
		{"payu", "", "", "change to variant india-txnid"},
		{"zendesk", "", "", "change to variant invocation-and-body"},
		{"midtrans", "", "", "fraud_status challenge"},
		{"midtrans", "", "", "order id and the amount"},
		{"none", "", `{"message_id": "{header:X-Tenant-Api-Key}:{json:id}"}`, `"message_id" depends on`},
		{"none", "", `{"message_id": "{json:id}"}`, ""},
		{"veeqo", "", "", ""},
		{"queue", "", "", ""},
		{"nobody", "", "", ""},
	} {
		got := embedded(t).Warnings(&inbox.Source{Provider: tt.provider, Variant: tt.variant, Settings: []byte(tt.settings)})
		found := slices.ContainsFunc(got, func(warning string) bool { return strings.Contains(warning, tt.want) })
		if found != (tt.want != "") {
			t.Errorf("Warnings of %s %s %s = %q, want %q", tt.provider, tt.variant, tt.settings, got, tt.want)
		}
	}
}
