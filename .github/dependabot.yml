# Each entry groups its updates into one pull request: monthly for what is part of a release, and quarterly for tools,
# tests and examples. A new version waits for a week, in case it is withdrawn. Security updates don't wait; they must be
# enabled in the repository's settings.
#
# Dependabot doesn't run generators. If the CI step generate or tidy fails, run "make generate" or "go mod tidy" on its
# branch.
version: 2
updates:
  # The other modules import the main one from this tree, so their versions must change together.
  - package-ecosystem: gomod
    directories: [/, /examples/embedded, /internal/cli/bench/river, /internal/gateway/oracle, /providers/oracles]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    commit-message: {prefix: deps}
    groups:
      go: {patterns: ["*"]}
      go-security: {applies-to: security-updates, patterns: ["*"]}

  # go.mod marks a tool as indirect, so each must be named here. The tools' own dependencies follow them.
  - package-ecosystem: gomod
    directories: [/tools, /tools/oasdiff, /tools/packaging]
    schedule: {interval: quarterly}
    cooldown: {default-days: 7}
    commit-message: {prefix: tools}
    allow:
      - {dependency-type: direct}
      - {dependency-type: all, dependency-name: github.com/CycloneDX/cyclonedx-gomod}
      - {dependency-type: all, dependency-name: github.com/evanw/esbuild}
      - {dependency-type: all, dependency-name: github.com/golangci/golangci-lint/v2}
      - {dependency-type: all, dependency-name: github.com/goreleaser/nfpm/v2}
      - {dependency-type: all, dependency-name: github.com/oapi-codegen/oapi-codegen/v2}
      - {dependency-type: all, dependency-name: github.com/oasdiff/oasdiff}
    groups:
      go-tools: {patterns: ["*"]}
      go-tools-security: {applies-to: security-updates, patterns: ["*"]}

  # Major versions get a second pull request, so that they don't hold up the others.
  - package-ecosystem: npm
    directory: /console
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    commit-message: {prefix: console}
    groups:
      console: {patterns: ["*"], update-types: [minor, patch]}
      console-major: {patterns: ["*"], update-types: [major]}
      console-security: {applies-to: security-updates, patterns: ["*"]}

  - package-ecosystem: npm
    directories: [/e2e/services/testdata, /e2e/testdata/apps, /examples/services/typeorm, /tools/site]
    schedule: {interval: quarterly}
    cooldown: {default-days: 7}
    commit-message: {prefix: deps}
    groups:
      npm: {patterns: ["*"], update-types: [minor, patch]}
      npm-major: {patterns: ["*"], update-types: [major]}
      npm-security: {applies-to: security-updates, patterns: ["*"]}

  - package-ecosystem: maven
    directories: [/examples/services/spring, /internal/testing/kafkatest, /internal/testing/sqstest]
    schedule: {interval: quarterly}
    cooldown: {default-days: 7}
    commit-message: {prefix: deps}
    groups:
      maven: {patterns: ["*"]}

  - package-ecosystem: uv
    directory: /examples/services/django
    schedule: {interval: quarterly}
    cooldown: {default-days: 7}
    commit-message: {prefix: examples}
    groups:
      django: {patterns: ["*"]}

  - package-ecosystem: pip
    directory: /e2e/services/testdata
    schedule: {interval: quarterly}
    cooldown: {default-days: 7}
    commit-message: {prefix: e2e}
    groups:
      pip: {patterns: ["*"]}

  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: quarterly}
    cooldown: {default-days: 7}
    commit-message: {prefix: ci}
    groups:
      actions: {patterns: ["*"]}

  - package-ecosystem: docker
    directory: /
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    commit-message: {prefix: deploy}
    ignore:
      - dependency-name: golang # changes together with go.mod and the workflows; its tag already follows patch releases
    groups:
      docker: {patterns: ["*"]}

  - package-ecosystem: docker-compose
    directory: /
    schedule: {interval: quarterly}
    cooldown: {default-days: 7}
    commit-message: {prefix: deploy}
    ignore:
      - dependency-name: inboxd # built from this tree
      - dependency-name: postgres # a new major version doesn't start on an existing volume
        update-types: ["version-update:semver-major"]
    groups:
      compose: {patterns: ["*"]}
