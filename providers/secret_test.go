package providers_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// A secret that is empty in effect would let anyone sign: it is refused, and so is a stored source that has it.
func TestSecretsThatAreNone(t *testing.T) {
	zeros := base64.StdEncoding.EncodeToString(make([]byte, 24))
	for _, tt := range []struct {
		provider, variant string
		secrets           []inbox.Secret
	}{
		{"stripe", "", []inbox.Secret{
			"whsec_", "\u200b", "\ufeff", "\u2060\u00ad", "\u3164", "\u2800", "\x00", `""`, "''", "“”", `"whsec_"`,
			"whsec_\u200b",
			"***", "••••••••", "whsec_...", "\ufffc", "null", "undefined", "None", "[object Object]",
		}},
		{"standard-webhooks", "v1", []inbox.Secret{"whsec_", `"`, inbox.Secret("whsec_" + zeros), inbox.Secret(zeros)}},
		{"supabase", "auth-hook", []inbox.Secret{"v1,whsec_", inbox.Secret("v1,whsec_" + zeros)}},
		{"okta", "", []inbox.Secret{"Bearer", "bearer \u200b", "Basic", "Basic Og=="}},
		{"chargebee", "", []inbox.Secret{"user:\u200b", `user:""`, "user:***"}},
		{"gitlab", "secret-token", []inbox.Secret{"\u200b"}},
		{"hubspot", "v1", []inbox.Secret{"\u200b"}},
	} {
		for _, secret := range tt.secrets {
			source := &inbox.Source{Provider: tt.provider, Variant: tt.variant, Secrets: []inbox.Secret{secret}}
			_, err := embedded(t).Configure(source)
			if err == nil || !strings.Contains(err.Error(), "secrets[0] is") {
				t.Errorf("%s: Configure took the secret %q: %v", tt.provider, secret.Reveal(), err)
			}
		}
	}
	for _, secret := range []inbox.Secret{
		"x", "0", "nullify", "whsec_x", "!%&/()=?", "v1,whsec_x", `"quoted"`, "none of your business",
	} {
		if _, err := embedded(t).Configure(&inbox.Source{Provider: "stripe", Secrets: []inbox.Secret{secret}}); err != nil {
			t.Errorf("Configure refused the secret %q: %v", secret.Reveal(), err)
		}
	}
}

