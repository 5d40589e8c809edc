package providers

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers/keys"
)

//go:embed sheets/*.yaml
var sheets embed.FS

// Catalog is a set of sheets.
type Catalog struct {
	sheets map[string]func() *sheet
	remote *keys.Remote

	misnamed map[string]string // files that look like sheets and were not read, by the provider that each would be

	// descriptions has a *Provider for each *sheet. Health asks for one for every failing source, every few seconds.
	descriptions sync.Map
}

// Fetch sets the client that fetches vendors' public keys. Without it, requests that need such a key are refused as
// KeyUnavailable, unless the source has the key. Call Fetch before the first Configure.
func (c *Catalog) Fetch(remote *keys.Remote) { c.remote = remote }

// sheet is one provider.
type sheet struct {
	name     string
	about    string
	fallback string // the default variant of new sources; "" if a source must name one
	unnamed  string // the variant of stored sources that name none, if it differs from fallback
	builtIn  bool
	settings []string
	facts    Facts
	events   *eventsSpec // nil if the provider has no list of past events
	variants map[string]spec

	alsoUnsigned *bool             // whether the vendor also sends unsigned requests; nil if the sheet doesn't say
	unsignedKind *unsignedKindSpec // those that a secret URL accepts; nil if it accepts none
}

// openToAll are the keys that every source may set, because only the source's owner knows their values.
var openToAll = []string{
	"biz_key", "config", "duplicate", "items.split", "keep_query", "ordering_key", "timestamp.tolerance", "url_check",
	"answer.accepted", "answer.accepted_for", "answer.accepted_text", "answer.failed", "answer.failed_text",
}

// Embedded returns the sheets that are built into inboxd.
func Embedded() (*Catalog, error) {
	c, err := embedded()
	if err != nil {
		return nil, err
	}
	return &Catalog{sheets: c.sheets}, nil
}

// embedded parses each sheet on first use, because most processes need only a few.
var embedded = sync.OnceValues(func() (*Catalog, error) {
	files, err := sheets.ReadDir("sheets")
	c := &Catalog{sheets: map[string]func() *sheet{}}
	for _, file := range files {
		c.sheets[strings.TrimSuffix(file.Name(), ".yaml")] = sync.OnceValue(func() *sheet {
			s, err := readSheet(sheets, "sheets/"+file.Name())
			if err != nil {
				panic(err) // the sheets are embedded, and the tests parse all of them
			}
			s.builtIn = true
			return s
		})
	}
	return c, err
})

// catalogOf returns a Catalog of parsed sheets.
func catalogOf(read ...*sheet) *Catalog {
	c := &Catalog{sheets: map[string]func() *sheet{}}
	for _, s := range read {
		c.sheets[s.name] = func() *sheet { return s }
	}
	return c
}

// sheet returns a provider's sheet, if it exists.
func (c *Catalog) sheet(provider string) (*sheet, bool) {
	get, ok := c.sheets[provider]
	if !ok {
		return nil, false
	}
	return get(), true
}

// Load returns the embedded sheets and the NAME.yaml files in folder. A file replaces the embedded sheet of the same
// name. If folder is "", Load returns only the embedded sheets. The error lists every mistake with its file, line and
// key.
func Load(folder string) (*Catalog, error) {
	c, err := Embedded()
	if err != nil || folder == "" {
		return c, err
	}
	own, err := load(os.DirFS(folder), ".")
	if err != nil {
		return nil, err
	}
	if len(own.sheets) == 0 {
		cause := cmp.Or(strings.Join(own.Ignored(), "; "), "expected files named NAME.yaml")
		return nil, fmt.Errorf("the folder %s contains no sheets: %s", folder, cause)
	}
	c.misnamed = own.misnamed
	c.sheets = maps.Clone(c.sheets)
	maps.Copy(c.sheets, own.sheets)
	return c, nil
}

