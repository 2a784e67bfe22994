# Tests every push and pull request, and publishes the default branch on GitHub Pages.
# To enable publishing, choose "GitHub Actions" as the source under Settings > Pages.
name: ci

on:
  push:
    branches: ["**"]
    tags: ["v*"]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

# Runs of one branch don't overlap, so an older commit can't be published over a newer one.
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    # Enough for a runner with two cores and an empty cache, which may have to compile the tools too.
    timeout-minutes: 120
    env:
      # Pinned, because the new lints of a new Clippy would fail an unchanged checkout.
      RUSTUP_TOOLCHAIN: 1.95.0
    steps:
      - uses: actions/checkout@v6
      - name: Install Rust
        run: >-
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
          --component clippy,rustfmt --target wasm32-unknown-unknown
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/bin/trunk
            ~/.cargo/bin/wasm*
            ~/.cargo/registry
            ~/.cache/replicarium
          key: tools-${{ runner.os }}-${{ hashFiles('Cargo.lock', 'xtask/src/setup/**') }}
      - run: .ci/run
      # The tests have built the site, so what is published is what was tested.
      - if: github.ref == format('refs/heads/{0}', github.event.repository.default_branch)
        uses: actions/upload-pages-artifact@v4
        with:
          path: dist

  publish:
    # By default, the github-pages environment accepts only the default branch, and no tags.
    if: github.ref == format('refs/heads/{0}', github.event.repository.default_branch)
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4