// However a user saves Stripe's secret, it either verifies requests or gets an explanation: an error if it is empty,
// and otherwise a warning.
func TestSecretsAsTheyAreSaved(t *testing.T) {
	const (
		secret = "whsec_Zm9vYmFyYmF6cXV4MTIzNDU2Nzg5"
		key    = "51HqLyjWDarjtT1zdp7dcXyZ"
	)
	source := &inbox.Source{Provider: "stripe", Secrets: []inbox.Secret{secret}}
	r, err := configure(t, source).Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	empty := []string{
		"nothing", "a name alone", "the README's placeholder", "the same in a variable", "bullets",
		"bullets behind its beginning",
	}
	for _, tt := range []struct{ name, saved, said string }{
		{"as it is", secret, ""},
		{"a line end", secret + "\n", ""},
		{"a line end of Windows", secret + "\r\n", ""},
		{"white space around", " \t" + secret + "\u00a0", ""},
		{"a byte order mark", "\ufeff" + secret, ""},
		{"characters without a width", "\u2060" + secret + "\u200b", ""},
		{"double quotes", `"` + secret + `"`, ""},
		{"single quotes", "'" + secret + "'\n", ""},
		{"typographic quotes", "“" + secret + "”", ""},
		{"backticks", "`" + secret + "`", ""},
		{"a list's element", `"` + secret + `",`, ""},
		{"a variable", "STRIPE_WEBHOOK_SECRET=" + secret, ""},
		{"a variable with quotes", `STRIPE_WEBHOOK_SECRET = "` + secret + `" # live`, ""},
		{"a line of a shell", "export STRIPE_WEBHOOK_SECRET='" + secret + "'", ""},
		{"a line of PowerShell", `$env:STRIPE_WEBHOOK_SECRET = "` + secret + `"`, ""},
		{"a comment before it", "# Stripe, live\n" + secret + "\n", ""},
		{"a whole .env", "STRIPE_KEY=sk_live_" + key + "\nSTRIPE_WEBHOOK_SECRET=" + secret + "\nPORT=80\n", ""},
		{"YAML", "stripe:\n  webhook_secret: " + secret + "\n", ""},
		{"JSON", `{"id": "we_1Mr5jULkdIwHu7ix1ibLTM0x", "secret": "` + secret + `"}`, ""},
		{"a password manager's CSV", "name,url,password\nStripe,https://dashboard.stripe.com," + secret + "\n", ""},
		{"the prompt of zsh behind it", secret + "%", ""},
		{"a line end that was typed", secret + `\n`, ""},
		{"Markdown", strings.Replace(secret, "_", `\_`, 1), ""},
		{"a sentence's capital letter", "W" + secret[1:], ""},
		{"base64, as Kubernetes has it", base64.StdEncoding.EncodeToString([]byte(secret + "\n")), ""},

		{"nothing", "\n", "is empty"},
		{"a name alone", "STRIPE_WEBHOOK_SECRET=", "is a variable's name without a value"},
		{"the README's placeholder", "whsec_…", "is a placeholder, or truncated"},
		{"the same in a variable", "STRIPE_WEBHOOK_SECRET=whsec_...", "is a placeholder, or truncated"},
		{"a template", "whsec_your_signing_secret", "is a placeholder, or truncated"},
		{"its brackets", "STRIPE_WEBHOOK_SECRET=whsec_<your secret>", "is a placeholder, or truncated"},
		{"brackets alone", "<your signing secret>", "is a placeholder"},
		{"a variable that nothing replaced", "$STRIPE_WEBHOOK_SECRET", "is a variable that was not expanded"},
		{"the same with braces", "${STRIPE_WEBHOOK_SECRET}", "is a variable that was not expanded"},
		{"a variable's name", "STRIPE_WEBHOOK_SECRET", "is a variable's name"},
		{"bullets", "••••••••••••••••", "is the mask that a page shows before the secret is revealed"},
		{"bullets behind its beginning", "whsec_••••••••", "is a placeholder, or truncated"},
		{"cut short by the page", secret[:12] + "…" + secret[30:], "is a placeholder, or truncated"},
		{"a secret key", "sk_live_" + key, "is a secret key of the API (sk_…)"},
		{"a secret key in quotes", `STRIPE_API_KEY="sk_test_` + key + `"`, "is a secret key of the API (sk_…)"},
		{"a restricted key", "rk_live_" + key, "is a restricted key of the API (rk_…)"},
		{"a publishable key", "pk_test_" + key, "is a publishable key of the API (pk_…)"},
		{"the endpoint's id", "we_1Mr5jULkdIwHu7ix1ibLTM0x", "is the id of the endpoint (we_…)"},
		{"the endpoint's URL", "https://hooks.example.com/in/stripe", "is a URL"},
		{"where it is kept", "/run/secrets/stripe", "is a file name"},
		{"1Password's reference", "op://Work/Stripe/webhook secret", "is a 1Password reference"},
		{"a file without it", "name,password\nStripe,\n", "is a file that doesn't contain the secret"},
		{"a document", "PK\x03\x04\x14\x00\x06\x00", "is binary data"},
		{"two lines", secret[:20] + "\n" + secret[20:], "is split into several lines or words"},
		{"two secrets", secret + "\n" + secret + "x\n", "is several secrets"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			source := &inbox.Source{Provider: "stripe", Secrets: []inbox.Secret{inbox.Secret(tt.saved)}}
			v, err := embedded(t).Configure(source)
			if (err != nil) != slices.Contains(empty, tt.name) {
				t.Fatalf("Configure = %v", err)
			}
			for _, warning := range embedded(t).SecretWarnings(source) {
				err = errors.Join(err, warning)
			}
			if tt.said != "" {
				if err == nil || !strings.Contains(err.Error(), tt.said) {
					t.Fatalf("the error or warning is %v, want: %s", err, tt.said)
				}
				for _, part := range []string{secret[6:12], secret[30:], key[:6], "Mr5j"} {
					if strings.Contains(err.Error(), part) {
						t.Errorf("the error has a part of what was saved: %v", err)
					}
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if _, err := v.Verify(r); err != nil {
				t.Errorf("Verify = %v", err)
			}
		})
	}
}

// For every provider, the text around a secret in a file is ignored.
func TestSecretsInFiles(t *testing.T) {
	catalog := embedded(t)
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.VariantNames() {
			source, err := mocksource.Shared(catalog, name, variant)
			if err != nil {
				t.Fatal(err)
			}
			if len(source.Secrets) == 0 {
				continue
			}
			if name == "hmac" {
				source.Settings = []byte(hmacSettings)
			}
			r, err := configure(t, source).Sign(providers.Draft{Path: "/in/mock", URL: source.PublicURL, Now: now})
			if err != nil {
				t.Fatal(err)
			}
			secrets := slices.Clone(source.Secrets)
			for _, around := range []string{
				"\ufeff%s\r\n", `"%s"`, "“%s”", "WEBHOOK_SECRET=%s\n", "# live\nexport API_KEY='%s'\n",
				"webhook_secret: %s\n", `"secret": "%s",`,
			} {
				source.Secrets[0] = inbox.Secret(fmt.Sprintf(around, secrets[0].Reveal()))
				if _, err := configure(t, source).Verify(r); err != nil {
					t.Errorf("%s %s, %q: Verify = %v", name, variant, around, err)
				}
			}
		}
	}
}