// Check returns all mistakes in a sheet file. If the sheet has a sample, Check signs and verifies it and the ping with
// each variant.
func Check(file string) error {
	s, err := readSheetFile(file)
	if err != nil {
		return err
	}
	c := catalogOf(s)
	var errs []error
	for name, variant := range s.variants {
		if variant.sample.body == "" {
			continue
		}
		source, err := c.Mock(s.name, name)
		if err != nil {
			return err
		}
		v, err := c.Configure(source)
		draft := Draft{Path: "/in/mock", URL: "https://mock.example/in/mock", Now: time.Now()}
		if err == nil {
			_, err = v.Sign(draft)
		}
		if err == nil && variant.ping.body != "" {
			if _, err = v.signDraft(&v.spec.ping, draft); err != nil {
				err = fmt.Errorf("ping: %w", err)
			}
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: a mock of variant %q: %w", file, name, err))
		}
	}
	return errors.Join(errs...)
}

// load reads every sheet in a directory and reports the mistakes in all of them.
func load(fsys fs.FS, dir string) (*Catalog, error) {
	files, err := fs.ReadDir(fsys, dir)
	if err != nil {
		return nil, fmt.Errorf("list sheets: %w", err)
	}
	var read []*sheet
	var errs []error
	misnamed := map[string]string{}
	for _, file := range files {
		if path.Ext(file.Name()) != ".yaml" {
			// This is no error, because the folder may contain other YAML files.
			if provider, ok := misnamedSheet(file.Name()); ok {
				misnamed[provider] = file.Name()
			}
			continue
		}
		s, err := readSheet(fsys, path.Join(dir, file.Name()))
		if err != nil {
			errs = append(errs, err)
			continue
		}
		read = append(read, s)
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	c := catalogOf(read...)
	c.misnamed = misnamed
	return c, nil
}

func readSheet(fsys fs.FS, name string) (*sheet, error) {
	file, err := fsys.Open(name)
	if err != nil {
		return nil, fmt.Errorf("read sheet: %w", err)
	}
	defer file.Close()
	return readOpenSheet(path.Base(name), file)
}

func readSheetFile(name string) (*sheet, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return readOpenSheet(filepath.Base(name), file)
}

func readOpenSheet(name string, file io.Reader) (*sheet, error) {
	text, err := io.ReadAll(io.LimitReader(file, maxSheetBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read sheet: %w", err)
	}
	return parseSheet(name, text)
}

// parseSheet reads one sheet.
func parseSheet(file string, text []byte) (*sheet, error) {
	root, err := parseYAML(file, text)
	if err != nil {
		return nil, err
	}
	s := &sheet{variants: map[string]spec{}}
	common := spec{
		answer: Answer{Status: 200}, payload: payloadSpec{encoding: "plain", format: "json"},
		sample: sampleSpec{contentType: "application/json"},
		ping:   sampleSpec{contentType: "application/json", messageType: "inboxd.ping"},
	}
	var variants node
	r := &reader{}
	members := common.members(r)
	members["name"] = r.text(&s.name)
	members["about"] = r.text(&s.about)
	members["default"] = r.text(&s.fallback)
	members["unnamed"] = r.text(&s.unnamed)
	members["settings"] = r.texts(&s.settings)
	members["facts"] = func(n node) { r.object(n, s.facts.members(r)) }
	members["events"] = func(n node) { s.events = readEvents(r, n) }
	members["also_unsigned"] = func(n node) { s.readAlsoUnsigned(r, n) }
	members["variants"] = func(n node) { variants = n }
	r.object(root, members)
	if _, misnamed := misnamedSheet(file); misnamed {
		r.fail(root, "a sheet's file name must end in .yaml: rename the file to %s.yaml", s.name)
	} else if s.name+".yaml" != file {
		r.fail(root, "name must match the file name without .yaml")
	}
	if s.about == "" {
		r.fail(root, "about is missing: describe how an operator sets up the provider")
	}

	if variants.kind == "" {
		s.variants[""] = common
	} else if r.is(variants, kindObject) {
		for _, f := range variants.fields {
			s.readVariant(r, f, common)
		}
		if len(s.variants) == 1 && s.fallback == "" {
			s.fallback = variants.fields[0].name
		}
	}
	if _, ok := s.variants[s.fallback]; !ok && s.fallback != "" {
		r.fail(root, "default is not the name of a variant")
	}
	if _, ok := s.variants[s.unnamed]; !ok && s.unnamed != "" {
		r.fail(root, "unnamed is not the name of a variant")
	}
	for name, variant := range s.variants {
		// A source must explicitly choose to verify nothing.
		unasked := name == "" || name == s.fallback || name == s.unnamed
		if variant.signature.scheme == "none" && !s.verifiesNothing() && unasked {
			r.fail(root, "variant %q verifies nothing, so it can't be the default", name)
		}
	}
	s.checkUnsignedKind(r, root)
	if len(r.errs) > 0 {
		return nil, errors.Join(r.errs...)
	}
	for _, name := range slices.Sorted(maps.Keys(s.variants)) {
		at := file
		if name != "" {
			at += ": variant " + name
		}
		variant := s.variants[name]
		check := &reader{sheet: at, open: s.open()}
		variant.check(check)
		for _, key := range variant.lookupKeys {
			if _, err := variant.parseLookupKey(key); err != nil {
				check.errs = append(check.errs, fmt.Errorf("%s: lookup_keys: %s: %w", at, key, err))
			}
		}
		r.errs = slices.Concat(r.errs, check.errs, variant.checkSetup(at))
	}
	if s.events != nil {
		s.events.checkVariants(r, s.variants)
	}
	return s, errors.Join(r.errs...)
}

// readVariant reads a variant. Its keys override those of the sheet, or of the earlier variant that it replaces.
func (s *sheet) readVariant(r *reader, f field, variant spec) {
	at := slices.IndexFunc(f.value.fields, func(key field) bool { return key.name == "replaces" })
	if at >= 0 {
		replaces := f.value.fields[at].value
		if old, ok := s.variants[replaces.text]; ok && old.replacedBy == "" {
			variant = old
			old.replacedBy = f.name
			s.variants[replaces.text] = old
		} else {
			r.fail(replaces, "must name an earlier variant that no other variant replaces")
		}
	}
	replacesSigned := at >= 0 && variant.signature.scheme != "none"

	members := variant.members(r)
	members["replaces"] = func(node) {}
	r.object(f.value, members)
	if replacesSigned && variant.signature.scheme == "none" {
		r.fail(f.value, "verifies nothing, so it can't replace another variant")
	}
	s.variants[f.name] = variant
}

// verifiesNothing reports whether the choice of this sheet is a choice to verify nothing. For a queue, the broker
// controls who may write.
func (s *sheet) verifiesNothing() bool { return s.name == "none" || s.name == inbox.ProviderQueue }

// open returns the keys that a source may set.
func (s *sheet) open() []string { return slices.Concat(s.settings, openToAll) }

// Names returns the providers' names, sorted.
func (c *Catalog) Names() []string { return slices.Sorted(maps.Keys(c.sheets)) }

// Configure compiles a Verifier from a source's variant, settings and secrets. The error joins one *inbox.InvalidError
// for each mistake in the source. It never contains a secret.
func (c *Catalog) Configure(src *inbox.Source) (*Verifier, error) {
	configured, r, err := c.configured(src)
	if err != nil {
		return nil, err
	}
	if queue, err := inbox.ParseQueueURL(src.Queue); err == nil {
		configured.topic = queue.Query.Get("topic")
	}
	configured.check(r)
	v := configured.compile(r, src.Secrets, c.remote)
	if len(r.errs) > 0 {
		return nil, errors.Join(r.errs...)
	}
	// An event that is fetched from the provider's list has no query, and must get the same id as its webhook.
	sheet, _ := c.sheet(src.Provider)
	v.query = v.queryRules(src, src.QueryInID && sheet.events == nil)
	v.noRetries = sheet.facts.NoRetries
	v.unsignedKind = sheet.unsignedKind.compile(v.build)
	v.wantStoredKeys(c.AllLookupKeys(src)...)
	v.wantStoredKeys(src.TenantKey)
	return v, nil
}

// DefaultVariant returns the variant name to store with a new source that names no variant. It returns "" if a stored
// source without a variant name gets the same variant.
func (c *Catalog) DefaultVariant(provider string) string {
	s, ok := c.sheet(provider)
	if !ok || s.unnamed == "" {
		return ""
	}
	return s.fallback
}

// SignatureHeader returns the name of the header that carries the signature or token of the source's requests, or ""
// if no header does. It needs no secret, so it also works for deleted sources.
func (c *Catalog) SignatureHeader(src *inbox.Source) string {
	configured, _, err := c.configured(src)
	if err != nil || configured.signature.in == nil || configured.signature.in.kind != inHeader {
		return ""
	}
	return configured.signature.in.name
}

// variant returns a provider's sheet and the spec of one variant. The name "" selects the variant of stored sources
// that name none.
func (c *Catalog) variant(provider, name string) (*sheet, spec, error) {
	s, ok := c.sheet(provider)
	if !ok && c.misnamed[provider] != "" {
		detail := fmt.Sprintf("%q is unknown: %s", provider, c.whyIgnored(provider))
		return nil, spec{}, &inbox.InvalidError{Field: "provider", Detail: detail}
	}
	if !ok {
		return nil, spec{}, &inbox.InvalidError{Field: "provider", Detail: fmt.Sprintf("%q is unknown; the "+
			"providers are %s", provider, strings.Join(c.Names(), ", "))}
	}
	if name == "" {
		name = cmp.Or(s.unnamed, s.fallback)
	}
	found, ok := s.variants[name]
	if !ok {
		return nil, spec{}, &inbox.InvalidError{Field: "variant", Detail: fmt.Sprintf("%q is not a variant of %s; its "+
			"variants are: %s", name, s.name, strings.Join(s.currentNames(), ", "))}
	}
	return s, found, nil
}

// configured applies the source's settings to its variant. The returned reader has the mistakes in the settings.
func (c *Catalog) configured(src *inbox.Source) (spec, *reader, error) {
	s, configured, err := c.variant(src.Provider, src.Variant)
	if err != nil {
		return spec{}, nil, err
	}
	r := &reader{open: s.open()}
	settings, err := parseJSON(src.Settings)
	if err != nil {
		return spec{}, nil, err
	}
	if slices.ContainsFunc(settings.fields, func(f field) bool { return f.name == "lookup_keys" }) {
		return spec{}, nil, &inbox.InvalidError{
			Field: "settings.lookup_keys", Detail: "belongs beside settings, not inside them; its flag is --lookup-key",
		}
	}
	// The source's settings for a message also apply to items, and override the sheet's settings for items.
	whole, each := configured.identity, configured.items.identity
	configured.identity = identitySpec{}
	configured.items.identity = identitySpec{}
	r.object(settings, configured.members(r))
	configured.keyChosen = configured.messageIdentity().orderingKey != nil
	configured.hasBuiltInType = s.builtIn && configured.items.identity.over(configured.identity).messageType == nil
	configured.items.identity = configured.items.identity.over(configured.identity.over(each))
	// A sheet only suggests a business key. Only the source's owner knows which facts must be delivered once.
	bizKey := configured.identity.bizKey
	if bizKey.from == nil {
		bizKey.from = whole.bizKey.from
	}
	configured.identity = configured.identity.over(whole)
	configured.identity.bizKey = bizKey
	return configured, r, nil
}
