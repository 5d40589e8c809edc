package api

import "github.com/inboxd/inboxd/internal/inbox"

// checkKeepPath refuses keep_path if the provider's signature covers the URL.
func (s *server) checkKeepPath(source *inbox.Source) error {
	if scheme, _ := s.cfg.Catalog.ResignScheme(source); source.KeepPath && scheme.CoversPath {
		return invalid("keep_path", "can't be set for "+source.Provider+", because its signature covers the URL")
	}
	return nil
}

// checkTokenChange refuses a change after which the first segment of an open payment's URL would have another meaning.
func checkTokenChange(before, after *inbox.Source) error {
	had := before.PathToken() != ""
	has := after.PathToken() != ""
	switch {
	case after.KeepPath && had && !has:
		return invalid("access.path_token", "can't be removed while further paths are kept, because open payments keep "+
			"their URLs, and the token would become a part of their paths. Replace it, or create another source")
	case after.KeepPath && before.KeepPath && has && !had:
		return invalid("access.path_token", "can't be added while further paths are kept, because open payments keep "+
			"their URLs, which would get 404. Create another source with a token for new payments")
	}
	return nil
}

// openURLWarnings says what a change does to the URLs that the app has already given to the provider.
func openURLWarnings(before, after *inbox.Source) []string {
	switch old := before.PathToken(); {
	case before.KeepPath && !after.KeepPath:
		return []string{"A URL with a further path now gets 404, also that of an open payment. " +
			"Stored messages keep their paths."}
	case !before.KeepPath && after.KeepPath && after.PathToken() == "":
		return []string{"All that follows " + inbox.SourcePath(after.Name) + " is now stored and passed on. If the " +
			"provider still sends a path token that you have removed, refuse further paths, and restore the token first."}
	case before.KeepPath && old != after.PathToken() && old != inbox.MissingSecret:
		return []string{"Open payments and parcels keep their URLs with the old path token. " +
			"They get 404 when the overlap ends."}
	}
	return nil
}
