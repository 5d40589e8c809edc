// Package status has the commands that report on an installation: doctor, stats, system, incidents and audit.
package status
