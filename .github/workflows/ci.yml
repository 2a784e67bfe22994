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

env:
  # Pinned, because the new lints of a new Clippy would fail an unchanged checkout.
  RUSTUP_TOOLCHAIN: 1.95.0
  CARGO_INCREMENTAL: 0

jobs:
  # Together these run what `.ci/run` does. Suites that share a build share a job.
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: checks
            task: check
          - name: native
            task: test --full --only native,install
          - name: wasm
            task: test --full --only node,chrome,components,serve
          # The rest, so that a new suite can't be left out.
          - name: site
            task: test --full --skip native,install,node,chrome,components,serve
    steps:
      - uses: actions/checkout@v6
      - name: Install Rust
        run: >-
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
          --component clippy,rustfmt --target wasm32-unknown-unknown
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/bin/wasm*
            ~/.cargo/registry
            ~/.cache/replicarium
            target
          key: ${{ matrix.name }}-${{ runner.os }}-${{ env.RUSTUP_TOOLCHAIN }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'xtask/src/setup/**') }}
      - run: cargo xtask ${{ matrix.task }}
      # The tests have built the site, so what is published is what was tested.
      - if: matrix.name == 'site' && github.ref == format('refs/heads/{0}', github.event.repository.default_branch)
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
