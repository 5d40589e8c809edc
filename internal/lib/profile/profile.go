// Package profile stores the URLs and tokens that commands use when no flag or variable gives them: the profiles of
// `inboxd login` in the user's configuration folder, and the connection details of a running `inboxd dev`.
package profile

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Profile is the URL of an API, and a token for it.
type Profile struct {
	Name  string `json:"-"`
	URL   string `json:"url"`
	Token string `json:"token"`

	CA      string      `json:"ca,omitempty"`      // certificates in PEM, trusted besides those of the system
	Headers http.Header `json:"headers,omitempty"` // for a proxy in front of the API; they may be secrets

	EnvFile string `json:"env_file,omitempty"` // the server's settings, if inboxd setup has written the profile
}

// ErrNotFound is returned for a profile that doesn't exist.
var ErrNotFound = errors.New("there is no such profile")

// Store is a configuration folder. Each profile is a separate file, so concurrent logins don't overwrite each other.
// The store "" has no profiles, and can't be changed.
type Store string

// UserStore returns the current user's configuration folder, or "" if the user has no home folder.
func UserStore() Store {
	if dir := os.Getenv("INBOXD_CONFIG_DIR"); dir != "" {
		return Store(dir)
	}
	dir := os.Getenv("XDG_CONFIG_HOME") // os.UserConfigDir ignores it on macOS
	if dir == "" {
		dir, _ = os.UserConfigDir()
	}
	if !filepath.IsAbs(dir) {
		return ""
	}
	return Store(filepath.Join(dir, "inboxd"))
}

const (
	profilesDir = "profiles"
	defaultFile = "default-profile"
)

var namePattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

func validName(name string) bool { return len(name) <= 100 && namePattern.MatchString(name) }

// CheckName returns an error if a profile can't have this name.
func CheckName(name string) error {
	if !validName(name) {
		return fmt.Errorf("%q can't be a profile's name: use up to 100 characters from a-z, A-Z, 0-9 and . _ -, "+
			"and begin with a letter or digit", name)
	}
	return nil
}

// Path returns the file of a profile.
func (s Store) Path(name string) string { return filepath.Join(string(s), profilesDir, name+".json") }

// Names returns the sorted names of all profiles.
func (s Store) Names() (names []string) {
	if s == "" {
		return nil
	}
	entries, _ := os.ReadDir(filepath.Join(string(s), profilesDir))
	for _, entry := range entries {
		if name, ok := strings.CutSuffix(entry.Name(), ".json"); ok && validName(name) {
			names = append(names, name)
		}
	}
	return names
}

// Load reads a profile. It refuses a file that other users can read or write.
func (s Store) Load(name string) (Profile, error) {
	p := Profile{Name: name}
	path := s.Path(name)
	info, err := os.Stat(path)
	if s == "" || !validName(name) || errors.Is(err, fs.ErrNotExist) {
		return p, fmt.Errorf("profile %q: %w", name, ErrNotFound)
	}
	if err == nil && info.Mode().Perm()&0o077 != 0 {
		return p, fmt.Errorf("other users have access to the token in %s; run chmod 600 on the file", path)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return p, fmt.Errorf("read profile %s: %w", name, err)
	}
	// The decoder's error isn't shown, because it can quote a part of the token.
	if json.Unmarshal(text, &p) != nil || p.URL == "" || p.Token == "" {
		return p, fmt.Errorf("%s isn't a JSON object with url and token; run inboxd login URL --profile %s", path, name)
	}
	return p, nil
}

// Save creates or replaces a profile.
func (s Store) Save(p Profile) error {
	if err := CheckName(p.Name); err != nil {
		return err
	}
	text, _ := json.MarshalIndent(p, "", "  ") // it has only strings
	return s.write(s.Path(p.Name), append(text, '\n'))
}

// Delete removes a profile. If it was the default, there is no default afterwards.
func (s Store) Delete(name string) error {
	if _, err := s.Load(name); errors.Is(err, ErrNotFound) {
		return err
	}
	if s.Default() == name {
		if err := os.Remove(filepath.Join(string(s), defaultFile)); err != nil {
			return err
		}
	}
	return os.Remove(s.Path(name))
}

// Default returns the name of the default profile, or "" if there is none.
func (s Store) Default() string {
	if s == "" {
		return ""
	}
	name, _ := os.ReadFile(filepath.Join(string(s), defaultFile))
	return strings.TrimSpace(string(name))
}

// SetDefault makes an existing profile the default.
func (s Store) SetDefault(name string) error {
	if _, err := s.Load(name); err != nil {
		return err
	}
	return s.write(filepath.Join(string(s), defaultFile), []byte(name+"\n"))
}

// write replaces a file of the store atomically. Only the user can read the new file.
func (s Store) write(path string, content []byte) error {
	if s == "" {
		return errors.New("there is no configuration folder; set HOME or INBOXD_CONFIG_DIR")
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("create the configuration folder: %w", err)
	}
	file, err := writeTemporary(filepath.Dir(path), content)
	if err == nil {
		defer func() { _ = os.Remove(file.Name()) }()
		err = cmp.Or(file.Close(), os.Rename(file.Name(), path))
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// writeTemporary creates a file with the mode 0600 and a random name, and returns it open.
func writeTemporary(dir string, content []byte) (*os.File, error) {
	file, err := os.CreateTemp(dir, ".new-*")
	if err != nil {
		return nil, err
	}
	if _, err = file.Write(content); err != nil {
		return nil, errors.Join(err, file.Close(), os.Remove(file.Name()))
	}
	return file, nil
}

// SameURL reports whether two URLs address the same API. It ignores only the case of the host, a default port and a
// trailing slash.
func SameURL(a, b string) bool {
	canonical := func(text string) string {
		u, err := url.Parse(strings.TrimSuffix(text, "/"))
		if err != nil {
			return text
		}
		defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
		u.Host = strings.TrimSuffix(strings.ToLower(u.Host), defaultPort)
		return u.String()
	}
	return canonical(a) == canonical(b)
}
