# Runs `cargo xtask test --deep` once a week: new random seeds, whole matrices, other browsers and real servers.
name: deep

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

env:
  RUSTUP_TOOLCHAIN: 1.100.1
  CARGO_INCREMENTAL: 0
  # This also covers the downloads that only an optimized build needs.
  REPLICARIUM_NO_FALLBACK: 1

jobs:
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: native, suites: --only native }
          - { name: npm, suites: --only npm }
          - { name: servers, suites: "--only databases,slurm" }
          # The rest, so that a new suite can't be left out.
          - { name: site, suites: "--skip native,npm,databases,slurm" }
    steps:
      - uses: actions/checkout@v7
      - name: Install Rust
        run: >-
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
          --target wasm32-unknown-unknown
      - if: matrix.name == 'servers'
        name: Install micromamba
        run: |
          conda create --yes --prefix "$RUNNER_TEMP/micromamba" --override-channels --channel conda-forge micromamba
          sudo ln -s "$RUNNER_TEMP/micromamba/bin/micromamba" /usr/local/bin/micromamba
      - run: cargo xtask test --deep ${{ matrix.suites }}
      - if: failure() && matrix.name == 'native'
        name: Keep the scenarios of the seeds that failed
        uses: actions/upload-artifact@v7
        with:
          name: failed-seeds
          path: target/tmp/random-*.toml
