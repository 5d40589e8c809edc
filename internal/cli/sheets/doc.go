// Package sheets implements inboxd providers, which lists and tests sheets and writes their reference page.
package sheets