// A double click selects a base64 secret without its trailing =.
func TestSecretsWithoutPadding(t *testing.T) {
	const secret = "whsec_Zm9vYmFyYmF6cXV4MTIzNDU2Nw=="
	source := &inbox.Source{Provider: "svix", Secrets: []inbox.Secret{secret}}
	r, err := configure(t, source).Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	source.Secrets[0] = inbox.Secret(strings.TrimRight(secret, "="))
	if _, err := configure(t, source).Verify(r); err != nil {
		t.Errorf("Verify = %v", err)
	}
}

// A secret that looks like a line of a file still verifies, because users may choose any text. Placeholders and other
// keys verify too: test setups use them, and earlier releases have stored them.
func TestSecretsThatPeopleMadeUp(t *testing.T) {
	source := &inbox.Source{Provider: "stripe", Secrets: []inbox.Secret{"other"}}
	r, err := configure(t, source).Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	for _, secret := range []string{
		`"quoted"`, "SECRET=x", "# not a comment", "whsec_a!b", "whsec_a[b", "whsec_test secret", "a\nb",
		"KEY==", "TEST_SECRET", "${", "$ecret", "<>", "sk_", "we_ship", "/zU0wg0CLDlal9b4",
		"https", "+a\n/b==", "/", "x=y", `token="a"`, "abckey==",
		"whsec_xxxx", "whsec_your_secret", "sk_test_…", "sk_test_4eC39HqLyjWD", "<secret>", "${SECRET}", "WEBHOOK_SECRET",
		"https://example.com/hook", "/run/secrets/stripe", "abc******", "whsec_abc...xyz", "{{secret}}", "a: 1\nb: 2",
		"whsec_0123456789abcdef whsec_fedcba9876543210",
	} {
		mac := hmac.New(sha256.New, []byte(secret))
		fmt.Fprintf(mac, "%d.%s", now.Unix(), r.Body)
		r.Header.Set("Stripe-Signature", fmt.Sprintf("t=%d,v1=%x", now.Unix(), mac.Sum(nil)))
		v := configure(t, &inbox.Source{Provider: "stripe", Secrets: []inbox.Secret{inbox.Secret(secret)}})
		if _, err := v.Verify(r); err != nil {
			t.Errorf("%q: Verify = %v", secret, err)
		}
	}
}

func TestSecretWarnings(t *testing.T) {
	source := &inbox.Source{
		Provider: "svix", Secrets: []inbox.Secret{"whsec_Zm9vYmFyYmF6cXV4MTIzNDU2Nw==", "whsec_xxxx"},
		AccessKeys: []inbox.AccessKey{{Secret: "<path token>"}, {Username: "u", Secret: "<password>"}},
	}
	configure(t, source)
	var fields []string
	for _, warning := range embedded(t).SecretWarnings(source) {
		fields = append(fields, warning.Field)
	}
	if want := []string{"secrets[1]", "access.password"}; !slices.Equal(fields, want) {
		t.Errorf("SecretWarnings names %q, want %q", fields, want)
	}
	if read, err := providers.Passwords("<password>"); err != nil || !slices.Contains(read, "<password>") {
		t.Errorf("Passwords = %q, %v", read, err)
	}
	// A text that can't be a key is still refused, with the more helpful of the two reasons.
	_, err := embedded(t).Configure(&inbox.Source{Provider: "clerk", Secrets: []inbox.Secret{"sk_test_abc"}})
	if err == nil || !strings.Contains(err.Error(), "is a secret key of the API") {
		t.Errorf("Configure = %v", err)
	}
}
