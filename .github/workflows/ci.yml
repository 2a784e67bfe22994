# Tests every push and pull request. Once the tests pass, release.yml publishes what they have built.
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
  # The version that `cargo xtask check` lints with. newest-rust.yml tries the newest one.
  RUSTUP_TOOLCHAIN: 1.100.1
  CARGO_INCREMENTAL: 0
  # Whatever is published has passed --full. Any other commit gets what `.ci/run` runs.
  LEVEL: ${{ (github.ref_type == 'tag' || github.ref_name == github.event.repository.default_branch) && '--full' || '--ci' }}
  # The published site's address, for the pictures of link previews. Set it under Settings > Variables for a custom domain.
  REPLICARIUM_SITE_URL: ${{ vars.SITE_URL || format('https://{0}.github.io/{1}', github.repository_owner, github.event.repository.name) }}

jobs:
  # Suites that share a build share a job.
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    # docs/reference/performance.md has the time of --full, and the npm package comes on top.
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: checks
            task: check
          - name: native
            task: test "$LEVEL" --only native
          - name: wasm
            task: test "$LEVEL" --only node,chrome,components,random,serve
          # The rest, so that a new suite can't be left out.
          - name: site
            task: test "$LEVEL" --skip native,node,chrome,components,random,serve,downloads
    steps:
      - uses: actions/checkout@v7
      - if: github.ref_type == 'tag'
        name: Compare the tag with the version
        run: grep --fixed-strings --line-regexp "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - name: Install Rust
        run: >-
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
          --component clippy,rustfmt --target wasm32-unknown-unknown
      # The step that makes the packages calls Node itself, and the runner's own is too old.
      - uses: actions/setup-node@v7
        with:
          node-version: 26.15.1
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry
            ~/.cache/replicarium
            target
          key: ${{ matrix.name }}-${{ runner.os }}-${{ env.RUSTUP_TOOLCHAIN }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'xtask/src/setup/**') }}
      - run: cargo xtask ${{ matrix.task }}
      - if: matrix.name == 'site' && env.LEVEL == '--full'
        name: Make the npm tarball and the SCORM packages
        run: |
          cargo xtask npm --test
          mkdir packages
          npm pack ./dist-npm --pack-destination packages
          for version in 1.2 2004; do
            node dist-npm/cli/main.js package --scorm "$version" --to "packages/replicarium-scorm-$version.zip"
          done
          cp packages/replicarium-*.tgz dist/replicarium.tgz
      # The site is made from the programs that the tests have built.
      - if: matrix.name == 'site' && github.ref == format('refs/heads/{0}', github.event.repository.default_branch)
        uses: actions/upload-pages-artifact@v5
        with:
          path: dist
      - if: matrix.name == 'site' && github.ref_type == 'tag'
        uses: actions/upload-artifact@v7
        with:
          name: release-packages
          path: packages
          if-no-files-found: error
      - if: matrix.name == 'site' && env.LEVEL == '--full'
        name: Report the sizes of the downloads
        run: cargo xtask test downloads || echo "::warning::A download exceeds its budget in xtask/src/build/sizes.rs"

  # The next three jobs only report. An untried system or a new advisory must not keep a teacher's site from being published.
  other-systems:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, windows-2025]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - name: Install Rust
        run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal --target wasm32-unknown-unknown
      - run: .github/readme-commands.sh
      - run: cargo test --package xtask
      - run: cargo run --profile unoptimized --package replicarium --no-default-features --features cli -- run three-copies

  dependencies:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - name: Install Rust
        run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
      - run: cargo install cargo-deny --version 0.22.3 --locked
      - run: cargo deny --workspace check

  release:
    if: github.event_name != 'pull_request'
    needs: test
    permissions:
      contents: write
      pages: write
      id-token: write
    uses: ./.github/workflows/release.yml
