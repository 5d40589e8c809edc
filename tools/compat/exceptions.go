package main

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
)

// exception allows the differences that match a pattern.
type exception struct {
	place   string // file:line
	pattern *regexp.Regexp
}

// readExceptions reads a file with one regular expression in each line. The line above each must be a comment, which
// gives the reason. There are no exceptions if file is empty.
func readExceptions(file string) (exceptions []exception, _ error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var errs []error
	hasReason := false
	for n, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		comment, isComment := strings.CutPrefix(line, "#")
		if line != "" && !isComment {
			place := fmt.Sprintf("%s:%d", file, n+1)
			pattern, err := regexp.Compile(line)
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", place, err))
			}
			if !hasReason {
				errs = append(errs, fmt.Errorf("%s: the exception has no reason; add a comment above it", place))
			}
			exceptions = append(exceptions, exception{place, pattern})
		}
		hasReason = isComment && comment != ""
	}
	return exceptions, errors.Join(errs...)
}

// check returns an error with a line for each difference that no exception allows, and for each unused exception.
func check(differences []string, exceptions []exception) error {
	var errs []error
	used := make([]bool, len(exceptions))
	for _, difference := range differences {
		allowed := false
		for n, e := range exceptions {
			if e.pattern.MatchString(difference) {
				allowed = true
				used[n] = true
			}
		}
		if !allowed {
			errs = append(errs, errors.New(difference))
		}
	}
	for n, e := range exceptions {
		if !used[n] {
			errs = append(errs, fmt.Errorf("%s: the exception matches nothing; remove it", e.place))
		}
	}
	return errors.Join(errs...)
}
